import inspect
import logging
import queue
import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import TypeAlias

from .api import Api, Extend, LeaseResult, Pull, PulledJob, PulledJobs, Settlement
from .errors import GiveUp, RetryLater, TimeMachineError
from .leases import LEASES_MAX, TICK, HeldJob, LeaseKeeper
from .receipts import Receipts, Verdict

Handler: TypeAlias = Callable[[PulledJob, threading.Event], object]
"""Does one job. If it raises an exception, the attempt fails with its text: see also GiveUp and RetryLater.
The event is set when the job is cancelled or times out, when its lease may have lapsed, and when the worker cannot wait
any longer to stop. A handler that then leaves its work undone must raise an exception."""

PULL_WAIT = 2
"""A stopping worker awaits its pull, because the response may have jobs. So a pull is short."""
PROMPT_PULL_MAX = PULL_WAIT + 0.5
"""The leases of a slower pull may have lapsed, so they are extended before their jobs begin."""
LAST_WAIT = 5
"""For how many seconds cancelled handlers may continue, and their reports may be on their way."""
SETTLERS = 4
"""A vnode without a leader delays its request for seconds. The others continue."""
LEASE_MS = 30_000
SLOTS_MAX = 10_000
NOT_PLAIN = "The handler must be a plain function. It may call asyncio.run."

log = logging.getLogger("time_machine_client")


