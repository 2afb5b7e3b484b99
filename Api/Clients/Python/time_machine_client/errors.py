from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from .api import BatchResult

DELAY_MS_MAX = 86_400_000
"""The longest delay that a node accepts from a handler."""


class TimeMachineError(Exception):
    """The cluster refused a request, or did not respond in time."""

    status: int | None = None
    """The HTTP status; None if no response arrived."""
    code: str | None = None
    """The stable code, such as E003; None if the error did not come from a node."""
    retry_after: float = 0
    """How many seconds the cluster asked the client to wait."""
    may_have_taken_effect = False
    """True if the change may have been made, or may still be made. False if it certainly was not."""

    def __init__(self, message: str) -> None:
        super().__init__(message)
        self.details: dict[str, Any] = {}
        """More about the error, such as the job's state or version."""

    @property
    def is_transient(self) -> bool:
        """Whether the same request may succeed later."""
        return self.status in (None, 408, 429, 502, 503, 504) or self.code == "E011"


class BatchError(TimeMachineError):
    """Some jobs of a batch were not created."""

    def __init__(self, results: Sequence[BatchResult]) -> None:
        failed = (result for result in results if result.get("code"))
        first = next(failed)
        failed_count = 1 + sum(1 for _ in failed)
        super().__init__(f"{failed_count} of {len(results)} jobs have failed. The first error: {first.get('error')}")
        self.results = results
        """One result for each job, in order. Those that failed have a code."""
        self.status, self.code = first["status"], first["code"]
        self.may_have_taken_effect = True  # Other jobs were created, or an earlier try may have created these.


class WebhookError(Exception):
    """A webhook is forged, changed or more than five minutes old. Respond with 401."""


class GiveUp(Exception):
    """A handler raises it if its job can never succeed. The job becomes dead."""


class RetryLater(Exception):
    """A handler raises it to choose the delay before the next attempt. More than a day is cut, and logged."""

    def __init__(self, after: timedelta, message: str = "The handler has asked for a retry.") -> None:
        super().__init__(message)
        if after == timedelta.max:
            raise ValueError("A delay cannot be infinite. To end the job, raise GiveUp.")
        wanted_ms = after // timedelta(milliseconds=1)
        self.delay_ms = min(max(wanted_ms, 0), DELAY_MS_MAX)
        self.is_delay_cut = wanted_ms > DELAY_MS_MAX
        """Whether the handler has asked for a longer delay than `delay_ms`."""


class Postpone(RetryLater):
    """A worker's handler raises it to continue its job after a delay of at least a second. No failure is counted.
    More than a day is cut, and logged."""

    def __init__(self, delay: timedelta, message: str = "The handler has postponed the job.") -> None:
        super().__init__(delay, message)
        self.delay_ms = max(self.delay_ms, 1000)


class Decline(Exception):
    """A worker's handler raises it, before any work, for a job that only another worker can run. No failure is counted."""
