"""Turns the end of an attempt into its report."""
import asyncio
import traceback
from collections import deque
from dataclasses import dataclass
from typing import Literal

from ..api import Settlement
from ..errors import Decline, GiveUp, Postpone, RetryLater
from .jobs import WORKER_STOPS, HeldJob

ERROR_BYTES_MAX = 1024
TYPE_BYTES_MAX = 128
STACK_BYTES_MAX = 2048
FRAMES_MAX = 10
INNER_ERRORS_MAX = 10
STOP_DELAY_MS = 1000
PACKAGE = __name__.rsplit(".", 2)[0]


@dataclass(frozen=True)
class Outcome:
    kind: Literal["done", "retry", "dead", "release", "decline", "postpone"]
    error: str = ""
    error_type: str = ""
    error_stack: str = ""
    delay_ms: int | None = None

    @property
    def is_failure(self) -> bool:
        return self.kind in ("retry", "dead")

    def report(self, held: HeldJob) -> Settlement:
        """Returns the report for protocol 2."""
        report = self._with_basics({"lease": held.lease, "outcome": self.kind}, self.error)
        if self.error_type:
            report["error_type"] = self.error_type
        if self.error_stack:
            report["error_stack"] = self.error_stack
        if self.kind != "done" and (progress := held.progress.newest.value) is not None:
            report["progress"] = progress
        return report

    def plain_report(self, held: HeldJob) -> Settlement:
        """Returns the report for an older node, which has no field for the error's type."""
        kind = "retry" if self.kind in ("decline", "postpone") else self.kind
        has_type = not self.error_type or self.error.startswith(self.error_type)
        error = self.error if has_type else _cut(f"{self.error_type}: {self.error}", ERROR_BYTES_MAX)
        return self._with_basics({"lease": held.lease, "outcome": kind}, error)

    def _with_basics(self, report: Settlement, error: str) -> Settlement:
        if error:
            report["error"] = error
        if self.delay_ms is not None:
            report["delay_ms"] = self.delay_ms
        return report


DONE = Outcome("done")
RELEASED = Outcome("release")
CUT_OFF = Outcome("postpone", f"The job had to stop, because {WORKER_STOPS}.", delay_ms=STOP_DELAY_MS)


def outcome_of(error: BaseException, reason: str, is_stopping: bool) -> Outcome:
    """`reason` is why the handler was told to stop, if it was."""
    # Unlike isinstance, issubclass runs no code of the error.
    kind = type(error)
    if issubclass(kind, Decline):
        return Outcome("decline", _text_of(error, ""))
    if issubclass(kind, Postpone):
        return Outcome("postpone", _text_of(error, ""), delay_ms=_delay_of(error))
    # A closing event loop cancels all tasks, including those of handlers.
    is_cut_off = reason == WORKER_STOPS or (is_stopping and not reason and kind is asyncio.CancelledError)
    if is_cut_off and not issubclass(kind, GiveUp | RetryLater):
        return CUT_OFF
    return Outcome(
        "dead" if issubclass(kind, GiveUp) else "retry",
        _text_of(error, f" (the job had to stop, because {reason})" if reason else ""),
        _type_of(error),
        _stack_of(error),
        _delay_of(error) if issubclass(kind, RetryLater) else None)


def _text_of(error: BaseException, ending: str) -> str:
    parts = [_message_of(error) or _type_of(error)]
    for inner in _inner_errors_of(error):
        message = _message_of(inner)
        parts.append(f"{_type_of(inner)}: {message}" if message else _type_of(inner))
    return _cut("; caused by ".join(parts), ERROR_BYTES_MAX - len(ending)) + ending


def _message_of(error: BaseException) -> str:
    try:
        return _cut(str(error), ERROR_BYTES_MAX).strip()
    except BaseException:  # The error's own code has failed, so the report has only its type.
        return ""


def _type_of(error: BaseException) -> str:
    kind = type(error)
    is_known = kind.__module__ in ("builtins", "__main__", f"{PACKAGE}.errors")
    return _cut(kind.__name__ if is_known else f"{kind.__module__}.{kind.__name__}", TYPE_BYTES_MAX)


def _inner_errors_of(error: BaseException) -> list[BaseException]:
    """Returns the causes and the members of groups, each once, in the order of a walk into the depth."""
    found: dict[int, BaseException] = {}
    waiting = [error]
    while waiting and len(found) <= INNER_ERRORS_MAX:
        current = waiting.pop()
        if id(current) in found:
            continue
        found[id(current)] = current
        cause = current.__cause__ if current.__suppress_context__ else current.__context__
        if cause is not None:
            waiting.append(cause)
        if isinstance(current, BaseExceptionGroup):
            waiting.extend(reversed(current.exceptions[:INNER_ERRORS_MAX]))
    return list(found.values())[1:]


def _stack_of(error: BaseException) -> str:
    frames = ((frame, line) for frame, line in traceback.walk_tb(error.__traceback__)
              if frame.f_globals.get("__package__") != __package__)
    innermost = reversed(deque(frames, maxlen=FRAMES_MAX))
    lines = [f'File "{frame.f_code.co_filename}", line {line}, in {frame.f_code.co_name}' for frame, line in innermost]
    return _cut("\n".join(lines), STACK_BYTES_MAX)


def _delay_of(error: BaseException) -> int | None:
    """A subclass may not have called its base's constructor, or may have set any delay."""
    delay_ms = vars(error).get("delay_ms")
    return min(max(delay_ms, 0), 86_400_000) if type(delay_ms) is int else None


def _cut(text: str, bytes_max: int) -> str:
    return text[:bytes_max].encode(errors="replace")[:bytes_max].decode(errors="ignore")
