import math
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from time import monotonic, sleep
from typing import Literal, TypeAlias

from ..api import LeaseResult
from ..errors import TimeMachineError
from .calls import LEASES_MAX
from .jobs import HeldJob
from .logs import Trouble

Verdict: TypeAlias = Literal["begin", "release", "drop"]

REFUSALS: dict[str, Verdict] = {"lost": "drop", "cancelled": "release", "timed_out": "release"}
FIRST_TRY_MAX = 0.5
"""A leader waits 1 s for a receipt, so a second node can still be in time."""
TRY_MAX = 2.5
TRY_PAUSE = 0.05
REPEAT_FOR = 5
"""Jobs that have no result after so many seconds are released."""
FAILED_PULLS_MAX = 2
"""After so many pulls in a row of which no job could begin, the worker pauses its offer."""
OFFER_PAUSE = 60


@dataclass
class Receipts:
    """Extends the leases of a pull before its jobs begin, and decides whether pulls offer that. It is thread-safe."""

    send: Callable[[list[str], int, float], list[LeaseResult]]
    """Sends one try. It gets the leases, the index of the try, and a timeout."""
    decide: Callable[[HeldJob, Verdict], None]
    is_stopping: Callable[[], bool]
    warn: Callable[[str], None]
    _offered_from: float = -math.inf
    _failed_pull_count: int = 0
    _last_error: str = ""
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def __post_init__(self) -> None:
        self._trouble = Trouble(self.warn, "Nodes confirm leases again.")

    @property
    def is_offered(self) -> bool:
        return monotonic() >= self._offered_from

    def confirm(self, jobs: list[HeldJob]) -> None:
        """Gives each job of one pull its verdict, as soon as that is known."""
        begun = threading.Event()
        others = [threading.Thread(target=self._confirm_part, args=[jobs[first:first + LEASES_MAX], begun], daemon=True)
                  for first in range(LEASES_MAX, len(jobs), LEASES_MAX)]
        for thread in others:
            thread.start()
        self._confirm_part(jobs[:LEASES_MAX], begun)
        for thread in others:
            thread.join()
        if not self.is_stopping():
            self._count_pull(has_begun=begun.is_set())

    def _confirm_part(self, jobs: list[HeldJob], begun: threading.Event) -> None:
        end_at = monotonic() + REPEAT_FOR
        try_index = 0
        while monotonic() < end_at and not self.is_stopping():
            jobs = self._try(jobs, try_index, begun)
            if not jobs:
                self._trouble.end()
                return
            try_index += 1
            sleep(TRY_PAUSE * try_index)
        if not self.is_stopping():
            self._trouble.note(f"{len(jobs)} jobs are released, because no node confirmed them.{self._last_error}")
        for held in jobs:
            self.decide(held, "release")

    def _try(self, jobs: list[HeldJob], index: int, begun: threading.Event) -> list[HeldJob]:
        """Returns the jobs that still have no verdict."""
        sent_at = monotonic()
        timeout = min(FIRST_TRY_MAX * (index + 1), TRY_MAX)
        self._last_error = ""
        try:
            results = self.send([held.lease for held in jobs], index, timeout)
        except TimeMachineError as error:
            self._last_error = f" {error}"
            return jobs
        received_at = monotonic()
        again = []
        for held, result in zip(jobs, results, strict=True):
            lease_ms = result.get("lease_ms") or 0
            # A response that has used up half of its lease is repeated: the job might have to stop at once.
            if result["status"] == "held" and 1000 * (received_at - sent_at) < lease_ms / 2:
                held.keep(sent_at, lease_ms, ready_at=received_at)
                begun.set()
                self.decide(held, "begin")
            elif verdict := REFUSALS.get(result["status"]):
                self.decide(held, verdict)
            else:
                again.append(held)
        return again

    def _count_pull(self, has_begun: bool) -> None:
        with self._lock:
            self._failed_pull_count = 0 if has_begun or not self.is_offered else self._failed_pull_count + 1
            if self._failed_pull_count < FAILED_PULLS_MAX:
                return
            self._failed_pull_count = 0
            self._offered_from = monotonic() + OFFER_PAUSE
        self.warn("No job of two pulls in a row could begin. The worker pulls without receipts for a minute.")
