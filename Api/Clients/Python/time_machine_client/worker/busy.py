import threading
from collections.abc import Callable
from dataclasses import dataclass
from time import monotonic

from ..errors import TimeMachineError
from .calls import RouteCalls
from .logs import WorkerLog
from .pulls import Pulls

REPORT_EVERY = 5
"""In seconds. It is longer than any pause between the pulls of a worker that has a free slot."""
NAME_AFTER = 60
"""After so many seconds without a pull, the log names the jobs that hold the slots."""
NAMES_MAX = 10


@dataclass
class Busy:
    """Tells the cluster that a worker is busy while it does not pull. Otherwise it would look like a dead one."""

    calls: RouteCalls
    pulls: Pulls
    is_stopping: Callable[[], bool]
    ended: threading.Event
    log: WorkerLog
    _logged: tuple[float, bool] | None = None
    """The start of the last wait that was logged, and whether due jobs waited then."""

    def run(self) -> None:
        while not self.ended.wait(REPORT_EVERY) and not self.is_stopping():
            since = self.pulls.waiting_since
            if monotonic() < since + REPORT_EVERY:
                continue
            has_due_jobs = self._report()
            if since == self.pulls.waiting_since and monotonic() >= since + NAME_AFTER:
                self._name_holders(since, has_due_jobs)

    def _report(self) -> bool:
        try:
            return self.calls.report_busy()
        except TimeMachineError:
            return True  # The extends of the running jobs log an outage.

    def _name_holders(self, since: float, has_due_jobs: bool) -> None:
        names = sorted(f"{held.job['collection']}/{held.job['id']}" for held in self.pulls.holders())
        if len(names) < self.pulls.options.slots or self._logged in ((since, True), (since, has_due_jobs)):
            return
        self._logged = (since, has_due_jobs)
        subject = "Its slot is held by the job" if len(names) == 1 else f"Its {len(names)} slots are held by the jobs"
        more = f" and {len(names) - NAMES_MAX} more" if len(names) > NAMES_MAX else ""
        text = f"The worker has been busy for {NAME_AFTER} s. {subject} {', '.join(names[:NAMES_MAX])}{more}."
        if has_due_jobs:
            self.log.warn(f"{text} Due jobs wait.")
        else:
            self.log.inform(text)
