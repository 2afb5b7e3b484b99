import math
import os
import socket
import ssl
import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from functools import partial
from typing import Any, Literal, TypeAlias, TypedDict, TypeVar, Unpack, cast

from .api import (
    Activity, Api, BatchResult, Count, Forecast, Group, Histogram, History, Job, JobChange, JobMove, JobSpec, JobState,
    LaneChange, LaneSummary, Operation, RouteChange, RouteSpec, Schedule,
)
from .batches import Batch
from .connections import Connections, proxies_of
from .errors import TimeMachineError
from .events import ChangeEvent, follow
from .lane_check import LaneCheck
from .lanes import KEY_IN_BRACES, LaneArgument, full_id_of, spec_of
from .operations import Operations, operation_of
from .responses import items_of, unless
from .retries import Retries
from .routes import Routes
from .schedules import Schedules
from .tokens import TokenCache
from .values import EventFilter, Fields, JobSearch, ms_of, query_of
from .worker import Handler, Middleware, NotificationHandler, RouteCalls, Source, WorkArguments, WorkerRun, WorkOptions

T = TypeVar("T")
CancelOutcome: TypeAlias = Literal["won", "stopped", "delivered", "already_cancelled", "expired", "erased", "not_found"]
"""The result of a cancel. Only "won" guarantees that the recipient never gets the job."""
SetOutcome: TypeAlias = Literal["created", "replaced", "replaced_after_attempt", "replaced_while_running"]
"""The result of setting a timer. After "replaced_after_attempt", the recipient may also have got the old job.
After "replaced_while_running", the old job goes on, and the new one follows its attempt."""
Mode: TypeAlias = Literal["at_least_once", "at_most_once"]
SET_TRIES_MAX = 8
"""A set gives up after this many tries. It needs more than two only if others change the job."""


class JobOptions(TypedDict, total=False):
    """The further arguments of a job. It needs either `after`, or `at` with a time zone."""

    after: timedelta | None
    at: datetime | None
    tags: dict[str, str] | None
    mode: Mode | None
    expire_after: timedelta | None
    lane: LaneArgument | None


