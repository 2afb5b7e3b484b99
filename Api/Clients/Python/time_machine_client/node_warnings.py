import logging
from collections import OrderedDict
from collections.abc import Mapping
from typing import Any

TEXTS_MAX = 1000
"""A client forgets the oldest text beyond this number, and may then log it again."""

log = logging.getLogger("time_machine_client")


class Warnings:
    """Logs each warning once. It is thread-safe without a lock, which a forked process could find held."""

    def __init__(self) -> None:
        self._logged: OrderedDict[str, object] = OrderedDict()

    def note(self, body: Mapping[str, Any]) -> None:
        """Logs the warnings of a successful response, and of each result of a batch."""
        for part in [body, *(body.get("results") or [])]:
            if isinstance(text := part.get("warning"), str):
                self.log_once(text)

    def log_once(self, text: str) -> None:
        mark = object()
        if self._logged.setdefault(text, mark) is not mark:
            return
        if len(self._logged) > TEXTS_MAX:
            self._logged.popitem(last=False)
        log.warning("%s", text)


def warns_of_change(method: str, template: str) -> bool:
    """Whether an operation's warning is logged. A read or a preview only returns its warning."""
    return template == "/operation/{db}/{id}" if method == "GET" else not template.endswith("/preview")
