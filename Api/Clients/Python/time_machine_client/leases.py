import math
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from .api import LeaseResult, PulledJob
from .errors import TimeMachineError

LEASES_MAX = 400
"""The most leases of one request. With the longest ids and errors, they stay within the limit of a body."""
TICK = 0.1
RENEW_EVERY = 5
"""A cancel reaches the handler within so many seconds."""
TIMED_OUT = "the route's timeout is over"
REASONS = {"cancelled": "a client has cancelled it", "timed_out": TIMED_OUT, "lost": "its lease is lost"}


@dataclass(eq=False)
class HeldJob:
    """A job from its pull until it is settled. Times are those of `time.monotonic`."""

    job: PulledJob
    timeout_at: float
    valid_until: float = math.inf
    extend_at: float = math.inf
    """Infinite before the job begins, while a request is open, or if none would help."""
    cancelled: threading.Event = field(default_factory=threading.Event)
    reason: str = ""

    def keep(self, since: float, lease_ms: int) -> None:
        """Lets the keeper watch and extend a lease that has begun at a time."""
        lease = lease_ms / 1000
        self.valid_until = since + lease
        self.extend_at = since + min(lease / 4, 1)

    def cancel(self, reason: str) -> None:
        self.reason = self.reason or reason
        self.cancelled.set()


class LeaseKeeper:
    """Extends the leases of a worker's jobs, and cancels the jobs that must stop. It is thread-safe."""

    def __init__(self, extend: Callable[[list[str]], list[LeaseResult]], on_error: Callable[[str], None]) -> None:
        self._extend, self._on_error = extend, on_error
        self._held: set[HeldJob] = set()
        self.changed = threading.Condition()
        """Notified when a job is dropped."""

    def __len__(self) -> int:
        return len(self._held)

    def hold(self, job: PulledJob) -> HeldJob:
        held = HeldJob(job, time.monotonic() + job["timeout_ms"] / 1000)
        with self.changed:
            self._held.add(held)
        return held

    def drop(self, held: HeldJob) -> None:
        with self.changed:
            self._held.remove(held)
            self.changed.notify_all()

    def cancel_all(self, reason: str) -> None:
        with self.changed:
            for held in self._held:
                held.cancel(reason)

    def run(self, ended: threading.Event) -> None:
        while not ended.wait(TICK):
            due = self._take_due()
            for first in range(0, len(due), LEASES_MAX):
                threading.Thread(target=self._renew, args=[due[first:first + LEASES_MAX]], daemon=True).start()

    def _take_due(self) -> list[HeldJob]:
        now = time.monotonic()
        with self.changed:
            jobs = list(self._held)
        for held in jobs:
            if now >= held.timeout_at or now + TICK >= held.valid_until:
                held.cancel(TIMED_OUT if now + TICK >= held.timeout_at else "its lease may have lapsed")
        due = [held for held in jobs if now >= held.extend_at]
        for held in due:
            held.extend_at = math.inf
        return due

    def _renew(self, jobs: list[HeldJob]) -> None:
        sent_at = time.monotonic()
        try:
            results = self._extend([held.job["lease"] for held in jobs])
        except TimeMachineError as error:
            self._on_error(f"{len(jobs)} leases could not be extended. The worker tries again. {error}")
            results = [{"status": "unavailable"} for _ in jobs]
        for held, result in zip(jobs, results, strict=True):
            if length_ms := result.get("lease_ms"):
                held.valid_until, held.extend_at = sent_at + length_ms / 1000, sent_at + RENEW_EVERY
            elif result["status"] == "unavailable":
                held.extend_at = time.monotonic() + 2 * TICK
            if reason := REASONS.get(result["status"]):
                held.cancel(reason)
