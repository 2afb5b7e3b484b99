import asyncio
import inspect
import threading
from collections.abc import Callable

from ..api import PulledJob
from ..errors import Decline, GiveUp
from ..node_warnings import Warnings
from ..notifications import NO_JOB_HANDLER, UNHANDLED, notification_of, require_handler
from .logs import WorkerLog
from .options import Handler, NotificationHandler

OWN_ROUTE = ("The alert is about the jobs of this route, so their handler must not run it. "
             "Give the worker on_notification, or the alert another route.")


class Dispatch:
    """Passes each job to the application's handler for its kind."""

    def __init__(self, handler: Handler | None, on_notification: NotificationHandler | None, log: WorkerLog) -> None:
        require_handler(handler, on_notification)
        _check(handler, 2, "The handler must take two arguments: the job, and the event that tells it to stop.")
        _check(on_notification, 1, "on_notification must take one argument: the notification.")
        self._handler = handler
        self._on_notification = on_notification
        self._route = log.route
        self._warnings = Warnings()
        self.is_async = _is_async(on_notification if handler is None else handler)
        """Whether it is called on the event loop."""

    def __call__(self, job: PulledJob, cancelled: threading.Event) -> object:
        notification = notification_of(job)
        if notification is not None and self._on_notification is not None:
            if self.is_async and not _is_async(self._on_notification):
                return asyncio.to_thread(self._on_notification, notification)
            return self._on_notification(notification)
        if self._handler is None:
            raise Decline(NO_JOB_HANDLER)
        if notification is not None and notification.get("route") == self._route:
            raise GiveUp(OWN_ROUTE)
        # The route may have nothing but notifications, so its only handler gets them.
        if notification is not None:
            self._warnings.log_once(f"Worker of the route {self._route}: {UNHANDLED}")
        return self._handler(job, cancelled)


def _is_async(handler: object) -> bool:
    return inspect.iscoroutinefunction(handler) or inspect.iscoroutinefunction(type(handler).__call__)


def _check(handler: Callable[..., object] | None, argument_count: int, rule: str) -> None:
    """Otherwise each job would fail. A decorator may supply arguments, so its signature proves nothing."""
    if inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
        raise TypeError("The handler must not be a generator.")
    if handler is None or hasattr(handler, "__wrapped__") or hasattr(handler, "__signature__"):
        return
    try:
        inspect.signature(handler).bind(*range(argument_count))
    except ValueError:
        return  # Some functions that are written in C have no signature.
    except TypeError as error:
        raise TypeError(rule) from error
