import json
import threading
import time
from collections.abc import Callable

from ..errors import TimeMachineError
from .calls import LEASES_MAX, RouteCalls, is_refusal, is_rejection
from .jobs import HeldJob
from .logs import Trouble, WorkerLog
from .outcomes import Outcome

SENDERS = 4
"""A vnode without a leader delays its request for seconds. The others continue."""
BYTES_MAX = 512 * 1024
"""A request takes no further report at this size, because proxies often refuse a body of 1 MiB."""
PAUSE = 0.25
PAUSE_MAX = 2
SHARED_REJECTIONS_MAX = 2
"""After so many rejections by a proxy, a report is sent alone. After one more, it loses its texts."""


class Reports:
    """Sends the outcome of each job until the cluster has it. It is thread-safe."""

    def __init__(self, calls: RouteCalls, on_settled: Callable[[list[HeldJob]], None], log: WorkerLog) -> None:
        self._calls = calls
        self._on_settled = on_settled
        self._log = log
        self._trouble = Trouble(log.warn, "Jobs are settled again.")
        self._delays = Trouble(log.warn, "Jobs are settled again.")
        self._refusals = Trouble(log.warn, "Jobs are settled again.")
        self._rejection_counts: dict[HeldJob, int] = {}
        self._changed = threading.Condition()
        self._waiting: dict[HeldJob, Outcome] = {}
        self._sending_count = 0
        self._is_closed = False

    @property
    def is_idle(self) -> bool:
        with self._changed:
            return not self._waiting and self._sending_count == 0

    @property
    def problem(self) -> str | None:
        return self._trouble.text if self._trouble.is_lasting else None

    def add(self, held: HeldJob, outcome: Outcome) -> None:
        """Replaces a report of the same job that is not on its way yet."""
        with self._changed:
            self._waiting[held] = outcome
            self._changed.notify()

    def close(self) -> None:
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()

    def send_all(self) -> None:
        """Runs on each of the senders' threads."""
        pause = PAUSE
        while batch := self._take():
            again = batch
            try:
                again = self._send(batch)
                if again:
                    time.sleep(pause)
                pause = min(2 * pause, PAUSE_MAX) if len(again) == len(batch) else PAUSE
            finally:
                self._put_back(again)

    def _take(self) -> dict[HeldJob, Outcome]:
        """Waits for a report, and returns it with those that wait too. Returns none when the worker has ended."""
        batch: dict[HeldJob, Outcome] = {}
        size = 0
        with self._changed:
            self._changed.wait_for(lambda: self._waiting or self._is_closed)
            if self._is_closed:
                return {}
            while self._waiting and len(batch) < LEASES_MAX and size < BYTES_MAX:
                held = next(iter(self._waiting))
                if batch and (self._is_alone(held) or self._is_alone(next(iter(batch)))):
                    self._changed.notify()
                    break
                batch[held] = self._waiting.pop(held)
                size += len(json.dumps(batch[held].report(held)))
            self._sending_count += 1
        return batch

    def _is_alone(self, held: HeldJob) -> bool:
        return self._rejection_counts.get(held, 0) >= SHARED_REJECTIONS_MAX

    def _put_back(self, reports: dict[HeldJob, Outcome]) -> None:
        with self._changed:
            for held, outcome in reports.items():
                self._waiting.setdefault(held, outcome)
            self._sending_count -= 1

    def _send(self, batch: dict[HeldJob, Outcome]) -> dict[HeldJob, Outcome]:
        """Returns the reports that must be repeated."""
        statuses = dict(zip(batch, self._statuses_of(batch), strict=True))
        for held, status in statuses.items():
            if status == "lost" and batch[held].kind == "done":
                self._log.about(held.job, "is done, but its lease was lost. It may run again.")
        self._on_settled([held for held in batch if statuses[held] not in ("unavailable", "rejected")])
        again = {held: outcome for held, outcome in batch.items() if statuses[held] == "unavailable"}
        return again | {held: self._reject(held, batch[held]) for held in batch if statuses[held] == "rejected"}

    def _reject(self, held: HeldJob, outcome: Outcome) -> Outcome:
        was_alone = self._is_alone(held)
        self._rejection_counts[held] = self._rejection_counts.get(held, 0) + 1
        return outcome.without_texts() if was_alone else outcome

    def _statuses_of(self, batch: dict[HeldJob, Outcome]) -> list[str]:
        try:
            results = self._calls.settle([outcome.report(held) for held, outcome in batch.items()])
        except TimeMachineError as error:
            return [self._status_after(error, batch)] * len(batch)
        statuses: list[str] = [result["status"] for result in results]
        self._note_passed(batch)
        self._refusals.end()
        if count := statuses.count("unavailable"):
            self._delays.note(f"{count} jobs could not be settled, because their vnodes are unavailable.")
        else:
            self._delays.end()
        return statuses

    def _status_after(self, error: TimeMachineError, batch: dict[HeldJob, Outcome]) -> str:
        if is_refusal(error):
            self._note_passed(batch)
            self._refusals.note(f"{len(batch)} jobs could not be settled. Their leases will lapse. {error}")
            return "refused"
        self._trouble.note(f"{len(batch)} jobs could not be settled. The worker tries again. {error}")
        return "rejected" if is_rejection(error) else "unavailable"

    def _note_passed(self, batch: dict[HeldJob, Outcome]) -> None:
        """These reports have reached a node. That is no recovery while a proxy rejects others."""
        for held in batch:
            self._rejection_counts.pop(held, None)
        if not self._rejection_counts:
            self._trouble.end()
