from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from .api import Api, Route, RouteChange, RoutePatch, RouteSpec, RouteTestResult
from .responses import items_of, unless
from .values import to_rest


@dataclass(frozen=True)
class Routes:
    """The operations on the routes of one database. Changes and tests need the scope admin."""

    _api: Api
    _database: str

    def put(self, id: str, route: RouteSpec) -> RouteChange:
        """Creates or replaces a route."""
        return self._api.put_route(self._database, id, to_rest(route))

    def patch(self, id: str, patch: RoutePatch) -> RouteChange:
        """Changes only the given fields. None resets a field."""
        return self._api.patch_route(self._database, id, to_rest(patch))

    def get(self, id: str) -> Route | None:
        """Reads a route; None if none has this id."""
        return unless("E010", lambda: self._api.get_route(self._database, id))

    def list(self) -> Iterator[Route]:
        """Lists the routes by id. Pages are read as the caller proceeds."""
        return items_of("routes", self._api.list_routes, self._database)

    def pause(self, id: str) -> RouteChange:
        """Pauses a route. After that, no node begins to send its jobs."""
        return self._api.pause_route(self._database, id)

    def resume(self, id: str) -> RouteChange:
        """Resumes a paused route."""
        return self._api.resume_route(self._database, id)

    def test(self, id: str, meta: Any = None) -> RouteTestResult:
        """Sends one webhook now, and returns how it ended. Its body is the data, or an empty object."""
        return self._api.test_route(self._database, id, {} if meta is None else {"meta": meta})

    def delete(self, id: str, force: bool = False) -> bool:
        """Deletes a route, and returns whether it existed. Without force, it fails with E012 if jobs are unfinished."""
        return unless("E010", lambda: self._api.delete_route(self._database, id, force=force)) is not None
