"""Keeps a call from missing a job because the key of its lane was left out."""
from collections.abc import Callable
from http import HTTPStatus
from time import monotonic
from typing import TypeVar

from .api import Count
from .errors import TimeMachineError
from .lanes import KEY_IN_BRACES
from .values import JobSearch

T = TypeVar("T")
COLLECTIONS_MAX = 10_000
"""Beyond this number of collections with lanes, every collection is assumed to have some."""
LOOK_EVERY = 60


class LaneCheck:
    """The search asks all vnodes. So it runs only after a miss, and where no lanes are known, at most once a minute
    for each collection."""

    def __init__(self, count: Callable[[JobSearch], Count]) -> None:
        self._count = count
        self._collections: set[str] = set()
        self._searched: set[str] = set()
        """The collections without known lanes that have been searched in the present period."""
        self._period_begin = monotonic()

    def add(self, collection: str) -> None:
        """Notes that a collection has lanes."""
        if len(self._collections) < COLLECTIONS_MAX:
            self._collections.add(collection)

    def guard(self, collection: str, id: str, call: Callable[[], T]) -> T:
        """Returns the result of a call by id. If the call has missed, it first makes sure that no lane has the job."""
        try:
            return call()
        except TimeMachineError as error:
            has_lanes = collection in self._collections or len(self._collections) >= COLLECTIONS_MAX
            if error.code not in ("E002", "E006") or KEY_IN_BRACES.match(id):
                raise
            if not has_lanes and not (error.code == "E002" and self._take_turn(collection)):
                raise
            is_in_lane = self._is_in_lane(collection, id)
            # After E006 the id has a finished job, so only proof of another one is an error.
            if is_in_lane is False or (is_in_lane is None and (error.code == "E006" or not has_lanes)):
                raise
            self.add(collection)
            raise ValueError(
                f"A job with the id '{id}' {'is' if is_in_lane else 'may be'} in a lane of '{collection}'. "
                "Pass the lane's key as `lane`. For a job without a lane, call the client's `api`.") from error

    def _take_turn(self, collection: str) -> bool:
        if monotonic() - self._period_begin >= LOOK_EVERY:
            self._searched.clear()
            self._period_begin = monotonic()
        if collection in self._searched or len(self._searched) >= COLLECTIONS_MAX:
            return False
        self._searched.add(collection)
        return True

    def _is_in_lane(self, collection: str, id: str) -> bool | None:
        """Returns None if the search runs out of time, or the API key may not read."""
        try:
            count = self._count({"collection": collection, "id_prefix": "{", "lane_id": id})
        except TimeMachineError as error:
            if error.status != HTTPStatus.FORBIDDEN:
                raise
            return None
        if count["total"] > 0:
            return True
        return False if count["exact"] else None
