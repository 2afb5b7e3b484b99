"""Puts the key of a lane into the id of its job."""
import re
from collections.abc import Mapping
from typing import TypeAlias, cast

from .api import JobSpec, LaneSpec
from .values import Fields, to_rest

LaneArgument: TypeAlias = str | LaneSpec | Fields
"""The key of a lane, or a dict with "key", "concurrency" and "gap_ms"."""
KEY_IN_BRACES = re.compile(r"[^{]*\{[^}]+\}")
"""As in the cluster, only the first braces of an id count."""


def lane_id(key: str, id: str) -> str:
    """Returns the full id of a job in a lane, such as "{customer-7}march". An id with a key stays as it is."""
    return id if id == "" or KEY_IN_BRACES.match(id) else f"{{{key}}}{id}"


def spec_of(fields: Fields) -> JobSpec:
    """Converts a job to what the cluster accepts. A job without a lane has no such field, which older nodes refuse."""
    job = to_rest(fields)
    lane = job.pop("lane", None)
    if lane is None:
        return cast(JobSpec, job)
    if not isinstance(lane, str | Mapping):
        raise TypeError("The key of a lane must be a string.")
    job["lane"] = {"key": lane} if isinstance(lane, str) else dict(lane)
    if job["lane"].get("key") is not None and job.get("id") is not None:
        job["id"] = lane_id(job["lane"]["key"], job["id"])
    return cast(JobSpec, job)