@dataclass
class WorkerRun:
    """One run of a worker. Its threads are daemons, so a handler that hangs does not keep the process alive."""

    api: Api
    hasty_api: Api
    """It gives each node one short try, so that a lease outlasts a node that hangs."""
    api_of_try: Callable[[int, float], Api]
    """Takes the index of a try and its timeout. Try 0 goes to the node of the pulls, and each repeat to the next."""
    database: str
    route: str
    handler: Handler
    slots: int
    name: str
    stop_within: float
    _reports: queue.SimpleQueue[tuple[HeldJob, Settlement] | None] = field(default_factory=queue.SimpleQueue)
    _stop: threading.Event = field(default_factory=threading.Event)
    _is_ending: bool = False
    _ended: threading.Event = field(default_factory=threading.Event)

    def __post_init__(self) -> None:
        if not 1 <= self.slots <= SLOTS_MAX:
            raise ValueError("slots must be from 1 to 10,000.")
        if inspect.iscoroutinefunction(self.handler):
            raise TypeError(NOT_PLAIN)
        self._keeper = LeaseKeeper(self._extend, self._warn)
        self._receipts = Receipts(self._send_receipt, self._decide, self._is_stopping, self._warn)

    def run(self, stop: threading.Event | None) -> None:
        with _stop_of(stop) as stopping:
            self._stop = stopping
            threading.Thread(target=self._keeper.run, args=[self._ended], daemon=True).start()
            for _ in range(SETTLERS):
                threading.Thread(target=self._settle_all, daemon=True).start()
            try:
                self._pull_all(stopping)
            finally:
                self._is_ending = True
                self._end_jobs()

    def _is_stopping(self) -> bool:
        return self._is_ending or self._stop.is_set()

    def _warn(self, text: str) -> None:
        log.warning("Worker of the route %s: %s", self.route, text)

    def _extend(self, leases: list[str]) -> list[LeaseResult]:
        body: Extend = {"leases": leases, "lease_ms": LEASE_MS, "worker": self.name}
        return self.hasty_api.extend_leases(self.database, self.route, body)["results"]

    def _send_receipt(self, leases: list[str], try_index: int, timeout: float) -> list[LeaseResult]:
        body: Extend = {"leases": leases, "worker": self.name}
        api = self.api_of_try(try_index, timeout)
        return api.extend_leases(self.database, self.route, body, time_machine_receipts="true")["results"]

    def _pull_all(self, stop: threading.Event) -> None:
        while not stop.is_set():
            with self._keeper.changed:
                if not self._keeper.changed.wait_for(lambda: len(self._keeper) < self.slots, TICK):
                    continue
            self._pull_once(stop)

    def _pull_once(self, stop: threading.Event) -> None:
        sent_at = time.monotonic()
        pulled = self._try_pull(stop)
        pulled_at = time.monotonic()
        jobs = [self._keeper.hold(job) for job in pulled["jobs"]]
        if jobs and (pulled.get("awaits_receipts") or pulled_at - sent_at > PROMPT_PULL_MAX):
            threading.Thread(target=self._receipts.confirm, args=[jobs], daemon=True).start()
            return
        for held in jobs:
            held.keep(pulled_at, held.job["lease_ms"])
            self._decide(held, "begin")

    def _decide(self, held: HeldJob, verdict: Verdict) -> None:
        if verdict == "drop":
            self._keeper.drop(held)
        elif verdict == "release" or self._is_stopping():
            self._reports.put((held, {"lease": held.job["lease"], "outcome": "release"}))
        else:
            threading.Thread(target=self._run_job, args=[held], daemon=True).start()

    def _try_pull(self, stop: threading.Event) -> PulledJobs:
        free = min(self.slots - len(self._keeper), 1000)
        body: Pull = {"max": free, "wait_ms": PULL_WAIT * 1000, "worker": self.name}
        offer = "true" if self._receipts.is_offered else None
        try:
            return self.hasty_api.pull_jobs(self.database, self.route, body, time_machine_receipts=offer)
        except TimeMachineError as error:
            if not error.is_transient and error.code != "E010":
                raise
            self._warn(f"No jobs can be pulled. The worker tries again. {error}")
            stop.wait(PULL_WAIT)
            return {"jobs": []}

    def _run_job(self, held: HeldJob) -> None:
        report: Settlement = {"lease": held.job["lease"], "outcome": "done"}
        try:
            _require_finished(self.handler(held.job, held.cancelled))
        except BaseException as error:  # Whatever a handler raises, even SystemExit, fails only its own job.
            why = f" (the job had to stop, because {held.reason})" if held.reason else ""
            report["outcome"] = "dead" if isinstance(error, GiveUp) else "retry"
            report["error"] = f"{type(error).__name__}: {error}{why}"[:1024].encode(errors="replace").decode()
            if isinstance(error, RetryLater):
                report["delay_ms"] = error.delay_ms
            log.warning("The job %s/%s has failed.", held.job["collection"], held.job["id"], exc_info=error)
        self._reports.put((held, report))

    def _settle_all(self) -> None:
        """A job keeps its slot and its lease until the cluster has its report."""
        while not self._ended.is_set() and (reports := self._take_reports()):
            statuses = self._try_settle([report for _, report in reports])
            if "unavailable" in statuses:
                time.sleep(0.25)
            for (held, report), status in zip(reports, statuses, strict=True):
                if status == "unavailable":
                    self._reports.put((held, report))
                    continue
                if (status, report["outcome"]) == ("lost", "done"):
                    job = f"{held.job['collection']}/{held.job['id']}"
                    self._warn(f"The job {job} is done, but its lease was lost. It may run again.")
                self._keeper.drop(held)

    def _take_reports(self) -> list[tuple[HeldJob, Settlement]]:
        """Waits for a report, and returns it with those that wait too. Returns none when the worker has ended."""
        reports: list[tuple[HeldJob, Settlement]] = []
        while len(reports) < LEASES_MAX:
            try:
                report = self._reports.get(block=not reports)
            except queue.Empty:
                break
            if report is None:
                return []
            reports.append(report)
        return reports

    def _try_settle(self, reports: list[Settlement]) -> list[str]:
        try:
            results = self.api.settle_jobs(self.database, self.route, {"jobs": reports})["results"]
        except TimeMachineError as error:
            then = "The worker tries again." if error.is_transient else "Their leases will lapse."
            self._warn(f"{len(reports)} jobs could not be settled. {then} {error}")
            return ["unavailable" if error.is_transient else "refused"] * len(reports)
        return [result["status"] for result in results]

    def _end_jobs(self) -> None:
        with self._keeper.changed:
            self._keeper.changed.wait_for(lambda: len(self._keeper) == 0, self.stop_within)
            self._keeper.cancel_all("the worker stops")
            if not self._keeper.changed.wait_for(lambda: len(self._keeper) == 0, LAST_WAIT):
                self._warn(f"The worker stops with {len(self._keeper)} unsettled jobs. Their leases will lapse.")
        self._ended.set()
        for _ in range(SETTLERS):
            self._reports.put(None)


def _require_finished(result: object) -> None:
    """A coroutine or a generator has not done its work yet, so its job must not count as done."""
    if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError(NOT_PLAIN)


@contextmanager
def _stop_of(given: threading.Event | None) -> Iterator[threading.Event]:
    """Without an event of the caller, SIGTERM and SIGINT stop the worker. Only the main thread can have them."""
    stop = given or threading.Event()
    is_main = threading.current_thread() is threading.main_thread()
    names = [signal.SIGTERM, signal.SIGINT] if is_main and not given else []
    # The handler may interrupt a wait that holds the event's lock, so another thread sets the event.
    before = [(name, signal.signal(name, lambda *_: threading.Thread(target=stop.set).start())) for name in names]
    try:
        yield stop
    finally:
        for name, handler in before:
            signal.signal(name, handler)
