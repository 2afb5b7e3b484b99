from collections.abc import Callable, Iterator, Mapping
from typing import Any, TypeVar

from .errors import TimeMachineError

T = TypeVar("T")


def unless(code: str, call: Callable[[], T]) -> T | None:
    """Returns None if the call fails with the given code."""
    try:
        return call()
    except TimeMachineError as error:
        if error.code != code:
            raise
        return None


def items_of(field: str, read: Callable[..., Mapping[str, Any]], *names: str, **query: Any) -> Iterator[Any]:
    """Reads the pages of a list as the caller proceeds. An empty page need not be the last one."""
    cursor, limit = None, 50  # Many callers stop after a few items, so pages begin short.
    while True:
        page = read(*names, **query, limit=limit, cursor=cursor)
        limit = min(5 * limit, 1000)
        yield from page[field]
        if not (cursor := page["cursor"]):
            return
