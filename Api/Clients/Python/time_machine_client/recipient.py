import inspect
import logging
import math
from collections.abc import Awaitable, Callable, Sequence
from http import HTTPStatus
from typing import NamedTuple

from .errors import GiveUp, RetryLater, WebhookError
from .failures import delay_of, typed_text_of
from .webhooks import Headers, Webhook, verify_webhook

log = logging.getLogger("time_machine_client")


class WebhookReply(NamedTuple):
    """The response to a webhook. A view of Flask can return it, and one of FastAPI can return Response(*reply)."""

    body: bytes
    status: HTTPStatus
    headers: dict[str, str]


def handle_webhook(
    secrets: str | Sequence[str], headers: Headers, body: bytes | str, handler: Callable[[Webhook], object]
) -> WebhookReply:
    """Verifies a webhook as verify_webhook does, runs the handler, and returns the response to send. If the handler
    raises an exception, it is logged, and the response has its text: see also GiveUp and RetryLater."""
    webhook = _admit(secrets, headers, body)
    if isinstance(webhook, WebhookReply):
        return webhook
    try:
        result = handler(webhook)
        if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("The handler must be a plain function. For a coroutine, use handle_webhook_async.")
    except Exception as error:
        return _report(webhook, error)
    return WebhookReply(b"", HTTPStatus.NO_CONTENT, {})


async def handle_webhook_async(
    secrets: str | Sequence[str], headers: Headers, body: bytes | str, handler: Callable[[Webhook], Awaitable[object]]
) -> WebhookReply:
    """Works like handle_webhook, but awaits the handler."""
    webhook = _admit(secrets, headers, body)
    if isinstance(webhook, WebhookReply):
        return webhook
    try:
        await handler(webhook)
    except Exception as error:
        return _report(webhook, error)
    return WebhookReply(b"", HTTPStatus.NO_CONTENT, {})


def _admit(secrets: str | Sequence[str], headers: Headers, body: bytes | str) -> Webhook | WebhookReply:
    """Returns the webhook, or the response if the request is not for the handler."""
    try:
        webhook = verify_webhook(secrets, headers, body)
    except WebhookError as error:
        log.warning("A webhook was refused. %s", error)
        return WebhookReply(b"", HTTPStatus.UNAUTHORIZED, {})
    # The id of a route's test has 4096 in the place of the vnode's number, which no vnode has.
    return WebhookReply(b"", HTTPStatus.NO_CONTENT, {}) if webhook.id.split("_")[-3:-2] == ["4096"] else webhook


def _report(webhook: Webhook, error: Exception) -> WebhookReply:
    details = (type(error), error, error.__traceback__)
    log.warning("The job %s/%s has failed.", webhook.collection, webhook.job_id, exc_info=details)
    body = typed_text_of(error).encode()
    headers = {"Content-Type": "text/plain; charset=utf-8"}
    if isinstance(error, RetryLater) and (delay_ms := delay_of(error)) is not None:
        # The usual statuses for a retry, 429 and 503, would hold all jobs of the route.
        return WebhookReply(body, HTTPStatus.CONFLICT, headers | {"Retry-After": str(math.ceil(delay_ms / 1000))})
    status = HTTPStatus.GONE if isinstance(error, GiveUp) else HTTPStatus.INTERNAL_SERVER_ERROR
    return WebhookReply(body, status, headers)
