"""What the workers of a process share: their signals, their health, and the place for a job that may kill it."""
import math
import os
import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from .solo import IsIdle, Solo

SIGNALS = (signal.SIGTERM, signal.SIGINT)
SAME_STOP_WITHIN = 1
"""A launcher may pass on a signal that the process has got itself. So the handlers stay for so many seconds."""
POLL = 0.05


@dataclass(frozen=True)
class WorkerHealth:
    """The state of all workers of the process."""

    problems: tuple[str, ...]
    """One sentence for each reason why a worker is unhealthy."""

    @property
    def is_healthy(self) -> bool:
        return not self.problems


@dataclass(frozen=True, eq=False)
class Member:
    """A running worker."""

    problems: Callable[[], list[str]]
    is_idle: IsIdle
    fail: Callable[[BaseException], None] | None
    """Stops the worker with the error of another one. None if the application decides when it stops."""


class _Workers:
    """A signal handler may interrupt any code of the main thread. So it only notes the time, and the workers poll."""

    def __init__(self) -> None:
        self.members: list[Member] = []
        self.suspect_place = threading.Lock()
        """A job that may have killed other workers holds it until it is settled. No thread waits for it."""
        self.solo = Solo()
        self._signalled_at = math.inf
        self._earlier_handlers: dict[signal.Signals, Any] = {}
        self._masks: dict[int, set[int | signal.Signals]] = {}
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(before=self._block, after_in_parent=self._unblock, after_in_child=self._leave_parent)

    @property
    def is_signalled(self) -> bool:
        return self._signalled_at < math.inf

    @contextmanager
    def joined(self, member: Member) -> Iterator[None]:
        self.members.append(member)
        try:
            yield
        finally:
            self.members.remove(member)
            self.solo.leave(member.is_idle)

    @contextmanager
    def handling_signals(self, is_wanted: bool) -> Iterator[bool]:
        """Yields whether the caller handles them. Only one worker does, and only on the main thread."""
        if not is_wanted or self._earlier_handlers or threading.current_thread() is not threading.main_thread():
            yield False
            return
        self._earlier_handlers = {number: signal.signal(number, self._on_signal) for number in SIGNALS}
        try:
            yield True
        finally:
            self._restore_signals()

    def fail_all(self, error: BaseException) -> None:
        for member in list(self.members):
            if member.fail:
                member.fail(error)

    def await_others(self, error: BaseException | None) -> None:
        """Waits for the workers that stop together with the caller, because the process may end when it returns."""
        while any(self.is_signalled or member.fail for member in list(self.members)):
            if error and not self.is_signalled:
                self.fail_all(error)  # A worker may have started since the failure.
            time.sleep(POLL)
        if self.is_signalled:
            time.sleep(max(0, self._signalled_at + SAME_STOP_WITHIN - time.monotonic()))

    def _on_signal(self, *_: object) -> None:
        self._signalled_at = min(self._signalled_at, time.monotonic())

    def _restore_signals(self) -> None:
        for number, handler in self._earlier_handlers.items():
            signal.signal(number, signal.SIG_DFL if handler is None else handler)
        self._earlier_handlers = {}
        self._signalled_at = math.inf

    def _block(self) -> None:
        """A child would lose a signal that arrives before it has restored the handlers."""
        if self._earlier_handlers:
            self._masks[threading.get_ident()] = signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)

    def _unblock(self) -> None:
        if (mask := self._masks.pop(threading.get_ident(), None)) is not None:
            signal.pthread_sigmask(signal.SIG_SETMASK, mask)

    def _leave_parent(self) -> None:
        self.members = []
        self.suspect_place = threading.Lock()
        self.solo = Solo()
        self._restore_signals()
        self._unblock()


workers = _Workers()


def worker_health() -> WorkerHealth:
    """Returns the health of the process's workers, without a request. A worker is unhealthy while a node refuses its
    pulls, when its pulls or reports have failed for 10 s, and while it has an abandoned handler. So is a process
    without one."""
    members = list(workers.members)
    problems = [problem for member in members for problem in member.problems()]
    return WorkerHealth(tuple(problems) if members else ("No worker is running.",))
