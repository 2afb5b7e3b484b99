"""Converts everyday values to those of the REST interface."""
import dataclasses
import re
from collections.abc import Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from typing import Any, TypeAlias, TypedDict
from urllib.parse import quote
from uuid import UUID

from .api import JobState
from .meta import require_whole

Time: TypeAlias = datetime | int | str
"""A datetime with a time zone, milliseconds since 1970, or a text in RFC 3339."""
Fields: TypeAlias = Mapping[str, Any]
"""The fields of a request. A time may be a datetime, and a duration may be a timedelta."""


class EventFilter(TypedDict, total=False):
    """Selects jobs. A job must meet each condition."""

    collection: str
    route: str
    states: Sequence[JobState]
    id_prefix: str
    tags: Mapping[str, str]


class JobSearch(EventFilter, total=False):
    """Also selects jobs by time. A window of times includes its start, but not its end."""

    due_from: Time
    due_to: Time
    finished_from: Time
    finished_to: Time
    reason: str
    lane_id: str
    """Only jobs with this id behind the key of any lane."""


def ms_of(value: timedelta | datetime) -> int:
    """Rounds up to milliseconds, so that a job is never early."""
    duration = value - datetime(1970, 1, 1, tzinfo=UTC) if isinstance(value, datetime) else value
    try:
        return -(-duration // timedelta(milliseconds=1))
    except TypeError as error:
        raise TypeError(f"A duration must be a timedelta, not {value!r}.") from error


def json_of(value: object) -> object:
    """Converts a value that the module json cannot write."""
    match value:
        case date():
            return value.isoformat()
        case timedelta():
            return ms_of(value)
        case UUID() | Decimal():
            return str(value)
        case Enum():
            return value.value
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return dataclasses.asdict(value)
    raise TypeError(f"A {type(value).__name__} cannot be sent as JSON. Convert it to a dict, list, text or number.")


def to_rest(fields: Fields) -> Any:
    """Converts the times, the tags and the secrets of a request to what the cluster accepts."""
    return {name: _value_of(name, value) for name, value in fields.items()}


def query_of(search: Fields) -> dict[str, Any]:
    """Converts a filter to the parameters of a query."""
    query: dict[str, Any] = to_rest(search)
    if (states := query.pop("states", None)) is not None:
        query["state"] = states if isinstance(states, str) else ",".join(states)
    if (tags := query.get("tags")) is not None:
        if not all(isinstance(value, str) for value in tags.values()):
            raise TypeError("The value of a tag must be a string.")
        query["tags"] = ",".join(f"{quote(name, safe='/:')}={value}" for name, value in tags.items())
    return query


def normalize_secret(secret: str | None) -> str | None:
    """Returns a secret with its prefix and its padding; None if it is not the base64 of at least 24 bytes."""
    match = re.fullmatch(r"\s*(?:whsec_)?([A-Za-z0-9+/]{32,})=*\s*", secret or "")
    return f"whsec_{match[1]}{'=' * (-len(match[1]) % 4)}" if match and len(match[1]) % 4 != 1 else None


def _value_of(name: str, value: object) -> object:
    if isinstance(value, datetime) and name not in ("meta", "anchor_local"):
        if value.utcoffset() is None:
            raise ValueError(f"{name} needs a time zone.")
        return ms_of(value)
    if name == "meta":
        require_whole(value)
    if name == "tags" and isinstance(value, Mapping):
        return {tag: _encode_tag(tag, text) for tag, text in value.items()}
    if name == "secrets" and isinstance(value, list):
        return [normalize_secret(secret) or secret for secret in value]
    return value


def _encode_tag(name: str, value: object) -> object:
    """The cluster refuses commas and control characters. Jobs and filters are encoded alike, so they match."""
    if not isinstance(value, str):
        return value
    if escape := re.search(r"%(2C|[01][0-9A-F]|7F|C2%[89][0-9A-F])", value):
        raise ValueError(
            f"The tag '{name}' must not contain {escape[0]}, which is how a comma or a control character is stored. "
            "If you have read the value from a job, decode it. Otherwise use another value, such as an id.")
    return re.sub(r"[,\x00-\x1f\x7f-\x9f]", lambda match: quote(match[0]), value)
