import json
import unittest
from datetime import timedelta
from unittest import mock
from urllib.parse import unquote

from time_machine_client import TimeMachine, lane_id

SOON = timedelta(milliseconds=5)


class FlowTests(unittest.TestCase):
    def setUp(self):
        self.lines, self.bodies = [], []
        for module in ("retries", "gatherer"):
            self.enterContext(mock.patch(f"time_machine_client.{module}.try_once", self.accept))
        self.client = TimeMachine("http://127.0.0.1:9")

    def accept(self, _url, request, _connections):
        self.lines.append(f"{request.method} {unquote(request.target)}")
        body = json.loads(request.body or "[]")
        self.bodies += body if isinstance(body, list) else [body]
        return {"created": True, "outcome": "won", "results": [], "lanes": [], "schedules": [], "cursor": None}

    def test_an_id_gets_the_key_of_its_lane_unless_its_first_braces_have_one(self):
        self.assertEqual(
            [lane_id("k", id) for id in ("a", "{k}a", "a{k}", "{other}a", "{}a{k}", "a{", "}a{", "")],
            ["{k}a", "{k}a", "a{k}", "{other}a", "{k}{}a{k}", "{k}a{", "{k}}a{", ""])

    def test_a_batch_keeps_each_job_as_it_was_when_the_generator_gave_it(self):
        def jobs():
            meta = {}
            for meta["order"] in range(3):
                yield {"route": "hook", "delay_ms": 5, "meta": meta}

        self.client.schedule_many("c", jobs())

        self.assertEqual([body["meta"]["order"] for body in self.bodies], [0, 1, 2])

    def test_each_way_to_write_a_job_takes_the_key_as_one_argument(self):
        self.client.schedule_many("c", [{"id": "a", "lane": "k", "route": "hook", "delay_ms": 5}])
        for name in ("schedule", "set", "replace", "debounce", "throttle"):
            getattr(self.client, name)("c", 1, route="hook", id="a", lane="k", after=SOON)

        self.assertEqual([(body["id"], body["lane"]) for body in self.bodies], [("{k}a", {"key": "k"})] * 6)
        self.assertEqual(self.lines[2:], [
            "PUT /job/default/c/{k}a",
            "PUT /job/default/c/{k}a",
            "PUT /job/default/c/{k}a?debounce=true",
            "PUT /job/default/c/{k}a?debounce=true&wait_max_ms=5"])

    def test_each_operation_on_a_job_takes_its_id_with_the_key_of_its_lane(self):
        for id, lane in [("a", "k"), ("{k}a", {"key": "k"}), ("{k}a", None)]:
            for name in ("get", "cancel", "run", "give_up", "redrive", "replay"):
                getattr(self.client, name)("c", id, lane=lane)
            self.client.move("c", id, lane=lane, after=SOON)

        self.assertEqual([line.split("/")[4] for line in self.lines], ["{k}a"] * 21)

    def test_a_lane_that_the_id_contradicts_is_refused_before_any_request(self):
        for id, lane in [("{other}a", "k"), ("a", ""), ("a", "k}")]:
            self.assertRaisesRegex(ValueError, "cannot be in the lane", self.client.cancel, "c", id, lane=lane)
        self.assertEqual(self.lines, [])

    def test_a_lane_keeps_its_limits_an_empty_key_is_left_to_the_node_and_no_lane_means_no_field(self):
        for lane in ({"key": "k", "gap_ms": SOON}, {"concurrency": 2}, "", None):
            self.client.schedule("c", 1, route="hook", lane=lane, after=SOON)

        self.assertEqual(
            [body.get("lane", "absent") for body in self.bodies],
            [{"key": "k", "gap_ms": 5}, {"concurrency": 2}, {"key": ""}, "absent"])

    def test_a_wrong_duration_id_or_handler_is_named_before_any_request(self):
        self.assertRaisesRegex(TypeError, "timedelta, not 900", self.client.schedule, "c", 1, route="hook", after=900)
        self.assertRaisesRegex(TypeError, "id must be a string", self.client.cancel, "c", 42)
        self.assertRaisesRegex(TypeError, "two arguments", self.client.work, "r", lambda _: None)
        self.assertEqual(self.lines, [])

    def test_a_key_that_is_a_number_and_a_throttle_without_a_delay_are_refused_before_any_request(self):
        with self.assertRaisesRegex(TypeError, "key of a lane"):
            self.client.schedule("c", 1, route="hook", lane=7, after=SOON)
        with self.assertRaisesRegex(ValueError, "needs after"):
            self.client.throttle("c", 1, route="hook", id="a")
        self.assertEqual(self.lines, [])

    def test_the_limits_of_a_lane_are_set_read_and_removed(self):
        self.client.set_lane_limits("c", "k", gap=SOON)
        self.client.get_lane("c", "k")
        self.client.remove_lane_limits("c", "k")

        self.assertEqual(self.lines, [f"{method} /lane/default/c/k" for method in ("PUT", "GET", "DELETE")])
        self.assertEqual(self.bodies, [{"gap_ms": 5}])

    def test_a_schedule_runs_only_if_it_is_idle_on_request(self):
        self.client.schedules("c").run("s")
        self.client.schedules("c").run("s", if_idle=True)
        self.client.schedules("c").run("s", if_idle=False)

        run = "POST /schedule/default/c/s/run"
        self.assertEqual(self.lines, [run, f"{run}?if_idle=true", f"{run}?if_idle=false"])

    def test_the_other_operations_of_flow_control_send_their_parameters(self):
        self.client.debounce("c", 1, route="hook", id="a", after=SOON, wait_max=timedelta())
        self.client.give_up("c", "a")
        self.client.list_lanes(3)
        self.client.get_forecast(window=timedelta(seconds=2), step=timedelta(seconds=1), route="hook")
        list(self.client.list_overdue_schedules())

        self.assertEqual(self.lines, [
            "PUT /job/default/c/a?debounce=true&wait_max_ms=0",
            "POST /job/default/c/a/give-up",
            "GET /count/default/lanes?limit=3",
            "GET /count/default/forecast?window_ms=2000&step_ms=1000&route=hook",
            "GET /schedule/default?limit=50&overdue=true"])
