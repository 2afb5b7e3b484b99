import asyncio
import inspect
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AbstractAsyncContextManager, AbstractContextManager, AsyncExitStack, ExitStack
from functools import partial

from .dispatch import Dispatch
from .event_loop import EventLoop
from .executor import with_its_calls
from .jobs import HeldJob
from .options import Middleware


class WrappedHandler:
    """Calls the application's handler inside its middleware."""

    def __init__(
        self, handler: Dispatch, middleware: Sequence[Middleware], loop: EventLoop, is_stopping: Callable[[], bool]
    ) -> None:
        self._is_stopping = is_stopping
        self._handler = handler
        self._middleware = tuple(middleware)
        self._loop = loop
        self.is_async = handler.is_async

    def call(self, held: HeldJob) -> None:
        job = held.job.copy()  # The handler may change its job.
        has_finished = False
        with ExitStack() as stack:
            for middleware in self._middleware:
                manager = middleware(job)
                if not isinstance(manager, AbstractContextManager):
                    raise TypeError("The middleware of a plain handler must return a plain context manager.")
                stack.enter_context(manager)
            result = self._handler(job, held.cancelled)
            if inspect.isawaitable(result):
                self._wait_for(held, result)
            else:
                _require_finished(held, result)
            has_finished = True
        if not has_finished:
            held.cancelled.check(None)  # A middleware has dropped the handler's error.

    async def call_async(self, held: HeldJob) -> None:
        await with_its_calls(self._call_async(held))

    async def _call_async(self, held: HeldJob) -> None:
        job = held.job.copy()
        has_finished = False
        self._cancel_task_with(held)
        async with AsyncExitStack() as stack:
            for middleware in self._middleware:
                manager = middleware(job)
                if isinstance(manager, AbstractAsyncContextManager):
                    await stack.enter_async_context(manager)
                else:
                    stack.enter_context(manager)
            await self._finish(held, self._handler(job, held.cancelled))
            has_finished = True
        if not has_finished:
            held.cancelled.check(None)

    def _wait_for(self, held: HeldJob, result: Awaitable[object]) -> None:
        """A lambda or a decorator may hide that a handler is async."""
        async def error_of() -> BaseException | None:
            self._cancel_task_with(held)
            try:
                await with_its_calls(self._finish(held, result))
            except BaseException as error:  # The job's thread raises it again.
                return error
            return None

        if (error := self._loop.submit(error_of()).result()) is not None:
            raise error

    def _cancel_task_with(self, held: HeldJob) -> None:
        task = asyncio.current_task()
        assert task is not None

        def cancel() -> None:
            held.cancelled.is_noticed = True
            task.cancel()

        held.interrupt = partial(self._loop.cancel, task, cancel)
        if held.reason:
            cancel()

    async def _finish(self, held: HeldJob, result: object) -> None:
        while inspect.isawaitable(result):
            result = await result
        # A closing event loop cancels the task before the worker does.
        if self._is_stopping() and (task := asyncio.current_task()) and task.cancelling():
            held.cancelled.is_noticed = True
        _require_finished(held, result)


def _require_finished(held: HeldJob, result: object) -> None:
    """A generator has not done its work yet, so its job must not count as done."""
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("The handler must not be a generator.")
    held.cancelled.check(result)
