import base64
import hmac
import json
import re
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, Protocol
from urllib.parse import unquote

from .errors import WebhookError

AGE_SECONDS_MAX = 300


class Headers(Protocol):
    def items(self) -> Iterable[tuple[str, str]]: ...


@dataclass(frozen=True)
class Webhook:
    """A verified webhook. The signature covers only `id` and `meta`."""

    id: str
    """The same for all attempts of one version of a job. Store it to drop duplicates."""
    meta: Any
    collection: str
    job_id: str
    attempt: int
    """The number of the attempt, from 1."""


def verify_webhook(secrets: str | Sequence[str], headers: Headers, body: bytes) -> Webhook:
    """Verifies the signature and the age of a webhook (https://www.standardwebhooks.com), and parses it.

    :param secrets: The route's secret; two while you replace one.
    :param body: The exact body that was received, not a parsed one.
    :raises WebhookError: The request is not genuine.
    """
    texts = [secrets] if isinstance(secrets, str) else secrets
    if not texts or not all(re.fullmatch("whsec_[A-Za-z0-9+/=]{32,}", text) for text in texts):
        raise ValueError("A webhook secret must be whsec_ and the base64 of at least 24 bytes.")

    named = {name.lower(): value for name, value in headers.items()}
    webhook_id, timestamp = named.get("webhook-id", ""), named.get("webhook-timestamp", "")
    if not re.fullmatch("[0-9]{1,12}", timestamp) or abs(time.time() - int(timestamp)) > AGE_SECONDS_MAX:
        raise WebhookError("The timestamp is missing, or differs from this clock by more than five minutes.")

    signed = f"{webhook_id}.{timestamp}.".encode(errors="replace") + body
    keys = [base64.b64decode(text.removeprefix("whsec_")) for text in texts]
    expected = [b"v1," + base64.b64encode(hmac.digest(key, signed, "sha256")) for key in keys]
    given = named.get("webhook-signature", "").encode(errors="replace").split()
    if not any(hmac.compare_digest(one, other) for one in expected for other in given):
        raise WebhookError("No signature matches a secret.")

    if not re.fullmatch("[0-9]{1,9}", attempt := named.get("time-machine-attempt", "")):
        raise WebhookError("The header Time-Machine-Attempt is missing.")
    collection, job_id = (unquote(named.get(f"time-machine-{name}", "")) for name in ("collection", "job"))
    return Webhook(webhook_id, json.loads(body), collection, job_id, int(attempt))
