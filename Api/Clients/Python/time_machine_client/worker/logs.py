import logging
import math
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass

from ..api import PulledJob

REPEAT_EVERY = 30
"""A failure that continues is logged again after so many seconds."""
UNHEALTHY_AFTER = 10
"""A worker is unhealthy when its pulls or its reports have failed for so many seconds."""

log = logging.getLogger("time_machine_client")


def fields_of(route: str, job: PulledJob) -> dict[str, object]:
    """Returns the attributes that a log record has for its job."""
    return {"job_route": route, "job_collection": job["collection"], "job_id": job["id"], "job_attempt": job["attempt"]}


@dataclass(frozen=True)
class WorkerLog:
    route: str

    def inform(self, text: str) -> None:
        log.info("Worker of the route %s: %s", self.route, text)

    def warn(self, text: str) -> None:
        log.warning("Worker of the route %s: %s", self.route, text)

    def about(
        self, job: PulledJob, text: str, level: int = logging.WARNING, error: BaseException | None = None
    ) -> None:
        details = None if error is None else (type(error), error, error.__traceback__)
        name = f"{job['collection']}/{job['id']}"
        log.log(level, "The job %s %s", name, text, exc_info=details, extra=fields_of(self.route, job))


class Trouble:
    """Logs a kind of failure at once, then at most every 30 s, and then its end. It is thread-safe."""

    def __init__(self, warn: Callable[[str], None], recovery: str = "") -> None:
        self._warn = warn
        self._recovery = recovery
        self._lock = threading.Lock()
        self._logged_at = -math.inf
        self.since = math.inf
        """When the failures began, by `time.monotonic`. Infinite if all is well."""
        self.text = ""

    @property
    def is_lasting(self) -> bool:
        return time.monotonic() >= self.since + UNHEALTHY_AFTER

    def note(self, text: str) -> None:
        now = time.monotonic()
        with self._lock:
            self.since = min(self.since, now)
            self.text = text
            if now < self._logged_at + REPEAT_EVERY:
                return
            self._logged_at = now
        self._warn(text)

    def end(self) -> None:
        with self._lock:
            if self.since == math.inf:
                return
            self.since = math.inf
            self._logged_at = -math.inf
        # It has the level of the failure, so that no log shows one without the other.
        self._warn(self._recovery)
