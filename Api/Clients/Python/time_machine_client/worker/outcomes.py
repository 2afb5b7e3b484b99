"""Turns the end of an attempt into its report."""
import asyncio
from dataclasses import dataclass, replace
from typing import Literal

from ..api import Settlement
from ..errors import Decline, GiveUp, Postpone, RetryLater
from ..failures import delay_of, stack_of, text_of, type_of
from .jobs import MAY_HAVE_LAPSED, WORKER_STOPS, HeldJob

STOP_DELAY_MS = 1000


@dataclass(frozen=True)
class Outcome:
    kind: Literal["done", "retry", "dead", "release", "decline", "postpone"]
    error: str = ""
    error_type: str = ""
    error_stack: str = ""
    delay_ms: int | None = None
    has_progress: bool = True

    @property
    def is_failure(self) -> bool:
        return self.kind in ("retry", "dead")

    def report(self, held: HeldJob) -> Settlement:
        report: Settlement = {"lease": held.lease, "outcome": self.kind}
        if self.error:
            report["error"] = self.error
        if self.delay_ms is not None:
            report["delay_ms"] = self.delay_ms
        if self.error_type:
            report["error_type"] = self.error_type
        if self.error_stack:
            report["error_stack"] = self.error_stack
        if self.kind != "done" and self.has_progress and (progress := held.progress.newest.value) is not None:
            report["progress"] = progress
        if held.own_trace_id:
            report["trace_id"] = held.own_trace_id
        return report

    def without_texts(self) -> "Outcome":
        """A filtering proxy may refuse the application's texts."""
        error = "A proxy has refused the error text." if self.error else ""
        return Outcome(self.kind, error, delay_ms=self.delay_ms, has_progress=False)


DONE = Outcome("done")
RELEASED = Outcome("release")
CUT_OFFS = {
    reason: Outcome("postpone", f"The job had to stop, because {reason}.", delay_ms=STOP_DELAY_MS)
    for reason in (WORKER_STOPS, MAY_HAVE_LAPSED)}
"""A stop or an outage is not the job's failure. If its lease has really lapsed, the node counts that."""


def outcome_of(error: BaseException, reason: str, is_stopping: bool) -> Outcome:
    """`reason` is why the handler was told to stop, if it was."""
    # Unlike isinstance, issubclass runs no code of the error.
    kind = type(error)
    if issubclass(kind, Decline):
        return Outcome("decline", text_of(error, ""))
    if issubclass(kind, Postpone):
        return Outcome("postpone", text_of(error, ""), delay_ms=delay_of(error))
    # A stopping application may close what a handler needs, and its event loop cancels all tasks.
    cut_off = CUT_OFFS.get(reason or (WORKER_STOPS if is_stopping else ""))
    if cut_off and issubclass(kind, RetryLater):
        return Outcome("postpone", text_of(error, ""), delay_ms=delay_of(error))
    if cut_off and (reason or not issubclass(kind, GiveUp)):
        if reason or kind is asyncio.CancelledError:
            return cut_off
        return replace(cut_off, error=text_of(error, f" (while {WORKER_STOPS})"), error_type=type_of(error))
    return Outcome(
        "dead" if issubclass(kind, GiveUp) else "retry",
        text_of(error, f" (the job had to stop, because {reason})" if reason else ""),
        type_of(error),
        stack_of(error),
        delay_of(error) if issubclass(kind, RetryLater) else None)