class TimeMachine:
    """A client of a cluster. It is thread-safe. Each call raises a TimeMachineError if it fails for good.

    An operation on a job of a lane takes the full id, or the `id` and the `lane` with which the job was written."""

    def __init__(
        self,
        urls: str | Sequence[str],
        api_key: str | None = None,
        database: str = "default",
        *,
        retry_for: float = 30,
        try_timeout: float = 10,
        traceparent: Callable[[], str | None] = lambda: None,
        tracestate: Callable[[], str | None] = lambda: None,
        tls: ssl.SSLContext | None = None,
        gather: bool = True,
        proxy: str | None = None,
        trust_env: bool = False,
        token_provider: Callable[[], str] | None = None,
    ) -> None:
        """
        :param urls: The REST addresses of the nodes, or of a load balancer. A text may list several, with commas.
        :param api_key: The API key, or the content of a key file.
        :param database: The database of the application's jobs and routes.
        :param retry_for: For how many seconds a failing request is repeated.
        :param try_timeout: For how many seconds a node may be silent before the next one is tried.
        :param traceparent: Returns the current W3C trace, which the job's webhook continues.
        :param tracestate: Returns the W3C state of that trace.
        :param tls: The settings for https addresses.
        :param gather: Whether concurrent changes of jobs and schedules share requests.
        :param proxy: An HTTP proxy for all requests, such as http://user:password@proxy:3128.
        :param trust_env: Whether HTTP_PROXY, HTTPS_PROXY and NO_PROXY choose the proxy. Loopback addresses get none.
        :param token_provider: Returns an access token of the cluster's issuer. It is used only without `api_key`, on
            another thread. The client calls it again when half of the token's time is over, or when a node refuses
            the token. Its failure is a transient error.
        """
        api_key = api_key and api_key.lstrip("\ufeff")
        authorization = f"Bearer {api_key.split()[-1]}" if api_key and api_key.strip() else None
        addresses = [url.strip() for url in (urls.split(",") if isinstance(urls, str) else urls)]
        tokens = TokenCache(token_provider) if token_provider and not authorization else None
        retries = Retries(
            addresses, lambda: {"Authorization": authorization, "traceparent": traceparent(), "tracestate": tracestate()},
            retry_for, try_timeout, Connections(proxies_of(addresses, proxy, trust_env), tls), tokens)
        self.api = Api(retries.send)
        """All operations of the OpenAPI document, with the same retries and errors as the other methods."""
        self.database = database
        self._retries = retries
        self._authorization = authorization
        self._gathered = Api(partial(retries.send, may_gather=gather))
        self._sets = Api(partial(retries.send, may_gather=gather, is_set=True))
        self._lanes = LaneCheck(self.count)

    def schedule(
        self,
        collection: str,
        meta: Any,
        *,
        route: str,
        after: timedelta | None = None,
        at: datetime | None = None,
        id: str | None = None,
        tags: dict[str, str] | None = None,
        mode: Mode | None = None,
        expire_after: timedelta | None = None,
        lane: LaneArgument | None = None,
    ) -> JobChange:
        """Creates a job. Succeeds without a change if the same job is waiting. Fails with E003 if the id is taken."""
        job = _job_of(meta, route, id, {
            "after": after, "at": at, "tags": tags, "mode": mode, "expire_after": expire_after, "lane": lane})
        return self._gathered.create_job(self.database, collection, self._noted(collection, job))

    def schedule_many(self, collection: str, jobs: Iterable[JobSpec | Fields]) -> Sequence[BatchResult]:
        """Creates any number of jobs, a page at a time. Raises a BatchError with a result for each job if some have
        failed."""
        batch = Batch(jobs, lambda job: self._noted(collection, spec_of(job)))
        return batch.send(lambda page: self.api.create_jobs(self.database, collection, page)["results"])

    def replace(self, collection: str, meta: Any, *, route: str, id: str, **options: Unpack[JobOptions]) -> JobChange:
        """Creates a job, or replaces one that was not sent yet or is finished. Fails with E005 after an attempt."""
        return self._put(self._gathered, collection, _job_of(meta, route, id, options))

    def set(self, collection: str, meta: Any, *, route: str, id: str, **options: Unpack[JobOptions]) -> SetOutcome:
        """Sets a timer: creates the job, or replaces it in any state. A handler can set its own id again."""
        job, version, try_count = _job_of(meta, route, id, options), None, 0
        if "lane" not in job and isinstance(id, str) and KEY_IN_BRACES.match(id):
            job = self._with_stored_lane(collection, id, job)
        while True:
            try_count += 1
            try:
                change = self._put(self._sets, collection, job, if_match=version)
                if change.get("earlier_attempts"):
                    return "replaced_after_attempt"
                return "created" if change["created"] else "replaced"
            except TimeMachineError as error:
                if error.code == "E005" and error.details["state"] == "claimed":
                    self._put(self._gathered, collection, job, debounce=True)
                    return "replaced_while_running"
                if error.code not in ("E004", "E005") or try_count == SET_TRIES_MAX:
                    raise
                version = f'"{error.details["version"]}"' if error.code == "E005" else None

    def debounce(
        self, collection: str, meta: Any, *, route: str, id: str, wait_max: timedelta | None = None,
        **options: Unpack[JobOptions],
    ) -> JobChange:
        """Creates the job, or replaces it in any state. An attempt with this content or a newer one follows, but not
        during another attempt of the id. It is due at most `wait_max` after the first call that is still unsent."""
        job = _job_of(meta, route, id, options)
        return self._put(self._gathered, collection, job, debounce=True, wait_max_ms=_optional_ms_of(wait_max))

    def throttle(self, collection: str, meta: Any, *, route: str, id: str, **options: Unpack[JobOptions]) -> JobChange:
        """Works like debounce, but further calls do not postpone the job. So it runs once in each period `after`."""
        period = options.get("after")
        if period is None:
            raise ValueError("A throttled job needs after.")
        return self.debounce(collection, meta, route=route, id=id, wait_max=max(period, timedelta()), **options)

    def get(self, collection: str, id: str, *, lane: LaneArgument | None = None) -> Job | None:
        """Reads a job; None if none has this id."""
        return unless("E002", lambda: self._by_id(self.api.get_job, collection, id, lane))

    def list_jobs(self, collection: str, *, state: JobState | None = None, route: str | None = None) -> Iterator[Job]:
        """Lists jobs, in no particular order. Pages are read as the caller proceeds."""
        return items_of("jobs", self.api.list_jobs, self.database, collection, state=state, route=route)

    def cancel(self, collection: str, id: str, *, lane: LaneArgument | None = None) -> CancelOutcome:
        """Cancels a job, and returns whether that was in time."""
        try:
            return self._by_id(self._gathered.delete_job, collection, id, lane)["outcome"]
        except TimeMachineError as error:
            if error.code not in ("E002", "E006"):
                raise
            state = "not_found" if error.code == "E002" else error.details["state"]
            return cast(CancelOutcome, "already_cancelled" if state == "cancelled" else state)

    def move(
        self, collection: str, id: str, *, after: timedelta | None = None, at: datetime | None = None,
        lane: LaneArgument | None = None,
    ) -> JobChange:
        """Changes the trigger time of a job."""
        return self._by_id(partial(self._gathered.move_job, body=_time_of(after, at)), collection, id, lane)

    def run(self, collection: str, id: str, *, lane: LaneArgument | None = None) -> JobChange:
        """Makes a waiting job due now."""
        return self._by_id(self._gathered.run_job, collection, id, lane)

    def give_up(self, collection: str, id: str, *, lane: LaneArgument | None = None) -> JobChange:
        """Makes a retrying job dead, which frees its slot in a lane. It keeps its data for a redrive."""
        return self._by_id(self._gathered.give_up_job, collection, id, lane)

    def redrive(self, collection: str, id: str, *, lane: LaneArgument | None = None) -> JobChange:
        """Sends a dead or unknown job again."""
        return self._by_id(self._gathered.redrive_job, collection, id, lane)

    def replay(self, collection: str, id: str, *, lane: LaneArgument | None = None) -> JobChange:
        """Sends a succeeded job again, as a new version. Fails with E007 unless its route or database has kept it."""
        return self._by_id(self._gathered.replay_job, collection, id, lane)

    def cancel_all(self, tag: str, value: str, collection: str | None = None, timeout: float = math.inf) -> Operation:
        """Cancels the unfinished jobs that have a tag, by default in all collections, and waits until that is done.
        It raises an error if the operation ends earlier. A running attempt may still reach its recipient. Schedules
        continue to create jobs."""
        within = {} if collection is None else {"collection": collection}
        body = operation_of({"action": "cancel", "filter": {"tags": {tag: value}, **within}})
        started = self.api.start_operation(self.database, body, time_machine_direct="true")
        if started["state"] == "done":
            return cast("Operation", started)
        id = started["id"]
        try:
            ended = self.operations().wait(str(id), timeout)
        except TimeMachineError as error:
            if "operation" not in error.details:
                error.args = (f"The operation {id} has started, but its progress cannot be read. {error}",)
                error.may_have_taken_effect = True
            raise
        if warning := started.get("warning"):
            ended["warning"] = warning
        return ended

    def search(self, filter: JobSearch | None = None) -> Iterator[Job]:
        """Finds jobs. Unfinished jobs come first, ordered by due time. Finished jobs follow, newest first."""
        return items_of("jobs", self.api.search_jobs, self.database, **query_of(filter or {}))

    def count(self, filter: JobSearch | None = None) -> Count:
        """Counts the jobs that match a filter."""
        return self.api.count_jobs(self.database, **query_of(filter or {}))

    def count_due(self, filter: JobSearch, step: timedelta) -> Histogram:
        """Counts the unfinished jobs that are due in each step from "due_from" to "due_to"."""
        return self.api.count_due_jobs(self.database, **query_of(filter), step_ms=ms_of(step))

    def count_by_collection(self) -> Iterator[Group]:
        """Counts the jobs of each collection that has some."""
        return items_of("groups", self.api.list_collections, self.database)

    def count_by_route(self) -> Iterator[Group]:
        """Counts the jobs of each route that has some."""
        return items_of("groups", self.api.count_by_route, self.database)

    def list_lanes(self, limit: int | None = None) -> list[LaneSummary]:
        """Lists lanes, each with the job in front: by default 20, and at most 100. Blocked ones come first."""
        return self.api.list_lanes(self.database, limit=limit)["lanes"]

    def get_lane(self, collection: str, key: str) -> LaneSummary:
        """Reads a lane with its limits."""
        return self.api.get_lane(self.database, collection, key)

    def set_lane_limits(
        self, collection: str, key: str, *, concurrency: int | None = None, gap: timedelta | None = None
    ) -> LaneChange:
        """Sets the limits of a lane, even an empty one. They override its jobs' limits until they are removed."""
        limits = {"concurrency": concurrency, "gap_ms": _optional_ms_of(gap)}
        named: Any = {name: value for name, value in limits.items() if value is not None}
        return self.api.put_lane(self.database, collection, key, named)

    def remove_lane_limits(self, collection: str, key: str) -> LaneChange:
        """Removes the limits that set_lane_limits has set."""
        return self.api.delete_lane(self.database, collection, key)

    def get_forecast(
        self, *, window: timedelta | None = None, step: timedelta | None = None, route: str | None = None
    ) -> Forecast:
        """Counts the stored and coming jobs, by default of the next day, and estimates the delay on each route."""
        return self.api.get_forecast(
            self.database, window_ms=_optional_ms_of(window), step_ms=_optional_ms_of(step), route=route)

    def list_overdue_schedules(self) -> Iterator[Schedule]:
        """Lists the schedules of all collections that have missed the deadline of their alert."""
        return items_of("schedules", self.api.list_all_schedules, self.database, overdue=True)

    def get_event_cursor(self) -> str:
        """Returns the current position in the events. Take it before you load jobs, so that you miss no change."""
        return self.api.stream_events(self.database)["cursor"]

    def events(
        self, filter: EventFilter | None = None, cursor: str | None = None, stop: threading.Event | None = None
    ) -> Iterator[ChangeEvent]:
        """Follows the changes of jobs until the caller stops. Without a cursor, they begin at the first iteration."""
        query = query_of(filter or {})
        return follow(
            lambda position: self.api.stream_events(self.database, **query, cursor=position),
            cursor,
            stop or threading.Event())

    def get_activity(self) -> Activity:
        """Reads the successes and failures of each route in the last hour."""
        return self.api.get_activity(self.database)

    def get_history(self, range: Literal["hour", "day", "week"] = "day", route: str | None = None) -> History:
        """Reads the attempts of one route, or of all routes, for up to a week."""
        return self.api.get_history(self.database, range=range, route=route)

    def schedules(self, collection: str) -> Schedules:
        """Returns the operations on a collection's recurring schedules."""
        return Schedules(self.api, self._gathered, (self.database, collection))

    def operations(self) -> Operations:
        """Returns the bulk operations."""
        return Operations(self.api, self.database)

    def routes(self) -> Routes:
        """Returns the operations on routes."""
        return Routes(self.api, self.database)

    def put_route(self, id: str, route: RouteSpec) -> RouteChange:
        """Creates or replaces a route. Needs the scope admin."""
        return Routes(self.api, self.database).put(id, route)

    def work(
        self,
        route: str,
        handler: Handler | None = None,
        *,
        slots: int = 16,
        name: str | None = None,
        stop: threading.Event | None = None,
        stop_within: float = 20,
        embedded: bool = False,
        middleware: Sequence[Middleware] = (),
        lease_process: bool = True,
        on_notification: NotificationHandler | None = None,
        version: str | None = None,
        renewal: float = 30,
    ) -> None:
        """Runs the jobs of a pull route until the worker is stopped. Needs the scope work.
        A plain handler gets a thread for each job. The jobs of an async handler share one event loop.
        While the cluster is unavailable or the route does not exist, it keeps trying, and logs warnings.

        :param slots: How many jobs run at once: 1 to 10,000.
        :param name: The name under which operators see the worker. Default: the machine's name and the process id.
        :param stop: Stops the worker. Without it, a worker on the main thread handles SIGTERM and SIGINT, which
            then stop all workers of the process.
        :param stop_within: For how many seconds a stopping worker lets its jobs run before it cancels them.
        :param embedded: Whether the worker is part of an application. It then logs the errors below, turns unhealthy,
            and tries again.
        :param middleware: Each takes a job, and returns a context manager around its handler. The first is outermost.
        :param lease_process: Whether a child process extends the leases while a handler holds the GIL.
        :param on_notification: Gets the notifications about dead jobs and the alerts of schedules, instead of the
            handler. If it is given alone, the worker declines other jobs.
        :param version: The version of your application, for the list of workers: 1 to 128 printable ASCII characters.
        :param renewal: The length to which the leases of running jobs are extended: 1 to 3,600 seconds. The jobs of a
            killed worker return after this time, and running jobs survive an outage of two thirds of it.
        :raises TimeMachineError: A node has refused a pull for good, for example because of the key.
        :raises RuntimeError: 100 handlers do not end, although they were told to stop.
        """
        options = WorkOptions(
            slots, name, stop, stop_within, embedded, middleware, lease_process, on_notification, version, renewal)
        self._worker_of(route, handler, options).run()

    async def work_async(self, route: str, handler: Handler | None = None, **options: Unpack[WorkArguments]) -> None:
        """Works like `work`, but runs an async handler on the caller's event loop. If its task is cancelled, it stops
        as after SIGTERM. With `embedded`, it leaves the signals to the application."""
        await self._worker_of(route, handler, WorkOptions(**options)).run_async()

    def _put(self, api: Api, collection: str, job: JobSpec, **options: Any) -> JobChange:
        return api.put_job(self.database, collection, cast(str, job["id"]), self._noted(collection, job), **options)

    def _with_stored_lane(self, collection: str, id: str, job: JobSpec) -> JobSpec:
        """A handler knows its job by the full id, and a PUT without the lane would take the job out of it."""
        # A key that may only write can still set the timer. The node warns if the job leaves a lane.
        stored = unless("E025", lambda: self.get(collection, id))
        lane = stored.get("lane") if stored else None
        return {**job, "lane": {"key": lane["key"]}} if lane else job

    def _noted(self, collection: str, job: JobSpec) -> JobSpec:
        if "lane" in job:
            self._lanes.add(collection)
        return job

    def _by_id(self, call: Callable[[str, str, str], T], collection: str, id: str, lane: LaneArgument | None) -> T:
        full_id = full_id_of(id, lane)
        return self._lanes.guard(collection, full_id, lambda: call(self.database, collection, full_id))

    def _worker_of(self, route: str, handler: Handler | None, options: WorkOptions) -> WorkerRun:
        name = options.name or f"{socket.gethostname()}-{os.getpid()}"
        source = Source(
            self.database, route, name, self._authorization, self._retries.try_timeout, options.version,
            round(options.renewal * 1000))
        return WorkerRun(RouteCalls(source, self._retries.connections, self._retries.tokens), handler, options)


def _job_of(meta: Any, route: str, id: str | None, options: JobOptions) -> JobSpec:
    if unknown := options.keys() - JobOptions.__annotations__.keys():
        raise TypeError(f"A job has no argument {min(unknown)}.")
    return spec_of({
        "id": id, "route": route, "meta": meta, "tags": options.get("tags"), "mode": options.get("mode"),
        "expire_after_ms": options.get("expire_after"), "lane": options.get("lane"),
        **_time_of(options.get("after"), options.get("at"))})


def _optional_ms_of(duration: timedelta | None) -> int | None:
    return None if duration is None else ms_of(duration)


def _time_of(after: timedelta | None, at: datetime | None) -> JobMove:
    if after is not None and at is None:
        return {"delay_ms": max(0, ms_of(after))}
    if after is None and at is not None and at.utcoffset() is not None:
        return {"trigger_time": ms_of(at)}
    raise ValueError("Give either after, or at with a time zone.")
