"""Refuses the data of a job that would not arrive as it was given."""
import dataclasses
from collections.abc import Iterator
from enum import Enum

BYTES_MAX = 256 * 1024


def require_whole(value: object) -> None:
    """Checks what the module json accepts in silence. The cluster checks the exact size."""
    bytes_min = 0
    pending = [value]
    while pending:
        part = pending.pop()
        bytes_min += len(part) + 2 if isinstance(part, str) else 1
        pending.extend(_parts_of(part))
        if bytes_min + len(pending) > BYTES_MAX:
            raise ValueError("The data is larger than 256 KiB as JSON, or contains itself. A shared object counts "
                             "once for each reference to it. Store the data elsewhere, and give the job its id.")


def _parts_of(value: object) -> Iterator[object]:
    if isinstance(value, dict):
        for key, item in value.items():
            if not isinstance(key, str):
                raise TypeError(f"A key of the type {type(key).__name__} would arrive as a text. Convert it with str.")
            yield key
            yield item
    elif isinstance(value, list | tuple):
        yield from value
    elif isinstance(value, Enum) and not isinstance(value, str | int | float):
        yield value.value
    elif dataclasses.is_dataclass(value) and not isinstance(value, type):
        yield from (getattr(value, field.name) for field in dataclasses.fields(value))
