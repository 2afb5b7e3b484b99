import random
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, TypeVar

from ..api import Api, Extend, LeaseResult, Progress, Pull, PulledJobs, Settle, Settlement, Watch
from ..connections import Connections
from ..errors import TimeMachineError
from ..retries import Retries
from ..tokens import TokenCache

T = TypeVar("T")

PULL_WAIT = 2
"""A stopping worker awaits its pull, because the response may have jobs. So a pull is short."""
WATCH_WAIT_MS = 1000
HASTY_TIMEOUT = 2.5
"""A node responds to an extend within 2 s. The next node then still has time before a first lease ends."""
LEASES_MAX = 400
"""The most leases of one request. With the longest ids and progress, they stay within the limit of a body."""
REFUSALS = ("E001", "E024", "E025")
JOB_FIELDS = {"lease": str, "collection": str, "id": str, "webhook_id": str, "attempt": int, "lease_ms": int,
              "timeout_ms": int}
EXTEND_STATUSES = ("held", "cancelled", "timed_out", "lost", "unavailable")
SETTLE_STATUSES = ("settled", "lost", "unavailable")


@dataclass(frozen=True)
class Source:
    """Where a worker gets its jobs, and as whom."""

    database: str
    route: str
    worker: str
    authorization: str | None
    settle_timeout: float
    version: str | None = None
    renewal_ms: int = 30_000


def is_refusal(error: TimeMachineError) -> bool:
    """Whether a node itself has refused a request for good. Any other error may pass."""
    return error.code in REFUSALS


def is_rejection(error: TimeMachineError) -> bool:
    """Whether a proxy has responded instead of a node, and has not reported an outage."""
    return not error.is_transient and not re.fullmatch(r"E\d{3}", error.code or "")


class RouteCalls:
    """The requests of a worker. They carry no trace, and stay with one node until that fails. It is thread-safe."""

    def __init__(self, source: Source, connections: Connections, tokens: TokenCache | None = None) -> None:
        self.source = source
        self.connections = connections
        self.tokens = tokens
        self._urls = list(connections.addresses)
        self._names = (source.database, source.route)
        self._version = source.version
        self._node = random.randrange(len(self._urls))
        self.on_failure: Callable[[str], None] = lambda _: None
        """Gets the name of each request that has failed."""

    def pull(self, count: int, offers_receipts: bool) -> PulledJobs:
        """Tries one node. After a failure, the next request goes to another one."""
        body: Pull = {"max": count, "wait_ms": PULL_WAIT * 1000, "worker": self.source.worker}
        offer = "true" if offers_receipts else None

        def call(api: Api) -> PulledJobs:
            return _jobs_of(api.pull_jobs(
                *self._names, body, time_machine_receipts=offer, time_machine_worker_version=self._version))

        return self._on_node(self._node, "pull", call)

    def send_receipt(self, leases: list[str], try_index: int, timeout: float) -> list[LeaseResult]:
        """Try 0 goes to the node of the pulls, and each repeat to the next one."""
        body: Extend = {"leases": leases, "worker": self.source.worker}
        api = self._api_of(self._node + try_index, timeout)
        try:
            response = api.extend_leases(
                *self._names, body, time_machine_receipts="true", time_machine_worker_version=self._version)
            return _results_of(response, len(leases), EXTEND_STATUSES)
        except TimeMachineError:
            self.on_failure("extend")
            raise

    def extend(self, leases: list[str], progress: Sequence[Progress] = ()) -> list[LeaseResult]:
        body: Extend = {"leases": leases, "lease_ms": self.source.renewal_ms, "worker": self.source.worker}
        if progress:
            body["progress"] = list(progress)

        def call(api: Api) -> list[LeaseResult]:
            response = api.extend_leases(*self._names, body, time_machine_worker_version=self._version)
            return _results_of(response, len(leases), EXTEND_STATUSES)

        return self._on_any_node("extend", call)

    def settle(self, reports: list[Settlement]) -> list[LeaseResult]:
        body: Settle = {"jobs": reports, "worker": self.source.worker}

        def call(api: Api) -> list[LeaseResult]:
            return _results_of(api.settle_jobs(*self._names, body), len(reports), SETTLE_STATUSES)

        return self._on_any_node("settle", call)

    def report_busy(self) -> bool:
        """Says that the worker has no free slot. Returns whether due jobs wait."""
        body: Watch = {"routes": [self.source.route], "wait_ms": WATCH_WAIT_MS, "worker": self.source.worker}
        headers = {"Time-Machine-Worker-Busy": "true", "Time-Machine-Worker-Version": self._version}
        return bool(self._api_of(self._node, HASTY_TIMEOUT, headers).watch_routes(self.source.database, body)["ready"])

    def _on_any_node(self, request: str, call: Callable[[Api], T]) -> T:
        first = self._node
        last = first + len(self._urls) - 1
        for node in range(first, last):
            try:
                return self._on_node(node, request, call)
            except TimeMachineError as error:
                if not _concerns_one_node(error):
                    raise
        return self._on_node(last, request, call)

    def _on_node(self, node: int, request: str, call: Callable[[Api], T]) -> T:
        try:
            return call(self._api_of(node, self.source.settle_timeout if request == "settle" else HASTY_TIMEOUT))
        except TimeMachineError as error:
            self.on_failure(request)
            if _concerns_one_node(error):
                self._node = (node + 1) % len(self._urls)
            raise

    def _api_of(self, node: int, timeout: float, further_headers: dict[str, str | None] | None = None) -> Api:
        url = self._urls[node % len(self._urls)]
        headers = {"Authorization": self.source.authorization, **(further_headers or {})}
        return Api(Retries([url], lambda: headers, 0, timeout, self.connections, self.tokens).send)


def _concerns_one_node(error: TimeMachineError) -> bool:
    is_overload = error.code is not None and error.status == 429
    return not is_overload and not is_refusal(error)


def _jobs_of(response: PulledJobs) -> PulledJobs:
    def is_job(job: Any) -> bool:
        return isinstance(job, dict) and all(isinstance(job.get(name), kind) for name, kind in JOB_FIELDS.items())

    jobs = response.get("jobs")
    if not isinstance(jobs, list) or not all(is_job(job) for job in jobs):
        raise TimeMachineError("The response to a pull is not that of a node. Check the address and any proxy.")
    return response


def _results_of(response: Any, count: int, statuses: Sequence[str]) -> list[LeaseResult]:
    def is_result(result: Any) -> bool:
        has_status = isinstance(result, dict) and result.get("status") in statuses
        return has_status and isinstance(result.get("lease_ms"), int | None)

    results = response.get("results")
    if not isinstance(results, list) or len(results) != count or not all(is_result(result) for result in results):
        raise TimeMachineError("The response lacks the results of a node. Check the address and any proxy.")
    return results
