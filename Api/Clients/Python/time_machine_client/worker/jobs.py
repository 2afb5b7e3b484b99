import json
import math
from collections.abc import Callable
from dataclasses import dataclass, field
from time import monotonic
from typing import Any, NamedTuple

from ..api import Progress, PulledJob
from ..meta import require_whole
from ..values import json_of
from .stop_event import StopEvent

PROGRESS_BYTES_MAX = 1024
PROGRESS_DEPTH_MAX = 64
"""A node refuses a whole request with deeper JSON, and so the reports of the other jobs."""
PROGRESS_EVERY = 1
"""A lease sends at most one progress in so many seconds."""

CANCELLED = "a client has cancelled it"
TIMED_OUT = "the route's timeout is over"
MAY_HAVE_LAPSED = "its lease may have lapsed"
WORKER_STOPS = "the worker stops"


class _Numbered(NamedTuple):
    sequence: int
    value: Any


@dataclass
class JobProgress:
    """The newest progress of an attempt. The handler sets it, and the keeper of the leases sends it."""

    newest: _Numbered = _Numbered(0, None)
    stored_sequence: int = 0
    is_paused: bool = False
    """Whether the last extend had no result. A node that cannot write may still accept a plain one."""
    _sent_at: float = -math.inf

    def set(self, value: object) -> None:
        require_whole(value)
        text = json.dumps(value, allow_nan=False, ensure_ascii=False, separators=(",", ":"), default=json_of)
        if text == "null" or len(text.encode()) > PROGRESS_BYTES_MAX:
            raise ValueError("A progress must not be None, and may have up to 1,024 bytes as JSON.")
        copy = json.loads(text)  # The handler may change its value later.
        if _is_deeper(copy, PROGRESS_DEPTH_MAX):
            raise ValueError("A progress may have up to 64 levels.")
        self.newest = _Numbered(self.newest.sequence + 1, copy)

    def is_due(self, now: float) -> bool:
        is_new = self.newest.sequence > self.stored_sequence
        return is_new and not self.is_paused and now >= self._sent_at + PROGRESS_EVERY

    def take(self, lease: str, now: float) -> Progress:
        newest = self.newest
        self._sent_at = now
        return {"lease": lease, "sequence": newest.sequence, "value": newest.value}


def _is_deeper(value: object, depth_max: int) -> bool:
    if not isinstance(value, dict | list):
        return False
    members = value.values() if isinstance(value, dict) else value
    return depth_max == 0 or any(_is_deeper(member, depth_max - 1) for member in members)


@dataclass(eq=False)
class HeldJob:
    """A job from its pull until it is settled. Times are those of `time.monotonic`."""

    job: PulledJob
    timeout_at: float
    own_trace_id: str = ""
    """The trace that the attempt's span has begun. It is empty if the span continues the job's trace."""
    ready_at: float = math.inf
    """When the worker learned that the job may begin."""
    valid_until: float = math.inf
    grace: float = math.inf
    """How much longer stalls may keep the lease valid. Infinite if none has followed the last confirmed extend."""
    extend_at: float = math.inf
    """Infinite before the job may begin, while a request is open, or if none would help."""
    progress: JobProgress = field(default_factory=JobProgress)
    cancelled: StopEvent = field(default_factory=StopEvent)
    cancelled_at: float = math.inf
    reason: str = ""
    is_over: bool = False
    """Whether its timeout is over, its lease is lost, or its worker cannot wait any longer to stop."""
    has_suspect_place: bool = False
    is_dropped: bool = False
    """Whether the cluster has its report, or needs none."""
    has_handler_ended: bool = False
    interrupt: Callable[[], None] | None = None
    """Cancels the task of an async handler."""

    @property
    def lease(self) -> str:
        return self.job["lease"]

    @property
    def is_suspect(self) -> bool:
        """Whether the job may be one that kills its workers."""
        return self.job.get("suspect") is True

    def keep(self, since: float, lease_ms: int, ready_at: float) -> None:
        """Lets the keeper watch and extend a lease that has begun at a time."""
        lease = lease_ms / 1000
        self.ready_at = ready_at
        self.valid_until = since + lease
        self.grace = math.inf
        self.extend_at = since + min(lease / 4, 1)

    def cancel(self, reason: str) -> None:
        """Tells the handler to stop, unless it has ended. The first reason counts."""
        if reason not in (CANCELLED, MAY_HAVE_LAPSED):
            self.is_over = True
        if self.reason or self.has_handler_ended:
            return
        self.reason = reason
        self.cancelled_at = monotonic()
        self.cancelled.set()
        if interrupt := self.interrupt:
            interrupt()
