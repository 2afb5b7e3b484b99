"""Run with: python3 -m unittest"""
import io
import json
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from itertools import count
from unittest import mock

from time_machine_client import TimeMachine
from time_machine_client.api import RESPONSE_MARKS
from time_machine_client.gatherer import Gatherer
from time_machine_client.tries import error_of

PATIENCE = 300


def schedule(client, job_id, meta=1):
    return client.schedule("c", meta, id=job_id, route="hook", after=timedelta())["id"]


def line_of(index, job_id):
    return json.dumps({"index": index, "status": 201, "body": {"id": job_id, "created": True}}).encode() + b",\n"


def succeeds(calls):
    return io.BytesIO(b"".join(line_of(index, call["create"]["id"]) for index, call in enumerate(calls)))


class GathererTests(unittest.TestCase):
    def replace_network(self, send):
        for module in ("gatherer", "retries"):
            self.enterContext(mock.patch(f"time_machine_client.{module}.try_once", send))

    def schedule_all(self, ids, respond, meta=1, call=schedule, client=None, **options):
        """Starts each call when the one before it waits or was sent. Responses come only after the last call."""
        self.gatherings, self.keys = [], []
        arrived, may_respond, join = threading.Semaphore(0), threading.Event(), Gatherer._join

        def send(_url, request, _connections):
            body = json.loads(request.body)
            if request.read_body:
                self.gatherings.append(body)
                return request.read_body(respond(body))
            self.keys.append(request.headers["Idempotency-Key"])
            arrived.release()
            may_respond.wait(PATIENCE)
            return body

        self.replace_network(send)
        self.enterContext(mock.patch("time_machine_client.gatherer.PATIENCE_SECONDS", PATIENCE))
        self.enterContext(mock.patch.object(Gatherer, "_join", lambda *args: (join(*args), arrived.release())[0]))
        client = client or TimeMachine("http://a", **{"retry_for": PATIENCE, **options})
        threads, results = self.enterContext(ThreadPoolExecutor(len(ids))), []
        for job_id in ids:
            results.append(threads.submit(call, client, job_id, meta))
            self.assertTrue(arrived.acquire(timeout=PATIENCE))
        may_respond.set()
        return results

    def assert_scheduled(self, ids, respond, **options):
        results = self.schedule_all(ids, respond, **options)
        self.assertEqual("".join(result.result(PATIENCE) for result in results), ids)

    def test_the_first_call_goes_alone_and_the_others_share_a_request_with_their_own_traces(self):
        traces = count()
        self.assert_scheduled("abc", succeeds, traceparent=lambda: str(next(traces)))
        self.assertEqual([[call["traceparent"] for call in calls] for calls in self.gatherings], [["1", "2"]])

    def test_a_gathering_has_a_limited_size_and_gathering_can_be_turned_off(self):
        for meta_bytes, gather, sizes in [(8000, True, [8, 2]), (9000, True, []), (1, False, [])]:
            self.assert_scheduled("abcdefghijk", succeeds, meta="x" * meta_bytes, gather=gather)
            self.assertEqual([len(calls) for calls in self.gatherings], sizes)

    def test_after_a_lost_response_each_call_is_repeated_alone_with_its_key(self):
        for respond in (lambda _: io.BytesIO(b'{"index":0,"sta'), mock.Mock(side_effect=error_of("", 504, "", {}))):
            self.assert_scheduled("abc", respond)
            self.assertCountEqual(self.keys[1:], [call["idempotency_key"] for call in self.gatherings[0]])

    def test_an_address_that_refuses_gatherings_gets_single_calls_even_without_retries(self):
        self.assert_scheduled("abc", mock.Mock(side_effect=error_of("", 405, "", {})), retry_for=0)
        self.assertEqual((len(self.gatherings), len(self.keys)), (1, 3))

    def test_a_call_ends_while_its_neighbour_still_waits(self):
        may_finish = threading.Event()

        def lines():
            yield line_of(1, "c")
            may_finish.wait(PATIENCE)
            yield from (line_of(0, "b"), b"")

        _, slow, quick = self.schedule_all("abc", lambda _: mock.Mock(readline=mock.Mock(side_effect=lines())))
        self.assertEqual((quick.result(PATIENCE), slow.done()), ("c", False))
        may_finish.set()
        self.assertEqual(slow.result(PATIENCE), "b")

    def test_each_operation_that_changes_one_job_is_gathered(self):
        prefix = "POST /job/{db}/{collection}/{id}/"
        actions = [key.removeprefix(prefix) for key in RESPONSE_MARKS if key.startswith(prefix)]
        job = {"meta": 1, "route": "hook", "after": timedelta()}
        arguments = {"schedule": job, "set": job, "replace": job, "debounce": {**job, "wait_max": timedelta(seconds=1)},
                     "move": {"after": timedelta(seconds=2)}}

        def call(client, name, _meta):
            return getattr(client, name.replace("-", "_"))("c", id="a/?", **arguments.get(name, {}))

        def respond(calls):
            return io.BytesIO(b"".join(line_of(index, "a/?") for index in range(len(calls))))

        for result in self.schedule_all(["schedule", "debounce", "set", "replace", *actions], respond, call=call):
            result.result(PATIENCE)
        [calls] = self.gatherings
        self.assertEqual([one["action"] for one in calls], ["put"] * 3 + actions)
        self.assertEqual({one["id"] for one in calls}, {"a/?"})
        self.assertEqual((calls[0]["debounce"], calls[0]["wait_max_ms"]), (True, 1000))
        self.assertEqual(calls[3 + actions.index("move")]["body"]["delay_ms"], 2000)

    def test_a_change_that_requires_one_version_is_gathered_and_one_with_another_condition_is_sent_alone(self):
        def put(client, job_id, condition):
            return client._sets.put_job("db", "c", job_id, {"id": job_id}, if_match=condition)["id"]

        def respond(calls):
            return io.BytesIO(b"".join(line_of(index, call["id"]) for index, call in enumerate(calls)))

        for condition, versions in [('"7"', [[7, 7]]), ('"1", "2"', [])]:
            self.assert_scheduled("abc", respond, call=put, meta=condition)
            self.assertEqual([[call["if_version"] for call in calls] for calls in self.gatherings], versions)

    def test_changes_of_schedules_share_a_request_and_one_whose_response_is_left_out_gets_it_alone(self):
        def put(client, schedule_id, _meta):
            return client.schedules("c").put(schedule_id, {"id": schedule_id, "cron": "@daily", "route": "hook"})["id"]

        lines = line_of(0, "b") + b'{"index":1,"status":303,"body":{}}\n'
        self.assert_scheduled("abc", lambda _: io.BytesIO(lines), call=put, traceparent=lambda: "trace", retry_for=0)
        [[first, second]] = self.gatherings
        self.assertCountEqual(first, ["action", "body", "id", "idempotency_key"])
        self.assertEqual(self.keys[1:], [second["idempotency_key"]])
