import unittest
from datetime import timedelta
from typing import Any
from unittest import mock

from time_machine_client import TimeMachine
from time_machine_client.tries import Request

JOB = {"route": "hook", "after": timedelta()}


def warn_with_end_of_path(_url: str, request: Request, _connections: object) -> dict[str, Any]:
    warning = request.target.rpartition("/")[2]
    if warning == "batch":
        return {"results": [{}, {"warning": warning}, {"warning": warning}]}
    return {"created": True, "state": "done", "warning": warning}


class WarningTests(unittest.TestCase):
    def setUp(self) -> None:
        for module in ("retries", "gatherer"):
            self.enterContext(mock.patch(f"time_machine_client.{module}.try_once", warn_with_end_of_path))
        self.client = TimeMachine("http://127.0.0.1:9")

    def test_the_warning_of_each_kind_of_change_is_logged_once(self) -> None:
        with self.assertLogs("time_machine_client") as logs:
            for _ in range(2):
                self.client.schedule("c", 1, **JOB)
                self.client.schedule_many("c", [{"route": "hook", "delay_ms": 0}] * 3)
                self.client.set("c", 1, id="a", **JOB)
                self.client.run("c", "a")
                self.client.put_route("hook", {"type": "pull"})
                self.client.schedules("c").put("nightly", {"cron": "@daily", "route": "hook"})
                self.client.operations().start({"action": "run", "all": True})
                self.client.operations().wait("operation-1")

        self.assertEqual(
            [record.getMessage() for record in logs.records],
            ["c", "batch", "a", "run", "hook", "nightly", "default", "operation-1"])

    def test_a_read_and_a_preview_only_return_their_warning(self) -> None:
        with self.assertNoLogs("time_machine_client"):
            self.assertEqual(self.client.schedules("c").get("nightly")["warning"], "nightly")
            self.assertEqual(self.client.schedules("c").explain({"cron": "@daily"})["warning"], "preview")

    def test_a_client_remembers_only_the_newest_thousand_warnings(self) -> None:
        with self.assertLogs("time_machine_client") as logs:
            for number in [*range(1001), 1000, 0]:
                self.client.replace("c", 1, id=str(number), **JOB)

        self.assertEqual([record.getMessage() for record in logs.records[1000:]], ["1000", "0"])
