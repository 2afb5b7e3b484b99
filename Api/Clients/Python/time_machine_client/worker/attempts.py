import logging
import math
import threading
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from time import monotonic

from ..failures import CUT_DELAY, is_delay_cut
from .context import RunningJob, running_job
from .event_loop import EventLoop
from .handlers import WrappedHandler
from .jobs import CANCELLED, HeldJob
from .logs import Trouble, WorkerLog
from .outcomes import CUT_OFFS, RELEASED, Outcome, outcome_of
from .telemetry import Telemetry

BEGIN_WITHIN = 1
"""A job that blocking handlers keep from beginning for so many seconds is released."""
ABANDON_AFTER = 5
"""For how many seconds a handler may continue after it was told to stop."""
STILL_RUNNING = Outcome("decline", "An earlier attempt of the job still runs in this worker.")


@dataclass
class Attempts:
    """Runs a handler for each job, and gives each job one outcome, even if its handler never ends. It is thread-safe.

    A job is in at most one of the three sets. The thread that takes it out decides what happens to it."""

    handler: WrappedHandler
    loop: EventLoop
    report: Callable[[HeldJob, Outcome], None]
    may_begin: Callable[[str], bool]
    """Takes a lease, and returns false if its job was released while the interpreter was blocked."""
    is_stopping: Callable[[], bool]
    telemetry: Telemetry
    log: WorkerLog
    delayed_at: float = -math.inf
    """When a job was last released because it could not begin."""
    _waiting: set[HeldJob] = field(default_factory=set)
    _running: set[HeldJob] = field(default_factory=set)
    _abandoned: set[HeldJob] = field(default_factory=set)
    _unreported: dict[HeldJob, Outcome] = field(default_factory=dict)
    """The abandoned jobs that were cancelled. A report would let the next job of their lane begin beside them."""
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def __post_init__(self) -> None:
        self._delays = Trouble(self.log.warn)
        self._declines = Trouble(self.log.warn)
        self._cut_delays = Trouble(self.log.warn)

    @property
    def abandoned_count(self) -> int:
        return len(self._abandoned)

    @property
    def unreported(self) -> Collection[HeldJob]:
        """These jobs keep their leases, but use no slot."""
        return self._unreported

    def start(self, held: HeldJob) -> None:
        """Takes a job whose lease is held."""
        with self._lock:
            still_runs = any(other.job["webhook_id"] == held.job["webhook_id"] for other in self._abandoned)
            if not still_runs:
                self._waiting.add(held)
        if still_runs:
            self.decline(held, STILL_RUNNING)
            return
        try:
            if self.handler.is_async:
                self.loop.submit(self._run_async(held))
            else:
                threading.Thread(target=self._run, args=[held], daemon=True).start()
        except RuntimeError as error:
            if self._move(held, self._waiting):
                self.decline(held, Outcome("decline", f"The worker cannot start a handler: {error}"))

    def decline(self, held: HeldJob, outcome: Outcome) -> None:
        self._declines.note(f"The job {held.job['collection']}/{held.job['id']} is declined. {outcome.error}")
        self.report(held, outcome)

    def tick(self) -> None:
        now = monotonic()
        with self._lock:
            late = [held for held in self._waiting if now >= held.ready_at + BEGIN_WITHIN]
            hanging = [held for held in self._running if now >= held.cancelled_at + ABANDON_AFTER]
            for held in [held for held in self._unreported if held.is_over]:
                self.report(held, self._unreported.pop(held))
        for held in late:
            self._release_late(held)
        for held in hanging:
            self._abandon(held)

    def _run(self, held: HeldJob) -> None:
        if self._begin(held):
            with self._attempt(held):
                self.handler.call(held)

    async def _run_async(self, held: HeldJob) -> None:
        if self._begin(held):
            with self._attempt(held):
                await self.handler.call_async(held)

    def _begin(self, held: HeldJob) -> bool:
        if monotonic() >= held.ready_at + BEGIN_WITHIN or not self.may_begin(held.lease):
            self._release_late(held)
            return False
        if self.is_stopping() or held.reason or monotonic() >= held.valid_until:
            if self._move(held, self._waiting):
                self.report(held, RELEASED)
            return False
        return self._move(held, self._waiting, self._running)

    @contextmanager
    def _attempt(self, held: HeldJob) -> Iterator[None]:
        """Each thread and each task has its own context, so the variable needs no reset."""
        running_job.set(RunningJob(self.log.route, held.job.copy(), held.progress.set))
        outcome = Outcome("retry", "The worker has failed outside the handler. See its log.")
        try:
            with self.telemetry.observe(held.job) as observed:
                held.own_trace_id = observed.own_trace_id
                try:
                    yield
                    outcome = observed.outcome
                except BaseException as error:  # Whatever a handler raises, even SystemExit, fails only its own job.
                    outcome = observed.outcome = outcome_of(error, held.reason, self.is_stopping())
                    if outcome.is_failure:
                        self.log.about(held.job, "has failed.", error=error)
                    elif outcome.error_type:
                        self.log.about(held.job, "is postponed, because it has failed during a stop.", error=error)
                    if is_delay_cut(error):
                        self._cut_delays.note(f"The job {held.job['collection']}/{held.job['id']} {CUT_DELAY}")
        finally:
            held.has_handler_ended = True
            held.interrupt = None
            self._end(held, outcome)

    def _end(self, held: HeldJob, outcome: Outcome) -> None:
        if not self._move(held, self._running):
            self._end_abandoned(held, outcome)
            return
        if outcome.kind == "decline":
            self.decline(held, outcome)
        else:
            self.report(held, outcome)

    def _end_abandoned(self, held: HeldJob, outcome: Outcome) -> None:
        with self._lock:
            if self._unreported.pop(held, None) or outcome.kind == "done":
                self.report(held, outcome)
        self._move(held, self._abandoned)
        self.telemetry.count_abandoned(-1)
        self.log.about(held.job, "was abandoned, and its handler has now ended.")

    def _abandon(self, held: HeldJob) -> None:
        text = f"The handler has not ended {ABANDON_AFTER} s after it was told to stop, because {held.reason}."
        with self._lock:
            if held not in self._running:
                return
            self._running.remove(held)
            self._abandoned.add(held)
            if held.reason == CANCELLED:
                self._unreported[held] = Outcome("retry", text)
            else:
                # Under the lock, this report cannot replace that of a handler that finishes just now.
                self.report(held, CUT_OFFS.get(held.reason, Outcome("retry", text)))
        self.telemetry.count_abandoned(1)
        remedy = "Python cannot end a handler: watch its event, and give each of its calls a timeout."
        self.log.about(held.job, f"is abandoned. {text} {remedy}", logging.ERROR)

    def _release_late(self, held: HeldJob) -> None:
        if self._move(held, self._waiting):
            self.delayed_at = monotonic()
            self.report(held, RELEASED)
            self._delays.note("Jobs are released, because handlers block the event loop or the interpreter. "
                              "Move blocking calls to asyncio.to_thread or to another process.")

    def _move(self, held: HeldJob, source: set[HeldJob], target: set[HeldJob] | None = None) -> bool:
        """Returns false if another thread has taken the job out of the source."""
        with self._lock:
            if held not in source:
                return False
            source.remove(held)
            if target is not None:
                target.add(held)
            return True
