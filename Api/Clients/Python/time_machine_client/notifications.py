"""Distinguishes the cluster's messages from the application's jobs."""
import re
from collections.abc import Mapping
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict, cast

RESERVED_ID = re.compile(r"\{[^}]*\}@dead-")
"""Only the cluster can create a job with such an id."""
UNHANDLED = ("A notification or alert has reached the handler of jobs. Its meta is not the data of a job. "
             "Pass on_notification to keep them apart.")
NO_JOB_HANDLER = "The job is not a notification or alert, and only on_notification was given."


class DeadJobNotification(TypedDict):
    """Reports a job that an attempt has left dead or unknown. It goes to the `on_dead` route of the job's route."""

    type: Literal["timemachine.job.dead", "timemachine.job.unknown"]
    state: Literal["dead", "unknown"]
    db: str
    collection: str
    id: str
    """The id of the job that has failed."""
    version: int
    route: str
    """The route of the job that has failed."""
    trigger_time: int
    attempt_count: int
    last_status: NotRequired[int]
    """The recipient's last HTTP status. Absent if there was no response."""
    error: str


class ScheduleAlert(TypedDict):
    """Reports a schedule that has not succeeded in time, or its recovery. It goes to the route of its alert."""

    type: Literal["timemachine.schedule.overdue", "timemachine.schedule.recovered"]
    state: Literal["overdue", "recovered"]
    db: str
    collection: str
    schedule: str
    """The id of the schedule."""
    route: str
    """The route of the schedule's jobs."""
    nominal_time: int
    """The time whose job has not succeeded in time."""
    overdue_since: int
    last_success_at: NotRequired[int]
    """Absent if the schedule has never succeeded."""


JobNotification: TypeAlias = DeadJobNotification | ScheduleAlert
"""A message of the cluster, which is never the data of a job. Times are in milliseconds since 1970."""


def notification_of(job: Mapping[str, Any]) -> JobNotification | None:
    """Returns a job's notification or alert; None for a job of the application."""
    meta = job.get("meta")
    if not RESERVED_ID.match(job["id"]) or not isinstance(meta, dict) or "state" not in meta:
        return None
    # A notification that was stored below feature level 5 has no type.
    subject = "schedule" if "schedule" in meta else "job"
    return cast(JobNotification, {"type": f"timemachine.{subject}.{meta['state']}", **meta})


def require_handler(handler: object, on_notification: object) -> None:
    if handler is None and on_notification is None:
        raise TypeError("Give a handler, on_notification, or both.")
