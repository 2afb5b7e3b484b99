"""Run with: python3 -m unittest"""
import json
import math
import threading
import unittest
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import islice
from unittest import mock
from uuid import UUID

from time_machine_client import BatchError, Postpone, RetryLater, TimeMachine, TimeMachineError

BREAKS = None
HANGS = ()
CREATED = (201, {"id": "a", "version": 1})
DOWN = "http://127.0.0.1:9"


def refuses(status, code, retry_after=0, **details):
    return status, {"error": "No.", "code": code, "details": details}, retry_after


def counts(total, exact=True):
    return 200, {"total": total, "states": {}, "exact": exact}


def accepts(job_count):
    return 200, {"results": [{"index": index, "status": 201} for index in range(job_count)]}


MISSING = refuses(404, "E002")
FULL = refuses(429, "E009", 60, version=7)
MISMATCH = refuses(412, "E004", version=8)


class ClientTests(unittest.TestCase):
    def connect(self, *script, **options):
        """Returns a client with two addresses, which give the prepared responses. Pauses take no real time."""
        self.now, self.seen = 0, []
        test = self

        class Node(BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                test.seen.append({"path": self.path, "headers": self.headers, "body": body, "at": test.now})
                test.now += options.get("retry_for", 0) * 2 * (script[0] is HANGS and len(test.seen) == 1)
                if response := script[min(len(test.seen), len(script)) - 1]:
                    self.send_response_only(response[0])
                    self.send_header("Retry-After", str(response[2] if response[2:] else 0))
                    self.end_headers()
                    self.wfile.write(json.dumps(response[1]).encode())

            do_DELETE = do_GET = do_PUT = do_POST

        server = HTTPServer(("127.0.0.1", 0), Node)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        clock = mock.Mock(monotonic=lambda: self.now, sleep=lambda seconds: setattr(self, "now", self.now + seconds))
        self.enterContext(mock.patch("time_machine_client.retries.time", clock))
        urls = [f"http://127.0.0.1:{server.server_port}/{node}" for node in "ab"]
        return TimeMachine(options.pop("urls", urls), try_timeout=300, **options)

    def error_of(self, call):
        with self.assertRaises(TimeMachineError) as caught:
            call()
        return caught.exception

    @staticmethod
    def schedule(client):
        return client.schedule("c", 1, route="hook", after=timedelta())

    def test_an_unknown_outcome_is_repeated_on_the_other_node_with_the_same_key(self):
        client = self.connect(BREAKS, refuses(503, "E017"), (504, "proxy"), CREATED, traceparent=lambda: "the-trace")
        self.schedule(client)
        self.schedule(client)
        keys = [request["headers"]["Idempotency-Key"] for request in self.seen]
        self.assertEqual([key == keys[0] for key in keys], [True, True, True, True, False])
        self.assertNotEqual(self.seen[0]["path"], self.seen[1]["path"])
        self.assertEqual(self.seen[0]["headers"]["traceparent"], "the-trace")

    def test_a_path_with_a_slash_in_a_name_is_repeated_in_a_header_and_the_state_of_the_trace_is_sent(self):
        self.connect(CREATED, tracestate=lambda: "a=1").schedule("y/../x", 1, route="hook", after=timedelta())
        self.assertEqual(self.seen[0]["headers"]["Time-Machine-Path"], "/job/default/y%2F..%2Fx")
        self.assertEqual(self.seen[0]["headers"]["tracestate"], "a=1")

    def test_an_overloaded_cluster_gets_no_request_before_its_retry_after(self):
        self.schedule(self.connect(refuses(429, "E015", 7), CREATED))
        self.assertEqual(int(self.seen[1]["at"]), 7)

    def test_a_change_that_may_have_happened_is_not_repeated_after_the_cluster_forgets_its_key(self):
        client = self.connect(BREAKS, refuses(503, "E018", 5), retry_for=600)
        self.assertTrue(self.error_of(lambda: self.schedule(client)).may_have_taken_effect)
        self.assertTrue(35 < self.seen[-1]["at"] <= 45)

    def test_a_missing_route_after_a_lost_response_does_not_prove_that_nothing_was_changed(self):
        client = self.connect(BREAKS, refuses(404, "E010"))
        self.assertTrue(self.error_of(lambda: self.schedule(client)).may_have_taken_effect)

    def test_a_change_that_was_never_sent_is_reported_as_such(self):
        client = self.connect(urls=DOWN)
        self.assertFalse(self.error_of(lambda: self.schedule(client)).may_have_taken_effect)

    def test_a_node_that_hangs_for_the_whole_time_does_not_keep_the_other_one_from_being_tried(self):
        self.assertEqual(self.schedule(self.connect(HANGS, CREATED, retry_for=5))["id"], "a")

    def test_the_byte_order_mark_of_a_key_file_is_ignored(self):
        self.schedule(self.connect(CREATED, api_key="\ufeffsecret\r\n"))
        self.assertEqual(self.seen[0]["headers"]["Authorization"], "Bearer secret")

    def test_a_key_is_not_created_twice(self):
        client = self.connect(refuses(503, "E018"), BREAKS, CREATED)
        self.error_of(lambda: client.api.create_key({"name": "a", "scopes": []}))
        self.assertEqual(len(self.seen), 2)

    def test_a_response_that_is_not_from_a_node_is_never_a_result(self):
        client = self.connect((404, "not found"), (200, {"status": "ok"}))
        self.assertIsNone(self.error_of(lambda: client.cancel("c", "a")).code)
        self.assertTrue(self.error_of(lambda: client.cancel("c", "a")).may_have_taken_effect)

    def test_the_response_of_another_operation_or_service_is_no_result(self):
        client = self.connect((200, {"id": "a"}), (200, {"cursor": None}), (200, {"status": "UP"}))
        self.assertEqual(self.error_of(lambda: self.schedule(client)).status, 200)
        self.assertEqual(self.error_of(lambda: self.schedule(client)).status, 200)
        self.assertEqual(self.error_of(lambda: client.api.join_cluster({"node_id": "a"})).status, 200)

    def test_a_change_with_an_internal_error_may_have_happened_and_is_not_repeated(self):
        client = self.connect(refuses(500, "E017"), CREATED)
        self.assertTrue(self.error_of(lambda: self.schedule(client)).may_have_taken_effect)

    def test_a_cancel_that_is_too_late_has_an_outcome(self):
        client = self.connect(refuses(409, "E006", state="delivered"), refuses(404, "E002"))
        self.assertEqual([client.cancel("c", "a/b"), client.cancel("c", "a")], ["delivered", "not_found"])
        self.assertTrue(self.seen[0]["path"].endswith("/job/default/c/a%2Fb"))

    def test_a_refused_job_of_a_batch_is_an_error(self):
        client = self.connect((200, {"results": [{"status": 201}, {"status": 400, "code": "E001"}]}))
        error = self.error_of(lambda: client.schedule_many("c", [{}, {}]))
        self.assertEqual((type(error), error.may_have_taken_effect), (BatchError, True))

    def test_tags_are_sent_with_a_job(self):
        self.connect(CREATED).schedule("c", 1, route="hook", after=timedelta(), tags={"customer": "7"})
        self.assertEqual(json.loads(self.seen[0]["body"])["tags"], {"customer": "7"})

    def test_a_tag_that_looks_encoded_is_refused_because_it_would_be_another_one(self):
        client = self.connect(CREATED)
        for value in ("a%2Cb", "%0A", "%7F", "%C2%85"):
            self.assertRaises(ValueError, client.schedule, "c", 1, route="hook", after=timedelta(), tags={"t": value})
            self.assertRaises(ValueError, client.cancel_all, "t", value)

        client.schedule("c", 1, route="hook", after=timedelta(), tags={"t": "5%,%20%2c"})

        self.assertEqual([json.loads(one["body"])["tags"] for one in self.seen], [{"t": "5%%2C%20%2c"}])

    def test_the_responses_of_counts_and_operations_are_results(self):
        client = self.connect((200, {"action": "cancel"}), (200, {"exact": True}))
        self.assertEqual(client.api.stop_operation("shop", "a"), {"action": "cancel"})
        self.assertEqual(client.api.count_jobs("shop"), {"exact": True})

    def test_a_time_is_rounded_up_and_needs_a_zone(self):
        client = self.connect(CREATED)
        client.move("c", "a", at=datetime(2030, 1, 1, 0, 0, 0, 1, UTC))
        self.assertEqual(self.seen[0]["body"], b'{"trigger_time":1893456000001}')
        self.assertRaises(ValueError, client.move, "c", "a", at=datetime(2030, 1, 1))
        self.assertRaises(ValueError, client.cancel, "c", "..")

    def guards(self):
        return ["key" if seen["headers"]["Idempotency-Key"] else seen["headers"]["If-Match"] for seen in self.seen]

    def error_of_set(self, *script):
        return self.error_of(lambda: self.connect(*script).set("c", 1, route="hook", id="a", after=timedelta()))

    def test_a_job_without_room_for_a_key_is_changed_at_its_version_at_once_and_a_lost_request_is_repeated(self):
        client = self.connect(FULL, BREAKS, (200, {**CREATED[1], "created": False}), retry_for=600)
        client.set("c", 1, route="r", id="a", after=timedelta())
        self.assertEqual(self.guards(), ["key", '"7"', '"7"'])

    def test_a_set_that_may_have_happened_is_not_sent_again_without_a_guard(self):
        for script, guards in [
            ([FULL, BREAKS, MISMATCH], ["key", '"7"', '"7"']),
            ([FULL, MISMATCH, BREAKS], ["key", '"7"', None]),
            ([BREAKS, FULL], ["key", "key"]),
        ]:
            error = self.error_of_set(*script, CREATED)
            self.assertEqual((error.may_have_taken_effect, error.is_transient, self.guards()), (True, True, guards))

    def test_a_schedule_without_room_for_a_key_is_changed_without_one(self):
        client = self.connect(refuses(429, "E009", 60), (200, {"status": "ok", "id": "a"}))
        self.assertTrue(client.schedules("c").delete("a"))
        self.assertEqual(self.guards(), ["key", None])

    def test_the_key_of_a_caller_is_never_dropped(self):
        api = self.connect(FULL, CREATED).api
        self.assertEqual(self.error_of(lambda: api.put_job("d", "c", "a", {}, idempotency_key="mine")).code, "E009")

    def test_a_set_gives_up_if_others_keep_changing_the_job(self):
        error = self.error_of_set(refuses(409, "E005", state="retrying", version=7))
        self.assertEqual((error.code, len(self.seen)), ("E005", 8))

    def test_everyday_values_are_converted(self):
        client, time = self.connect((200, {"results": []})), datetime(2030, 1, 1, tzinfo=UTC)
        client.schedule_many("c", [{"trigger_time": time, "meta": [time, Decimal("1.10"), UUID(int=0)]}])
        meta = ["2030-01-01T00:00:00+00:00", "1.10", str(UUID(int=0))]
        self.assertEqual(json.loads(self.seen[0]["body"]), [{"trigger_time": 1893456000000, "meta": meta}])
        self.assertRaisesRegex(ValueError, "zone", client.schedule_many, "c", [{"trigger_time": datetime(2030, 1, 1)}])
        self.assertRaisesRegex(TypeError, "tag", client.set, "c", 1, route="r", id="a", at=time, tag={})

    def test_a_search_continues_after_an_empty_page(self):
        client = self.connect((200, {"jobs": [], "cursor": "next"}), (200, {"jobs": [1], "cursor": None}))
        self.assertEqual(list(client.search({"route": "r"})), [1])
        self.assertTrue(self.seen[1]["path"].endswith("?route=r&limit=250&cursor=next"))

    def test_events_report_a_gap_and_no_cursor_skips_an_event(self):
        client = self.connect(
            (200, {"events": [], "gap": True, "more": True, "cursor": "1"}),
            (200, {"events": [{}, {}], "gap": False, "cursor": "2"}))
        events = [(event["job"], event["cursor"]) for event in islice(client.events(cursor="0"), 3)]
        self.assertEqual(events, [(None, "1"), ({}, "1"), ({}, "2")])

    def test_events_without_a_cursor_begin_at_the_first_iteration(self):
        events = self.connect(
            (200, {"events": [], "cursor": "1"}), (200, {"events": [{}], "gap": False, "cursor": "2"})).events()
        self.assertEqual(self.seen, [])
        self.assertEqual(next(events)["cursor"], "2")

    def test_a_plain_move_or_replace_without_a_key_gets_no_if_match_and_is_not_repeated(self):
        client = self.connect(FULL, BREAKS, FULL, BREAKS, CREATED)
        self.assertRaises(TimeMachineError, client.move, "c", "a", after=timedelta())
        self.assertRaises(TimeMachineError, client.replace, "c", 1, route="r", id="a", after=timedelta())
        self.assertEqual(self.guards(), ["key", None, "key", None])

    def test_a_bulk_operation_refuses_a_condition_without_a_value(self):
        start = self.connect(CREATED).operations().start
        for search in [{"collection": "c", "route": None}, {"tags": {"customer": None}}]:
            self.assertRaisesRegex(TypeError, "has no value", start, {"action": "delete", "filter": search})

    def test_a_cancel_by_tag_is_direct_until_a_try_may_have_taken_effect(self):
        client = self.connect(refuses(503, "E017"), (200, {"action": "cancel", "state": "done", "changed": 5}))
        self.assertEqual(client.cancel_all("customer", "7")["changed"], 5)
        self.assertEqual([request["headers"]["Time-Machine-Direct"] for request in self.seen], ["true", "repeat"])

    def test_a_cancel_by_tag_keeps_the_warning_of_its_start(self):
        client = self.connect((201, {"id": "a", "state": "running", "warning": "low"}), (200, {"id": "a", "state": "done"}))
        self.assertEqual(client.cancel_all("customer", "7").get("warning"), "low")

    def test_a_cancel_by_tag_fails_if_its_operation_is_stopped(self):
        client = self.connect((200, {"id": "a", "action": "cancel", "state": "stopped"}))
        error = self.error_of(lambda: client.cancel_all("customer", "7"))
        self.assertEqual((error.details, error.may_have_taken_effect, error.is_transient), ({"operation": "a"}, True, False))

    def test_a_set_while_the_old_job_runs_becomes_a_debounce_and_says_so(self):
        retrying, running = (refuses(409, "E005", state=state, version=7) for state in ("retrying", "claimed"))
        outcome = self.connect(retrying, running, CREATED).set("c", 1, route="r", id="a", after=timedelta())
        self.assertEqual((outcome, self.seen[-1]["headers"]["If-Match"]), ("replaced_while_running", None))
        self.assertTrue(self.seen[2]["path"].endswith("?debounce=true"))

    def test_the_wait_for_an_operation_that_is_not_done_raises(self):
        operations = self.connect((200, {"id": "a", "action": "cancel", "state": "incomplete"})).operations()
        self.assertEqual(self.error_of(lambda: operations.wait("a")).details, {"operation": "a"})

    def test_an_infinite_delay_is_refused(self):
        client = self.connect(CREATED)
        for value in (math.inf, -math.inf, math.nan):
            self.assertRaises(TypeError, client.set, "c", 1, route="r", id="a", after=value)
            self.assertRaises(TypeError, client.move, "c", "a", after=value)
            self.assertRaises(ValueError, client.schedule, "c", 1, route="r", after=timedelta(), expire_after=value)
            self.assertRaises(ValueError, client.schedule_many, "c", [{"delay_ms": value}])
            self.assertRaises(TypeError, RetryLater, value)
        self.assertRaisesRegex(ValueError, "infinite", RetryLater, timedelta.max)
        self.assertRaisesRegex(ValueError, "infinite", Postpone, timedelta.max)
        self.assertEqual(self.seen, [])

    def connect_with_lane(self, *script):
        client = self.connect(CREATED, *script)
        client.schedule("c", 1, route="r", id="a", lane="k", after=timedelta())
        return client

    def test_a_call_without_the_key_of_the_lane_raises(self):
        for method in ("get", "cancel", "run", "give_up", "redrive", "replay", "move"):
            call = getattr(self.connect_with_lane(MISSING, counts(1)), method)
            with self.assertRaisesRegex(ValueError, "Pass the lane's key"):
                call("c", "a", **({"after": timedelta()} if method == "move" else {}))
            self.assertTrue(self.seen[2]["path"].endswith("?collection=c&id_prefix=%7B&lane_id=a"))

    def test_a_job_is_missing_only_if_no_lane_can_have_it(self):
        client = self.connect_with_lane(
            MISSING, counts(0), MISSING, MISSING, counts(0),
            MISSING, counts(0, exact=False), MISSING, refuses(403, "E025"))
        for collection, id in [("other", "a"), ("c", "{k}b"), ("c", "b")]:
            self.assertEqual(client.cancel(collection, id), "not_found")
        for _ in range(2):
            self.assertRaisesRegex(ValueError, "Pass the lane's key", client.cancel, "c", "b")

    def test_a_miss_looks_once_for_lanes_that_another_process_has_written(self):
        client = self.connect(MISSING, counts(1), MISSING, counts(0), MISSING)
        self.assertRaisesRegex(ValueError, "Pass the lane's key", client.cancel, "c", "a")
        self.assertEqual([client.cancel("other", id) for id in "ab"], ["not_found", "not_found"])

    def test_a_finished_job_does_not_hide_one_with_the_same_id_in_a_lane(self):
        client = self.connect_with_lane(refuses(409, "E006", state="delivered"), counts(1))
        self.assertRaisesRegex(ValueError, "Pass the lane's key", client.cancel, "c", "a")

    def sizes(self):
        return [len(json.loads(request["body"])) for request in self.seen]

    def test_a_long_batch_is_read_and_sent_a_page_at_a_time(self):
        client, sent_counts = self.connect(accepts(10_000), accepts(10_000), accepts(5_000)), set()
        results = client.schedule_many("c", (sent_counts.add(len(self.seen)) or {} for _ in range(25_000)))
        self.assertEqual((self.sizes(), sent_counts), ([10_000, 10_000, 5_000], {0, 1, 2}))
        self.assertEqual([result["index"] for result in results], list(range(25_000)))
        self.assertEqual([result["index"] for result in (results[-1], *results[9_999:10_001])], [24_999, 9_999, 10_000])

    def test_large_jobs_make_the_pages_shorter(self):
        self.connect(accepts(83), accepts(17)).schedule_many("c", [{"meta": "é" * 100_000}] * 100)
        self.assertEqual(self.sizes(), [83, 17])

    def test_a_failure_halfway_ends_a_batch_with_a_result_for_each_job(self):
        for jobs, count, code in [
            (({"meta": object() if number == 11_000 else 1} for number in range(25_000)), 25_000, "E001"),
            (({"meta": 1 // (11_000 - number)} for number in range(25_000)), 11_001, "E001"),
            ([{}] * 25_000, 25_000, "E025"),
        ]:
            with self.assertRaises(BatchError) as caught:
                self.connect(accepts(10_000), refuses(403, "E025")).schedule_many("c", jobs)
            codes = [result.get("code") for result in caught.exception.results]
            self.assertEqual(codes, [None] * 10_000 + [code] * (count - 10_000))
            self.assertIsNotNone(caught.exception.__cause__)

    def test_a_timer_that_is_set_by_its_full_id_stays_in_its_lane(self):
        stored = (200, {"id": "{k}a", "created": False, "lane": {"key": "k", "concurrency": 4}})
        client = self.connect(stored, stored, MISSING, stored)
        for id in ("{k}a", "{k}b"):
            client.set("c", 1, route="r", id=id, after=timedelta())
        self.assertEqual([json.loads(seen["body"]).get("lane") for seen in self.seen[1::2]], [{"key": "k"}, None])
