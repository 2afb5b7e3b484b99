import threading
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from typing import Any, TypeVar

T = TypeVar("T")

THREADS_MAX = 256
"""Further calls wait for a thread."""


class DaemonExecutor(ThreadPoolExecutor):
    """Runs the calls of `asyncio.to_thread`. With the usual executor, a few calls that hang would take all threads,
    and one would keep the process from ending. An event loop accepts only executors of the base class."""

    def __init__(self) -> None:
        super().__init__()
        self._calls: deque[tuple[Future[Any], Callable[[], Any]]] = deque()
        self._running_count = 0
        self._calls_lock = threading.Lock()

    def submit(self, fn: Callable[..., T], /, *args: Any, **kwargs: Any) -> Future[T]:
        result: Future[T] = Future()
        with self._calls_lock:
            if self._running_count < THREADS_MAX:
                threading.Thread(target=self._run_all, daemon=True).start()
                self._running_count += 1
            self._calls.append((result, partial(fn, *args, **kwargs)))
        return result

    def _run_all(self) -> None:
        while True:
            with self._calls_lock:
                if not self._calls:
                    self._running_count -= 1
                    return
                result, call = self._calls.popleft()
            if result.set_running_or_notify_cancel():
                _run_into(result, call)


def _run_into(result: Future[T], call: Callable[[], T]) -> None:
    try:
        result.set_result(call())
    except BaseException as error:  # The task that awaits the call raises it again.
        result.set_exception(error)
