import logging
from collections.abc import Callable
from contextvars import ContextVar
from typing import NamedTuple

from ..api import PulledJob
from .logs import fields_of


class RunningJob(NamedTuple):
    route: str
    job: PulledJob
    set_progress: Callable[[object], None]


running_job: ContextVar[RunningJob | None] = ContextVar("time_machine_client.job", default=None)

NO_JOB = dict.fromkeys(["job_route", "job_collection", "job_id", "job_attempt"], "-")


def current_job() -> PulledJob | None:
    """Returns the job whose handler or middleware is running in this context."""
    running = running_job.get()
    return running.job if running else None


def report_progress(value: object) -> None:
    """Notes how far the running job has come, and returns at once. The newest value is sent once a second. Operators
    see it, and the job's next attempt gets it as `job["progress"]`.

    :param value: Anything that a meta may be, except None, with up to 1,024 bytes and 64 levels as JSON.
    :raises ValueError: The value is None, too large or too deep, or has half a surrogate pair.
    :raises RuntimeError: No job is running in this context.
    """
    running = running_job.get()
    if running is None:
        raise RuntimeError("report_progress needs a running job. Give another thread contextvars.copy_context().run.")
    running.set_progress(value)


class JobLogFilter(logging.Filter):
    """Gives each log record `job_route`, `job_collection`, `job_id` and `job_attempt`. Outside a job, they are "-".
    Add it to a handler of `logging`."""

    def filter(self, record: logging.LogRecord) -> bool:
        running = running_job.get()
        for name, value in (fields_of(running.route, running.job) if running else NO_JOB).items():
            record.__dict__.setdefault(name, value)
        return True
