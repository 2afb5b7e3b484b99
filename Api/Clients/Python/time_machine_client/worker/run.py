import asyncio
import signal
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future

from ..errors import TimeMachineError
from .attempts import ABANDON_AFTER, Attempts
from .busy import Busy
from .calls import RouteCalls
from .dispatch import Dispatch
from .event_loop import EventLoop
from .handlers import WrappedHandler
from .jobs import WORKER_STOPS, HeldJob
from .lease_process import LeaseProcess
from .leases import TICK, LeaseKeeper
from .logs import Trouble, WorkerLog, log
from .options import Handler, WorkOptions
from .outcomes import Outcome
from .process import Member, workers
from .pulls import PAUSE_MAX, Pulls
from .reports import SENDERS, Reports
from .telemetry import Telemetry

LAST_REPORTS_WAIT = 3
"""For how many seconds the last reports of a stopping worker may be on their way."""
BLOCKED_MIN = 2
"""A tick that is late by so many seconds is logged."""
SIGNAL_CHECK_AFTER = 5
"""By then, the main thread has usually started its own worker."""


class WorkerRun:
    """One run of a worker. Its threads are daemons, so a handler that hangs does not keep the process alive."""

    def __init__(self, calls: RouteCalls, handler: Handler | None, options: WorkOptions) -> None:
        self._options = options
        self._log = WorkerLog(calls.source.route)
        self._loop = EventLoop()
        self._lease_process = LeaseProcess(calls, self._log)
        self._keeper = LeaseKeeper(calls, self._lease_process, self._log)
        self._reports = Reports(calls, self._keeper.drop, self._log)
        telemetry = Telemetry(calls.source)
        calls.on_failure = telemetry.count_failure
        dispatch = Dispatch(handler, options.on_notification, self._log)
        self._attempts = Attempts(
            WrappedHandler(dispatch, options.middleware, self._loop, self._is_stopping), self._loop, self._report,
            self._lease_process.begin, self._is_stopping, telemetry, self._log)
        self._pulls = Pulls(calls, self._keeper, self._attempts, options, self._is_stopping, self._log)
        self._is_standalone = options.stop is None and not options.embedded
        self._blocks = Trouble(self._log.warn)
        self._is_cancelled: Callable[[], bool] = lambda: False
        self._error: BaseException | None = None
        self._is_ending = False
        self._ended = threading.Event()
        self._busy = Busy(calls, self._pulls, self._is_stopping, self._ended, self._log)

    def run(self) -> None:
        with workers.handling_signals(self._options.stop is None) as handles_signals:
            self._run(handles_signals)

    async def run_async(self) -> None:
        self._loop.use(asyncio.get_running_loop())
        if task := asyncio.current_task():
            # A closing loop cancels all tasks at once, and those of the handlers may end first.
            earlier_count = task.cancelling()
            self._is_cancelled = lambda: task.cancelling() > earlier_count
        result: Future[None] = Future()
        with workers.handling_signals(self._is_standalone) as handles_signals:
            # A thread of the loop's executor would be missing for the handlers' calls.
            threading.Thread(target=self._run_into, args=[result, handles_signals], daemon=True).start()
            ended = asyncio.wrap_future(result)
            try:
                await asyncio.shield(ended)
            except asyncio.CancelledError:
                self._is_ending = True
                await asyncio.shield(ended)
                raise

    def _run_into(self, result: Future[None], handles_signals: bool) -> None:
        try:
            self._run(handles_signals)
            result.set_result(None)
        except BaseException as error:  # The caller's task raises it again.
            result.set_exception(error)

    def _run(self, handles_signals: bool) -> None:
        with workers.joined(Member(self._problems, self._pulls.is_idle, self._fail if self._is_standalone else None)):
            try:
                self._work()
            finally:
                self._ended.set()
                self._reports.close()
                self._keeper.forget(self._keeper.jobs())
                self._lease_process.close()
                self._loop.close()
        if handles_signals and (workers.is_signalled or (self._error and self._is_standalone)):
            workers.await_others(self._error)
        if self._error:
            raise self._error

    def _work(self) -> None:
        if self._options.lease_process:
            self._lease_process.start()
        self._start(self._tick_all)
        self._start(self._busy.run)
        for _ in range(SENDERS):
            self._start(self._reports.send_all)
        puller = self._start(self._pulls.run)
        try:
            if not self._wait_until(self._is_stopping, SIGNAL_CHECK_AFTER):
                self._check_signals()
            while not self._is_stopping():
                time.sleep(TICK)
        finally:
            self._is_ending = True
            self._end_jobs(puller)

    def _report(self, held: HeldJob, outcome: Outcome) -> None:
        self._reports.add(held, outcome)
        self._keeper.note_reported(held)

    def _is_stopping(self) -> bool:
        is_set = self._options.stop is not None and self._options.stop.is_set()
        if is_set or self._is_cancelled() or workers.is_signalled:
            self._is_ending = True
        return self._is_ending

    def _fail(self, error: BaseException) -> None:
        self._error = self._error or error
        self._is_ending = True

    def _start(self, loop: Callable[[], None]) -> threading.Thread:
        thread = threading.Thread(target=self._supervise, args=[loop], daemon=True)
        thread.start()
        return thread

    def _supervise(self, loop: Callable[[], None]) -> None:
        """An error of a loop ends a standalone worker. The loop runs again, because a stop needs it too."""
        while not self._ended.is_set():
            try:
                loop()
                return
            except Exception as error:
                then = "tries again" if self._options.embedded else "stops"
                log.error("Worker of the route %s: It %s after an error. %s", self._log.route, then, error,
                          exc_info=not isinstance(error, TimeMachineError))
                if self._is_standalone:
                    workers.fail_all(error)
                elif not self._options.embedded:
                    self._fail(error)
                self._wait_until(self._is_stopping, PAUSE_MAX)
                time.sleep(TICK)

    def _tick_all(self) -> None:
        ticked_at = time.monotonic()
        while not self._ended.wait(TICK):
            now = time.monotonic()
            if now - ticked_at >= BLOCKED_MIN and len(self._keeper) > 0:
                self._blocks.note(
                    f"The interpreter was blocked for {now - ticked_at:.0f} s. If a handler holds the GIL, run its "
                    "call in another process. If leases lapse, raise the route's lease_ms.")
            ticked_at = now
            self._keeper.tick()
            self._attempts.tick()

    def _check_signals(self) -> None:
        if self._is_standalone and signal.getsignal(signal.SIGTERM) == signal.SIG_DFL:
            self._log.warn("SIGTERM would cut off running jobs, because only the main thread can handle signals. "
                           "Run one worker there, or pass an event as stop, and set it in your signal handler.")

    def _end_jobs(self, puller: threading.Thread) -> None:
        def is_idle() -> bool:
            return not puller.is_alive() and len(self._keeper) == 0 and self._reports.is_idle

        # A kill may follow before the time to finish is over, and would count as another crash of a suspect job.
        for held in self._keeper.jobs():
            if held.is_suspect:
                held.cancel(WORKER_STOPS)
        if self._wait_until(is_idle, self._options.stop_within):
            return
        self._keeper.cancel_all(WORKER_STOPS)
        if not self._wait_until(is_idle, ABANDON_AFTER + LAST_REPORTS_WAIT) and len(self._keeper) > 0:
            self._log.warn(f"The worker stops with {len(self._keeper)} unsettled jobs. Their leases will lapse.")

    def _problems(self) -> list[str]:
        count = self._attempts.abandoned_count
        problems = [self._pulls.problem, self._reports.problem, f"{count} handlers are abandoned." if count else None]
        return [f"Worker of the route {self._log.route}: {problem}" for problem in problems if problem]

    @staticmethod
    def _wait_until(condition: Callable[[], bool], seconds: float) -> bool:
        end_at = time.monotonic() + seconds
        while not condition():
            if time.monotonic() >= end_at:
                return False
            time.sleep(TICK / 2)
        return True
