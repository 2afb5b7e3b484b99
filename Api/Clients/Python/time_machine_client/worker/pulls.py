import math
import random
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass

from ..api import PulledJobs
from ..errors import TimeMachineError
from .attempts import Attempts
from .calls import PULL_WAIT, RouteCalls, is_refusal
from .jobs import HeldJob
from .leases import TICK, LeaseKeeper
from .logs import Trouble, WorkerLog
from .options import WorkOptions
from .outcomes import RELEASED, Outcome
from .process import workers
from .receipts import Receipts, Verdict

JOBS_MAX = 1000
PROMPT_PULL_MAX = PULL_WAIT + 0.5
"""The leases of a slower pull may have lapsed, so they are extended before their jobs begin."""
FIRST_PAUSE = 0.1
PAUSE_MAX = 2
ABANDONED_MAX = 100
SINGLE_PULLS_FOR = 10
"""After a job could not begin, pulls ask for one job for so many seconds, so that other workers get the rest."""
SECOND_SUSPECT = Outcome("decline", "Its last workers have died, and another such job runs in this process.")


@dataclass
class Pulls:
    """Asks for as many jobs as the worker can begin, and passes them on."""

    calls: RouteCalls
    keeper: LeaseKeeper
    attempts: Attempts
    options: WorkOptions
    is_stopping: Callable[[], bool]
    log: WorkerLog
    waiting_since: float = math.inf
    """When the last pull has ended. Infinite while one is open."""
    _is_refused: bool = False
    _pause: float = FIRST_PAUSE

    def __post_init__(self) -> None:
        self._receipts = Receipts(self.calls.send_receipt, self._decide, self.is_stopping, self.log.warn)
        self._failures = Trouble(self.log.warn, "Jobs can be pulled again.")
        self._overflow = Trouble(self.log.warn, "An abandoned handler has ended, so jobs are pulled again.")

    @property
    def problem(self) -> str | None:
        return self._failures.text if self._is_refused or self._failures.is_lasting else None

    @property
    def _free_count(self) -> int:
        return self.keeper.free_count(self.options.slots) + len(self.attempts.unreported)

    def is_idle(self) -> bool:
        return self.waiting_since < math.inf and len(self.keeper) == 0

    def holders(self) -> list[HeldJob]:
        """Returns the jobs that use a slot."""
        return [held for held in self.keeper.jobs() if held not in self.attempts.unreported]

    def run(self) -> None:
        """Returns when the worker stops. Raises the error that ends a standalone worker."""
        while not self.is_stopping():
            if not self._can_begin_a_job() or self.is_stopping():
                continue
            if workers.solo.may_pull(self.is_idle, [member.is_idle for member in list(workers.members)]):
                self.waiting_since = math.inf
                self._pull()
                self.waiting_since = time.monotonic()
            else:
                time.sleep(TICK)

    def _can_begin_a_job(self) -> bool:
        """Waits for about a tick before it returns false."""
        if self.attempts.abandoned_count < ABANDONED_MAX:
            self._overflow.end()
            return self.keeper.wait_for(lambda: self._free_count > 0) and self.attempts.loop.responds_within(TICK)
        text = f"{ABANDONED_MAX} handlers are abandoned, so the worker pulls no more jobs."
        if not self.options.embedded:
            raise RuntimeError(text)
        self._overflow.note(text)
        time.sleep(TICK)
        return False

    def _pull(self) -> None:
        is_blocking = time.monotonic() < self.attempts.delayed_at + SINGLE_PULLS_FOR
        count = 1 if is_blocking else min(max(self._free_count, 1), JOBS_MAX)
        sent_at = time.monotonic()
        try:
            pulled = self.calls.pull(count, self._receipts.is_offered)
        except TimeMachineError as error:
            if is_refusal(error) and not self.options.embedded:
                raise
            self._back_off(error)
            return
        self._take(pulled, sent_at)
        self._is_refused = False
        self._pause = FIRST_PAUSE
        self._failures.end()

    def _back_off(self, error: TimeMachineError) -> None:
        self._is_refused = self._is_refused or is_refusal(error)
        self._failures.note(f"No jobs can be pulled. The worker tries again. {error}")
        end_at = time.monotonic() + min(error.retry_after + self._pause * random.uniform(0.5, 1), PAUSE_MAX)
        self._pause = min(2 * self._pause, PAUSE_MAX)
        while (rest := end_at - time.monotonic()) > 0 and not self.is_stopping():
            time.sleep(min(rest, TICK))

    def _take(self, pulled: PulledJobs, sent_at: float) -> None:
        pulled_at = time.monotonic()
        arrived = self.keeper.hold(pulled, pulled_at)
        chosen = workers.solo.choose(self.is_idle, arrived, workers.suspect_place.locked())
        for held in set(arrived).difference(chosen):
            self.attempts.report(held, RELEASED)
        jobs = [held for held in chosen if self._admit(held)]
        if jobs and (pulled.get("awaits_receipts") or pulled_at - sent_at > PROMPT_PULL_MAX):
            self._confirm(jobs)
            return
        for held in jobs:
            held.keep(pulled_at, held.job["lease_ms"], ready_at=pulled_at)
            self._decide(held, "begin")

    def _admit(self, held: HeldJob) -> bool:
        """Declines a second suspect before its receipt, so that a crash of the first one is not counted for it."""
        if held.is_suspect and not workers.suspect_place.acquire(blocking=False):
            self.attempts.decline(held, SECOND_SUSPECT)
            return False
        held.has_suspect_place = held.is_suspect
        if lapses := held.job.get("lapses"):
            count = "" if lapses == 1 else f", {lapses} times in a row"
            self.log.about(held.job, f"was running when its worker was lost{count}.")
        return True

    def _confirm(self, jobs: list[HeldJob]) -> None:
        try:
            threading.Thread(target=self._receipts.confirm, args=[jobs], daemon=True).start()
        except RuntimeError:
            self._receipts.confirm(jobs)  # The process cannot start a thread, so the next pull waits for the receipt.

    def _decide(self, held: HeldJob, verdict: Verdict) -> None:
        if verdict == "drop":
            self.keeper.drop([held])
        elif verdict == "release" or self.is_stopping():
            self.attempts.report(held, RELEASED)
        else:
            self.attempts.start(held)
