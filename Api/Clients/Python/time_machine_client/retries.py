import json
import math
import random
import time
import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

from .api import RESPONSE_MARKS
from .connections import Connections
from .errors import TimeMachineError
from .gatherer import Gatherer
from .node_warnings import Warnings, warns_of_change
from .tokens import TokenCache
from .tries import Request, try_once
from .values import json_of

KEY_LIFETIME = 45
"""The cluster remembers an idempotency key for a minute. The rest of that minute is left for the last try."""
UNREPEATABLE_PATHS = ("/key", "/key/{id}", "/route/{db}/{id}/test")
"""These operations ignore idempotency keys."""
CONCLUSIVE_CODES = ("E002", "E003", "E004", "E005", "E006", "E008")
"""A node returns these codes only after it has looked for the key. So no earlier try has succeeded."""


@dataclass
class Retries:
    """Repeats requests on the cluster's nodes. It stays with one node until that node fails. Times are in seconds."""

    urls: Sequence[str]
    headers: Callable[[], dict[str, str | None]]
    retry_for: float
    try_timeout: float
    connections: Connections
    tokens: TokenCache | None = None

    def __post_init__(self) -> None:
        parts = [urlsplit(url) for url in self.urls]
        if not parts or not all(url.scheme in ("http", "https") and url.hostname and not url.query for url in parts):
            raise ValueError("urls must list addresses like http://localhost:8001.")
        self._node = random.randrange(len(parts))
        self._gatherer = Gatherer(self.urls, self.connections)
        self._warnings = Warnings()

    def send(
        self, method: str, template: str, names: dict[str, str], query: dict[str, Any], headers: dict[str, Any], body: Any,
        *, is_set: bool = False, may_gather: bool = False,
    ) -> Any:
        """Sends a request, and returns the body of its response. `template` is its path in the OpenAPI document.
        With `may_gather`, the first try may be gathered. Repeats are sent alone."""
        request = self._request_of(method, template, names, query, headers, body)
        response = self._send(request, is_set, may_gather)
        if warns_of_change(method, template):
            self._warnings.note(response)
        return response

    def _send(self, request: Request, is_set: bool, may_gather: bool) -> Any:
        try:
            return self._repeat(request, may_gather)
        except TimeMachineError as error:
            if not _has_no_room_for_key(request, error):
                raise
            version = error.details.get("version")  # The refusal of a schedule names none.
        return self._send_without_key(request, version, is_set)

    def _send_without_key(self, request: Request, version: int | None, is_set: bool) -> Any:
        """A job or a schedule remembers only 64 keys a minute. Without a key, only If-Match makes a change safe to
        repeat. A replace or a move creates a new version, so its repeat is refused. A cancel keeps the version, but its
        repeat cannot cancel a newer one. If another caller has changed the job first, the change is sent once more as
        it was given."""
        headers = {name: value for name, value in request.headers.items() if name != "Idempotency-Key"}
        # If-Match also permits replacing a retrying job, for which a plain replace or move must fail with E005.
        replaces = request.method == "PUT" or request.target.endswith("/move")
        has_own_version = replaces and headers.get("If-Match") == f'"{version}"'
        if version is not None and (is_set or has_own_version or request.method == "DELETE"):
            try:
                return self._repeat(replace(request, headers={**headers, "If-Match": f'"{version}"'}))
            except TimeMachineError as error:
                if error.code != "E004":
                    raise
        return self._repeat(replace(request, headers=headers, is_repeatable=False))

    def _repeat(self, request: Request, may_gather: bool = False) -> Any:
        not_before = [-math.inf] * len(self.urls)
        deadline = time.monotonic() + self.retry_for
        safe_until = math.inf  # Set once a try may have taken effect. A later try could make the change twice.
        lost: TimeMachineError | None = None  # Without a key, a later refusal may be the result of this try.
        node, failure_count = self._node, 0
        while True:
            sent_at = time.monotonic()
            try:
                if may_gather and failure_count == 0:
                    return self._gatherer.send(node, request)
                return try_once(self.urls[node], request, self.connections)
            except TimeMachineError as error:
                if request.method != "GET" and error.may_have_taken_effect:
                    # A repeated direct cancel is stored, so that its idempotency key prevents a second effect.
                    if request.headers.get("Time-Machine-Direct"):
                        request.headers["Time-Machine-Direct"] = "repeat"
                    safe_until = min(safe_until, sent_at + (KEY_LIFETIME if request.is_repeatable else 0))
                    lost = None if "Idempotency-Key" in request.headers else error
                error.may_have_taken_effect = safe_until < math.inf and error.code not in CONCLUSIVE_CODES
                if not error.is_transient or _has_no_room_for_key(request, error):
                    raise lost or error

                # An overload concerns the whole cluster. Other errors concern one node, so the next one is tried at once.
                backoff = min(0.05 * 2 ** min(failure_count // len(self.urls), 10), 2) * random.uniform(0.5, 1)
                again = time.monotonic() + error.retry_after + backoff
                for other in range(len(self.urls)) if error.status == 429 else [node]:
                    not_before[other] = max(not_before[other], again)
                node = self._node = not_before.index(min(not_before))
                failure_count += 1
                # A node that has not failed yet is tried even after the deadline, because another one may have hung.
                is_untried = not_before[node] == -math.inf and self.retry_for > 0
                if max(not_before[node], time.monotonic()) >= min(safe_until, math.inf if is_untried else deadline):
                    raise
                time.sleep(max(0, not_before[node] - time.monotonic()))
                if time.monotonic() > safe_until:
                    raise

    def _request_of(
        self, method: str, template: str, names: dict[str, str], query: dict[str, Any], headers: dict[str, Any], body: Any
    ) -> Request:
        for place, name in names.items():
            if not isinstance(name, str | bytes | bytearray):
                raise TypeError(f"The {place} must be a string, not {name!r}.")
        # Such a name would change the path, and the request would reach another operation.
        if any(name in ("", ".", "..") for name in names.values()):
            raise ValueError("A name must not be empty, '.' or '..'.")
        path = template.format(**{place: quote(name, safe="") for place, name in names.items()})
        given = {name: str(value).lower() if isinstance(value, bool) else value
                 for name, value in query.items() if value is not None}
        is_change = method != "GET"
        defaults = {"Idempotency-Key": uuid.uuid4().hex if is_change else None, "Accept": "application/json",
                    "Content-Type": None if body is None else "application/json", **self.headers()}
        if any(escape in path for escape in ("%2F", "%5C", "%25")):
            # With this header, a node refuses the request if a proxy has decoded the path into that of another job.
            defaults["Time-Machine-Path"] = path
        return Request(
            method,
            path + ("?" + urlencode(given, quote_via=quote) if given else ""),
            {name: value for name, value in [*defaults.items(), *headers.items()] if value is not None},
            None if body is None else json.dumps(
                body, allow_nan=False, ensure_ascii=False, separators=(",", ":"), default=json_of).encode(),
            self.try_timeout + (_extra_time_of(template, body) if is_change else 0),
            RESPONSE_MARKS[f"{method} {template}"],
            tokens=self.tokens,
            is_repeatable=template not in UNREPEATABLE_PATHS,
            # A caller who has chosen the key relies on it for repeats that this client does not see.
            may_drop_key=template.startswith(("/job/{db}/{collection}/{id}", "/schedule/{db}/{collection}/{id}"))
            and headers.get("Idempotency-Key") is None)


def _has_no_room_for_key(request: Request, error: TimeMachineError) -> bool:
    return error.code == "E009" and request.may_drop_key and not error.may_have_taken_effect


def _extra_time_of(template: str, body: Any) -> float:
    """Returns how much longer than usual a node may need for a change."""
    if template.endswith("/pull") or template.startswith("/watch/"):
        return float((body or {}).get("wait_ms") or 5000) / 1000
    is_quick = template.startswith("/job/") or template.endswith(("/extend", "/settle"))
    return 120 if template.endswith(("/batch", "/test", "/backfill")) else 0 if is_quick else 20
