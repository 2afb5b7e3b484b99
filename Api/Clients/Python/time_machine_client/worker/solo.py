"""A suspect that the next crash would make dead runs alone, because any other job may crash too. It cannot wait for
that under its lease. So it is released, all pulls pause until the other jobs have ended, and its worker pulls first."""
import threading
from collections.abc import Callable, Iterable
from time import monotonic
from typing import NamedTuple, TypeAlias

from .jobs import HeldJob

ALONE_FROM_LAPSES = 3
DRAIN_MAX = 5
"""A job that runs for more seconds is no longer waited for."""
RETURN_MAX = 8
"""If its worker has not pulled after so many seconds, the others continue."""
ALONE_MAX = 60
"""A long suspect delays the other jobs only for so many seconds."""

IsIdle: TypeAlias = Callable[[], bool]
"""Stands for a worker, and returns whether that has no job and no open pull."""


class _Pause(NamedTuple):
    owner: IsIdle
    since: float
    begun: HeldJob | None
    """The job that runs alone; None while it waits for the others."""


class Solo:
    """The pauses of all workers of a process. It is thread-safe."""

    def __init__(self) -> None:
        self._pause: _Pause | None = None
        self._lock = threading.Lock()

    def may_pull(self, worker: IsIdle, all_workers: Iterable[IsIdle]) -> bool:
        with self._lock:
            if self._pause is None:
                return True
            owner, since, begun = self._pause
            age = monotonic() - since
            if (begun.is_dropped or age >= ALONE_MAX) if begun else age >= RETURN_MAX:
                self._pause = None
                return True
            return owner == worker and not begun and (age >= DRAIN_MAX or all(one() for one in all_workers))

    def choose(self, worker: IsIdle, jobs: list[HeldJob], has_suspect: bool) -> list[HeldJob]:
        """Returns the jobs of a pull that may begin. While the process has a suspect, another one needs no pause."""
        last = [] if has_suspect else [held for held in jobs if _must_run_alone(held)]
        with self._lock:
            is_own_turn = self._pause is not None and self._pause.owner == worker and not self._pause.begun
            if self._pause is None or is_own_turn:
                self._pause = _Pause(worker, monotonic(), last[0] if is_own_turn else None) if last else None
        if not last:
            return jobs
        return last[:1] if is_own_turn else []

    def leave(self, worker: IsIdle) -> None:
        with self._lock:
            if self._pause is not None and self._pause.owner == worker:
                self._pause = None


def _must_run_alone(held: HeldJob) -> bool:
    return held.is_suspect and (held.job.get("lapses") or 0) >= ALONE_FROM_LAPSES
