import asyncio
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import Any, TypeVar

from .executor import DaemonExecutor

T = TypeVar("T")


class EventLoop:
    """The loop of a worker's async handlers: the caller's, or one on a thread that starts with the first of them."""

    def __init__(self) -> None:
        self._loop: asyncio.AbstractEventLoop | None = None
        self._lock = threading.Lock()
        self._is_own = False
        self._is_closing = False
        self._has_responded = threading.Event()
        self._is_asked = False

    def use(self, loop: asyncio.AbstractEventLoop) -> None:
        self._loop = loop

    def submit(self, coroutine: Coroutine[Any, Any, T]) -> Future[T]:
        """Runs a coroutine in a copy of the caller's context. Raises a RuntimeError if the loop is closed."""
        try:
            return asyncio.run_coroutine_threadsafe(coroutine, self._started())
        except RuntimeError:
            coroutine.close()
            raise

    def cancel(self, task: asyncio.Task[Any], cancel: Callable[[], None]) -> None:
        """Calls a function that cancels the task, on the task's loop."""
        try:
            task.get_loop().call_soon_threadsafe(cancel)
        except RuntimeError:
            return  # The loop is closed, so the task no longer runs.

    def responds_within(self, seconds: float) -> bool:
        """Whether no handler blocks the loop. Only one thread may ask."""
        if self._loop is None:
            return True
        if not self._is_asked:
            self._has_responded.clear()
            self._loop.call_soon_threadsafe(self._has_responded.set)
        self._is_asked = not self._has_responded.wait(seconds)
        return not self._is_asked

    def close(self) -> None:
        if self._loop and self._is_own:
            self._loop.call_soon_threadsafe(self._stop, self._loop)

    def _started(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            if self._loop is None:
                runner = asyncio.Runner(loop_factory=asyncio.new_event_loop)
                loop = runner.get_loop()
                loop.set_default_executor(DaemonExecutor())
                threading.Thread(target=self._run, args=[runner], daemon=True).start()
                self._loop = loop
                self._is_own = True
            return self._loop

    def _run(self, runner: asyncio.Runner) -> None:
        with runner:
            while not self._is_closing:
                try:
                    runner.get_loop().run_forever()
                except (SystemExit, KeyboardInterrupt):
                    continue  # A handler's inner task has raised it. That task has it too, so only its job fails.

    def _stop(self, loop: asyncio.AbstractEventLoop) -> None:
        self._is_closing = True
        loop.stop()
