"""Run with: python3 -m unittest"""
import json
import queue
import threading
import unittest
from concurrent.futures import FIRST_COMPLETED, Future, wait
from types import SimpleNamespace
from unittest import mock

from test_node import PATIENCE, job_of
from time_machine_client import TimeMachine, TimeMachineError


class ReceiptTests(unittest.TestCase):
    """A running worker. The test answers each of its requests, and moves its clock."""

    def setUp(self):
        self.now = 0
        self.open = {action: queue.SimpleQueue() for action in ["pull", "extend", "settle"]}
        self.warnings = queue.SimpleQueue()
        self.stop = threading.Event()
        self.last_pull = Future()
        self.enterContext(mock.patch("time.monotonic", lambda: self.now))
        for name, value in {
            "worker.receipts.monotonic": lambda: self.now,
            "worker.receipts.sleep": lambda _: None,
            "retries.try_once": self.serve,
            "worker.attempts.monotonic": lambda: self.now,
            "worker.logs.log.warning": lambda *parts: self.warnings.put(parts[-1]),
        }.items():
            self.enterContext(mock.patch(f"time_machine_client.{name}", value))
        client = TimeMachine(["http://a", "http://b"])
        options = {"slots": 2, "stop": self.stop, "lease_process": False}
        self.worker = threading.Thread(target=client.work, args=["r", lambda *_: None], kwargs=options)
        self.worker.start()

    def tearDown(self):
        self.stop.set()
        self.last_pull.set_result({"jobs": []})
        self.worker.join()

    def serve(self, url, request, _connections):
        action = request.target.rsplit("/", 1)[1]
        response = Future()
        header = request.headers.get("Time-Machine-Receipts")
        self.open[action].put(SimpleNamespace(url=url, header=header, body=json.loads(request.body), response=response))
        responses = [response, self.last_pull] if action == "pull" else [response]
        return wait(responses, return_when=FIRST_COMPLETED).done.pop().result()

    def answer(self, action, body, after=0):
        request = self.open[action].get(timeout=PATIENCE)
        self.now += after
        request.response.set_result(body)
        return request

    def give(self, *names, awaits_receipts=True, after=0):
        jobs = [job_of(name) for name in names]
        return self.answer("pull", {"jobs": jobs, "awaits_receipts": awaits_receipts}, after)

    def confirm(self, *statuses, after=0):
        return self.answer("extend", {"results": [{"status": status, "lease_ms": 5000} for status in statuses]}, after)

    def assert_reported(self, lease, outcome):
        settle = self.answer("settle", {"results": [{"status": "settled"}]})
        self.assertEqual(settle.body["jobs"], [{"lease": lease, "outcome": outcome}])

    def test_the_result_of_its_receipt_decides_about_a_job(self):
        for status, outcome in [("cancelled", "release"), ("held", "done"), ("timed_out", "release")]:
            pull = self.give("lost", "a")
            receipt = self.confirm("lost", status)
            self.assertEqual((pull.header, receipt.header, receipt.url), ("true", "true", pull.url))
            self.assertNotIn("lease_ms", receipt.body)
            self.assert_reported("a", outcome)

    def test_a_held_job_runs_while_the_receipt_of_another_is_repeated_on_the_next_node(self):
        self.give("a", "b")
        first = self.confirm("unavailable", "held")
        self.assert_reported("b", "done")
        second = self.confirm("held")
        self.assertNotEqual(first.url, second.url)
        self.assertEqual(second.body["leases"], ["a"])
        self.assert_reported("a", "done")

    def test_a_receipt_leaves_a_node_that_fails(self):
        self.give("a")
        failed = self.open["extend"].get(timeout=PATIENCE)
        failed.response.set_exception(TimeMachineError("No response."))
        self.assertNotEqual(self.confirm("held").url, failed.url)
        self.assert_reported("a", "done")

    def test_a_job_does_not_begin_on_a_response_that_has_used_up_half_of_its_lease(self):
        self.give("a")
        self.confirm("held", after=2.5)
        self.confirm("cancelled")
        self.assert_reported("a", "release")

    def test_a_job_whose_receipt_gets_no_result_is_released(self):
        self.give("a")
        self.confirm("unavailable", after=5)
        self.assert_reported("a", "release")

    def test_a_stop_releases_the_jobs_that_wait_for_their_receipt(self):
        self.give("a")
        receipt = self.open["extend"].get(timeout=PATIENCE)
        self.stop.set()
        receipt.response.set_result({"results": [{"status": "held", "lease_ms": 5000}]})
        self.assert_reported("a", "release")

    def test_a_worker_whose_receipts_are_too_late_pulls_without_them_for_a_minute(self):
        for _ in range(2):
            self.assertEqual(self.give("a").header, "true")
            self.confirm("lost")
        self.assertIn("without receipts", self.warnings.get(timeout=PATIENCE))
        self.give()
        self.assertIsNone(self.give(after=60).header)
        self.assertEqual(self.give().header, "true")

    def test_the_jobs_of_a_slow_plain_pull_are_extended_before_they_begin(self):
        self.give("lost", "a", awaits_receipts=False, after=3)
        self.confirm("lost", "held")
        self.assert_reported("a", "done")
