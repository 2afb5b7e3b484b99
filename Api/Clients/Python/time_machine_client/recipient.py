import inspect
import logging
import math
from collections.abc import Awaitable, Callable, Sequence
from http import HTTPStatus
from typing import NamedTuple, TypeVar

from .errors import GiveUp, RetryLater, WebhookError
from .failures import CUT_DELAY, delay_of, is_delay_cut, typed_text_of
from .node_warnings import Warnings
from .notifications import NO_JOB_HANDLER, UNHANDLED, JobNotification, require_handler
from .webhooks import Headers, Webhook, verify_webhook

T = TypeVar("T")

log = logging.getLogger("time_machine_client")
_warnings = Warnings()


class WebhookReply(NamedTuple):
    """The response to a webhook. A view of Flask can return it, and one of FastAPI can return Response(*reply)."""

    body: bytes
    status: HTTPStatus
    headers: dict[str, str]


def handle_webhook(
    secrets: str | Sequence[str],
    headers: Headers,
    body: bytes | str,
    handler: Callable[[Webhook], object] | None = None,
    *,
    on_notification: Callable[[JobNotification], object] | None = None,
) -> WebhookReply:
    """Verifies a webhook as verify_webhook does, runs the handler, and returns the response to send. If the handler
    raises an exception, it is logged, and the response has its text: see also GiveUp and RetryLater.

    :param on_notification: Gets the notifications about dead jobs and the alerts of schedules, instead of the handler.
    """
    require_handler(handler, on_notification)
    webhook = _admit(secrets, headers, body)
    if isinstance(webhook, WebhookReply):
        return webhook
    try:
        result = _dispatch(webhook, handler, on_notification)
        if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("The handler must be a plain function. For a coroutine, use handle_webhook_async.")
    except Exception as error:
        return _report(webhook, error)
    return WebhookReply(b"", HTTPStatus.NO_CONTENT, {})


async def handle_webhook_async(
    secrets: str | Sequence[str],
    headers: Headers,
    body: bytes | str,
    handler: Callable[[Webhook], Awaitable[object]] | None = None,
    *,
    on_notification: Callable[[JobNotification], Awaitable[object]] | None = None,
) -> WebhookReply:
    """Works like handle_webhook, but awaits the handlers."""
    require_handler(handler, on_notification)
    webhook = _admit(secrets, headers, body)
    if isinstance(webhook, WebhookReply):
        return webhook
    try:
        await _dispatch(webhook, handler, on_notification)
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


def _dispatch(
    webhook: Webhook, handler: Callable[[Webhook], T] | None, on_notification: Callable[[JobNotification], T] | None
) -> T:
    notification = webhook.notification
    if notification is not None and on_notification is not None:
        return on_notification(notification)
    if handler is None:
        raise LookupError(NO_JOB_HANDLER)
    # The address may get nothing but notifications, so its only handler gets them.
    if notification is not None:
        _warnings.log_once(UNHANDLED)
    return handler(webhook)


def _report(webhook: Webhook, error: Exception) -> WebhookReply:
    details = (type(error), error, error.__traceback__)
    outcome = f"has failed, and {CUT_DELAY}" if is_delay_cut(error) else "has failed."
    log.warning("The job %s/%s %s", webhook.collection, webhook.job_id, outcome, exc_info=details)
    body = typed_text_of(error).encode()
    headers = {"Content-Type": "text/plain; charset=utf-8"}
    if isinstance(error, RetryLater) and (delay_ms := delay_of(error)) is not None:
        # The usual statuses for a retry, 429 and 503, would hold all jobs of the route.
        return WebhookReply(body, HTTPStatus.CONFLICT, headers | {"Retry-After": str(math.ceil(delay_ms / 1000))})
    status = HTTPStatus.GONE if isinstance(error, GiveUp) else HTTPStatus.INTERNAL_SERVER_ERROR
    return WebhookReply(body, status, headers)
