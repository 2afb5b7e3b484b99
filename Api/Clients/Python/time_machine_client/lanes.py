"""Puts the key of a lane into the id of its job."""
import re
from collections.abc import Mapping
from typing import Any, TypeAlias, cast

from .api import JobSpec, LaneSpec
from .values import Fields, to_rest

LaneArgument: TypeAlias = str | LaneSpec | Fields
"""The key of a lane, or a dict with "key", "concurrency" and "gap_ms"."""
KEY_IN_BRACES = re.compile(r"[^{]*\{([^}]+)\}")
"""As in the cluster, only the first braces of an id count."""


def lane_id(key: str, id: str) -> str:
    """Returns the full id of a job in a lane, such as "{customer-7}march". An id with a key stays as it is."""
    return id if id == "" or KEY_IN_BRACES.match(id) else f"{{{key}}}{id}"


def full_id_of(id: str, lane: LaneArgument | None) -> str:
    """Returns the id under which the cluster has a job."""
    key = None if lane is None else _lane_of(lane).get("key")
    if key is None or not isinstance(id, str):
        return id
    full_id = lane_id(key, id)
    match = KEY_IN_BRACES.match(full_id)
    if match is None or match[1] != key:
        raise ValueError(f"The id '{id}' cannot be in the lane '{key}'.")
    return full_id


def spec_of(fields: Fields) -> JobSpec:
    """Converts a job to what the cluster accepts."""
    job = to_rest(fields)
    lane = job.pop("lane", None)
    if lane is None:
        return cast(JobSpec, job)
    job["lane"] = _lane_of(lane)
    if job["lane"].get("key") is not None and job.get("id") is not None:
        job["id"] = lane_id(job["lane"]["key"], job["id"])
    return cast(JobSpec, job)


def _lane_of(lane: object) -> dict[str, Any]:
    if not isinstance(lane, str | Mapping):
        raise TypeError("The key of a lane must be a string.")
    return {"key": lane} if isinstance(lane, str) else dict(lane)
