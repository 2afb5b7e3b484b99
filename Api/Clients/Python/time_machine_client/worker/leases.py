import math
import threading
import time
from collections.abc import Callable

from ..api import LeaseResult, PulledJob, PulledJobs
from ..errors import TimeMachineError
from .calls import LEASES_MAX, RouteCalls
from .jobs import CANCELLED, MAY_HAVE_LAPSED, TIMED_OUT, HeldJob
from .lease_process import LeaseProcess
from .logs import Trouble, WorkerLog
from .process import workers

TICK = 0.1
SLOW_REPORT = 0.5
RENEW_EVERY_MAX = 5
"""A cancel reaches the handler within so many seconds."""
STALL_MIN = 0.6
"""After a longer gap between two ticks, the process has stood still."""
ASK_AFTER_STALL_MAX = 10
"""After a stall, a job runs at most so many seconds until a node says that its lease is still held."""
NO_TIMEOUT_MS = 2 ** 31 - 1
"""A pull has this timeout if the route has no time limit."""
REASONS = {"cancelled": CANCELLED, "timed_out": TIMED_OUT, "lost": "its lease is lost"}


class LeaseKeeper:
    """Extends the leases of a worker's jobs, and cancels the jobs that must stop. It is thread-safe."""

    def __init__(self, calls: RouteCalls, process: LeaseProcess, log: WorkerLog) -> None:
        self._calls = calls
        self._process = process
        self._trouble = Trouble(log.warn, "Leases are extended again.")
        self._held: set[HeldJob] = set()
        self._reported_at: dict[HeldJob, float] = {}
        self._changed = threading.Condition()
        self._tick_at = time.monotonic()

    def __len__(self) -> int:
        return len(self._held)

    def jobs(self) -> list[HeldJob]:
        with self._changed:
            return list(self._held)

    def wait_for(self, condition: Callable[[], bool]) -> bool:
        """Waits for at most a tick. The condition is checked whenever a job is reported or dropped."""
        with self._changed:
            return self._changed.wait_for(condition, TICK)

    def hold(self, pulled: PulledJobs, pulled_at: float) -> list[HeldJob]:
        jobs = [HeldJob(job, pulled_at + _timeout_of(job)) for job in pulled["jobs"]]
        with self._changed:
            self._held.update(jobs)
        # The first statement of a handler may block the interpreter, so the other process must know the leases before.
        self._process.hold({held.lease: pulled_at + held.job["lease_ms"] / 2000 for held in jobs})
        return jobs

    def free_count(self, slots: int) -> int:
        """A job frees its slot when it is reported, unless the worker has more open reports than slots.

        A slow report takes the slot again: its lease may lapse, and the worker would pull the job that it has finished.
        """
        slow_before = time.monotonic() - SLOW_REPORT
        with self._changed:
            fresh_count = sum(at >= slow_before for at in self._reported_at.values())
            return slots - len(self._held) + min(fresh_count, slots)

    def note_reported(self, held: HeldJob) -> None:
        with self._changed:
            if held in self._held:
                self._reported_at[held] = time.monotonic()
                self._changed.notify_all()

    def drop(self, jobs: list[HeldJob]) -> None:
        self.forget(jobs)
        self._process.drop([held.lease for held in jobs])

    def forget(self, jobs: list[HeldJob]) -> None:
        """Frees their slots, and the process's place for a suspect."""
        with self._changed:
            self._held.difference_update(jobs)
            for held in jobs:
                self._reported_at.pop(held, None)
                if held.has_suspect_place and not held.is_dropped:
                    workers.suspect_place.release()
                held.is_dropped = True
            self._changed.notify_all()

    def cancel_all(self, reason: str) -> None:
        for held in self.jobs():
            held.cancel(reason)

    def tick(self) -> None:
        # The time is read first: a pause after it cannot make a lease look lapsed that the other process has extended.
        now = time.monotonic()
        gap = now - self._tick_at
        self._tick_at = now
        extended = self._process.tick()
        jobs = self.jobs()
        cost = min(gap, STALL_MIN)  # A further stall uses only a part of the grace, so that an extend gets its chance.
        for held in jobs:
            held.grace -= cost
            if gap > STALL_MIN:
                # The node may have stood still too, and then still holds the lease.
                held.grace = min(held.grace, ASK_AFTER_STALL_MAX)
                held.valid_until = max(held.valid_until, min(held.valid_until + gap, now + held.grace))
            if held.valid_until < math.inf:
                held.valid_until = max(held.valid_until, extended.get(held.lease, 0))
            if now >= held.timeout_at or now + TICK >= held.valid_until:
                held.cancel(TIMED_OUT if now + TICK >= held.timeout_at else MAY_HAVE_LAPSED)
        due = [held for held in jobs if _is_due(held, now)]
        for first in range(0, len(due), LEASES_MAX):
            self._start_renewal(due[first:first + LEASES_MAX])

    def _start_renewal(self, jobs: list[HeldJob]) -> None:
        for held in jobs:
            held.extend_at = math.inf
        try:
            threading.Thread(target=self._renew, args=[jobs], daemon=True).start()
        except RuntimeError:
            self._renew(jobs)  # The process cannot start a thread, so the next tick waits for the response.

    def _renew(self, jobs: list[HeldJob]) -> None:
        sent_at = time.monotonic()
        progress = {held: held.progress.take(held.lease, sent_at) for held in jobs if held.progress.is_due(sent_at)}
        try:
            results = self._calls.extend([held.lease for held in jobs], list(progress.values()))
            self._trouble.end()
        except TimeMachineError as error:
            self._trouble.note(f"{len(jobs)} leases could not be extended. The worker tries again. {error}")
            results = [{"status": "unavailable"} for _ in jobs]
        renewed: dict[str, float] = {}
        for held, result in zip(jobs, results, strict=True):
            held.progress.is_paused = result["status"] == "unavailable"
            if held in progress and result["status"] in ("held", "cancelled"):
                held.progress.stored_sequence = progress[held]["sequence"]
            if lease_ms := result.get("lease_ms"):
                renewed[held.lease] = sent_at + lease_ms / 2000
            _apply(held, result, sent_at)
        self._process.move(renewed)


def _timeout_of(job: PulledJob) -> float:
    return math.inf if job["timeout_ms"] == NO_TIMEOUT_MS else job["timeout_ms"] / 1000


def _is_due(held: HeldJob, now: float) -> bool:
    return now >= held.extend_at or (held.extend_at < math.inf and held.progress.is_due(now))


def _apply(held: HeldJob, result: LeaseResult, sent_at: float) -> None:
    if lease_ms := result.get("lease_ms"):
        held.valid_until = max(held.valid_until, sent_at + lease_ms / 1000)
        held.grace = math.inf
        held.extend_at = sent_at + min(lease_ms / 3000, RENEW_EVERY_MAX)
    elif result["status"] == "unavailable":
        held.extend_at = time.monotonic() + 2 * TICK
    if reason := REASONS.get(result["status"]):
        held.cancel(reason)
