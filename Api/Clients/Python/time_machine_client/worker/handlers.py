import asyncio
import inspect
from collections.abc import Awaitable, Sequence
from contextlib import AbstractAsyncContextManager, AbstractContextManager, AsyncExitStack, ExitStack
from functools import partial

from .dispatch import Dispatch
from .event_loop import EventLoop
from .executor import with_its_calls
from .jobs import HeldJob
from .options import Middleware


class WrappedHandler:
    """Calls the application's handler inside its middleware."""

    def __init__(self, handler: Dispatch, middleware: Sequence[Middleware], loop: EventLoop) -> None:
        self._handler = handler
        self._middleware = tuple(middleware)
        self._loop = loop
        self.is_async = handler.is_async

    def call(self, held: HeldJob) -> None:
        job = held.job.copy()  # The handler may change its job.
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
                _require_finished(result)

    async def call_async(self, held: HeldJob) -> None:
        await with_its_calls(self._call_async(held))

    async def _call_async(self, held: HeldJob) -> None:
        job = held.job.copy()
        self._cancel_task_with(held)
        async with AsyncExitStack() as stack:
            for middleware in self._middleware:
                manager = middleware(job)
                if isinstance(manager, AbstractAsyncContextManager):
                    await stack.enter_async_context(manager)
                else:
                    stack.enter_context(manager)
            await _finish(self._handler(job, held.cancelled))

    def _wait_for(self, held: HeldJob, result: Awaitable[object]) -> None:
        """A lambda or a decorator may hide that a handler is async."""
        async def error_of() -> BaseException | None:
            self._cancel_task_with(held)
            try:
                await with_its_calls(_finish(result))
            except BaseException as error:  # The job's thread raises it again.
                return error
            return None

        if (error := self._loop.submit(error_of()).result()) is not None:
            raise error

    def _cancel_task_with(self, held: HeldJob) -> None:
        task = asyncio.current_task()
        assert task is not None
        held.interrupt = partial(self._loop.cancel, task)
        if held.cancelled.is_set():
            task.cancel()


async def _finish(result: object) -> None:
    while inspect.isawaitable(result):
        result = await result
    _require_finished(result)


def _require_finished(result: object) -> None:
    """A generator has not done its work yet, so its job must not count as done."""
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("The handler must not be a generator.")
