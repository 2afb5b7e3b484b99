import asyncio
import threading
from collections import deque
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from contextvars import ContextVar
from functools import partial
from typing import Any, TypeVar

T = TypeVar("T")

THREADS_MAX = 256
"""Further calls wait for a thread."""

_open_calls: ContextVar[set[Future[Any]] | None] = ContextVar("time_machine_client.calls", default=None)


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
        if (calls := _open_calls.get()) is not None:
            calls.add(result)
            result.add_done_callback(calls.discard)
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


async def with_its_calls(work: Awaitable[None]) -> None:
    """Awaits work, and then the calls that it has left in a DaemonExecutor, because a cancel does not end a thread."""
    calls: set[Future[Any]] = set()
    _open_calls.set(calls)
    try:
        await work
    finally:
        if left := calls.copy():
            ended = asyncio.gather(*map(asyncio.wrap_future, left), return_exceptions=True)
            while not ended.done():
                with suppress(asyncio.CancelledError):  # The worker abandons an attempt that does not end.
                    await asyncio.wait([ended])


def _run_into(result: Future[T], call: Callable[[], T]) -> None:
    try:
        result.set_result(call())
    except BaseException as error:  # The task that awaits the call raises it again.
        result.set_exception(error)
