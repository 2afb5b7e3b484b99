"""A handler that was told to stop, and then just returns, may have left its work unfinished."""
import threading
from typing import Final

DONE: Final = object()
"""A handler returns it to say that its work is finished, although it was told to stop."""


class StopEvent(threading.Event):
    """Tells a handler to stop. Each handler takes this event, so only its use shows whether the handler knows."""

    is_noticed = False
    """Whether the handler has found the event set, or its task was cancelled."""

    def is_set(self) -> bool:
        return self._note(super().is_set())

    def wait(self, timeout: float | None = None) -> bool:
        return self._note(super().wait(timeout))

    def check(self, result: object) -> None:
        """Raises an error if a return with this result is no success."""
        if self.is_noticed and result is not DONE:
            raise InterruptedError("The handler has returned early. If its work is finished, it must return DONE.")

    def _note(self, is_set: bool) -> bool:
        if is_set:
            self.is_noticed = True
        return is_set
