import math
import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import cast

from .api import Api, Operation, OperationChange, OperationSpec
from .errors import TimeMachineError
from .responses import unless
from .values import Fields, to_rest


def operation_of(change: OperationSpec | Fields) -> OperationSpec:
    """Converts a change to the body of its request."""
    body = to_rest(change)
    body["filter"] = to_rest(change.get("filter") or {})
    for name, value in [*body["filter"].items(), *(body["filter"].get("tags") or {}).items()]:
        if value is None:
            raise TypeError(f"The filter's '{name}' has no value. Leave it out to select more jobs.")
    return cast("OperationSpec", body)


@dataclass(frozen=True)
class Operations:
    """The bulk operations of one database."""

    _api: Api
    _database: str

    def start(self, change: OperationSpec | Fields) -> OperationChange:
        """Starts an operation, which the nodes run in the background. It cannot be undone."""
        return self._api.start_operation(self._database, operation_of(change))

    def get(self, id: str) -> Operation | None:
        """Reads an operation; None if none has this id."""
        return unless("E080", lambda: self._api.get_operation(self._database, id))

    def list(self) -> Sequence[Operation]:
        """Lists the running and the newest operations."""
        return self._api.list_operations(self._database)["operations"]

    def stop(self, id: str) -> OperationChange:
        """Stops an operation. The jobs that it has changed stay changed."""
        return self._api.stop_operation(self._database, id)

    def wait(self, id: str, timeout: float = math.inf) -> Operation:
        """Waits until an operation is done.

        :raises TimeMachineError: It has ended earlier, so it may have missed some jobs.
        :raises TimeoutError: It still runs after `timeout` seconds. It is not stopped.
        """
        pause, deadline = 0.02, time.monotonic() + timeout
        while (operation := self._api.get_operation(self._database, id))["state"] == "running":
            if time.monotonic() >= deadline:
                raise TimeoutError(f"The operation {id} still runs after {timeout} s.")
            time.sleep(pause)
            pause = min(2 * pause, 1)
        if operation["state"] == "done":
            return operation
        failure = TimeMachineError(f"The operation {id} is {operation['state']}, so it may have missed some jobs.")
        failure.status, failure.details, failure.may_have_taken_effect = 200, {"operation": id}, True
        raise failure
