import re
import threading
from collections.abc import Callable, Sequence
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from dataclasses import dataclass
from typing import TypeAlias, TypedDict

from ..api import PulledJob
from ..notifications import JobNotification

Handler: TypeAlias = Callable[[PulledJob, threading.Event], object]
"""Does one job. If it raises an exception, the attempt fails: see also GiveUp, RetryLater, Postpone and Decline.
The event is set when the job is cancelled or times out, when its lease may have lapsed, and when the worker cannot wait
any longer to stop. The task of an async handler is then cancelled too. A handler that has noticed either succeeds only
by returning DONE."""
NotificationHandler: TypeAlias = Callable[[JobNotification], object]
"""Gets a notification about a dead job, or the alert of a schedule. It may be async, and ends like a Handler."""
Middleware: TypeAlias = Callable[[PulledJob], AbstractContextManager[object] | AbstractAsyncContextManager[object]]
"""Returns a context manager around the handler of a job. An asynchronous one needs an async handler."""

SLOTS_MAX = 10_000
RENEWAL_MAX = 3_600


class WorkArguments(TypedDict, total=False):
    """The further arguments of `TimeMachine.work`."""

    slots: int
    name: str | None
    stop: threading.Event | None
    stop_within: float
    embedded: bool
    middleware: Sequence[Middleware]
    lease_process: bool
    on_notification: NotificationHandler | None
    version: str | None
    renewal: float


@dataclass(frozen=True)
class WorkOptions:
    slots: int = 16
    name: str | None = None
    stop: threading.Event | None = None
    stop_within: float = 20
    embedded: bool = False
    middleware: Sequence[Middleware] = ()
    lease_process: bool = True
    on_notification: NotificationHandler | None = None
    version: str | None = None
    renewal: float = 30

    def __post_init__(self) -> None:
        if not 1 <= self.slots <= SLOTS_MAX:
            raise ValueError("slots must be from 1 to 10,000.")
        if not 1 <= self.renewal <= RENEWAL_MAX:
            raise ValueError("renewal must be from 1 to 3,600 seconds.")
        if self.version is not None and not (re.fullmatch(r"[ -~]{1,128}", self.version) and self.version.strip()):
            raise ValueError("version must be 1 to 128 printable ASCII characters.")
