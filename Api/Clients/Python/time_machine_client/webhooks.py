import base64
import hmac
import json
import re
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any, Protocol
from urllib.parse import unquote

from .errors import WebhookError
from .notifications import JobNotification, notification_of
from .values import normalize_secret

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
    """The number of the attempt, from 1; 0 if the request does not have it."""
    trigger_time: datetime | None = None
    """When the job was due."""
    fence: int | None = None
    """Of two overlapping attempts, the later one has the higher number."""
    schedule: str | None = None
    """The id of the schedule that created the job, if one did."""
    nominal_time: datetime | None = None
    """The time for which a schedule created the job, however late it arrives."""
    raw_meta: bytes = b""
    """The JSON text of the meta, with all digits of its fractions."""

    @property
    def notification(self) -> JobNotification | None:
        """The notification or alert that this webhook carries; None for a job of the application."""
        return notification_of({"id": self.job_id, "meta": self.meta})


def verify_webhook(secrets: str | Sequence[str], headers: Headers, body: bytes | str) -> Webhook:
    """Verifies the signature and the age of a webhook (https://www.standardwebhooks.com), and parses it.

    :param secrets: The route's secret; two while you replace one.
    :param body: The exact body that was received, not a parsed one.
    :raises WebhookError: The request is not genuine.
    """
    texts = [normalize_secret(text) or "" for text in ([secrets] if isinstance(secrets, str) else secrets or [])]
    if not texts or not all(texts):
        raise ValueError("A webhook secret must be whsec_ and the base64 of at least 24 bytes.")
    if not isinstance(body, bytes | bytearray | str):
        raise TypeError("The signature needs the raw body, not a parsed one. In Flask, use request.get_data().")
    body = body.encode(errors="replace") if isinstance(body, str) else bytes(body)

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

    return _webhook_of(webhook_id, named, body)


def _webhook_of(webhook_id: str, headers: dict[str, str], body: bytes) -> Webhook:
    def text_of(name: str) -> str:
        return unquote(headers.get(f"time-machine-{name}", ""))

    def number_of(name: str, digits_max: int) -> int | None:
        return int(text_of(name)) if re.fullmatch(f"[0-9]{{1,{digits_max}}}", text_of(name)) else None

    def time_of(name: str) -> datetime | None:
        ms = number_of(name, digits_max=14)
        return None if ms is None else datetime(1970, 1, 1, tzinfo=UTC) + timedelta(milliseconds=ms)

    return Webhook(
        webhook_id, json.loads(body) if body else None, text_of("collection"), text_of("job"),
        attempt=number_of("attempt", digits_max=9) or 0,
        trigger_time=time_of("trigger-time"),
        fence=number_of("fence", digits_max=19),
        schedule=text_of("schedule") or None,
        nominal_time=time_of("nominal-time"),
        raw_meta=body)
