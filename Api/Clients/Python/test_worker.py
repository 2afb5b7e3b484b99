"""Run with: python3 -m unittest"""
import logging
import os
import signal
import threading
import unittest
from datetime import timedelta
from unittest import mock

from time_machine_client import GiveUp, RetryLater, TimeMachineError
from time_machine_client.worker import WorkerRun


def job_of(name, lease_ms=600_000):
    return {"lease": name, "collection": "c", "id": name, "meta": 1, "lease_ms": lease_ms, "timeout_ms": 3_600_000}


def until_cancelled(_job, cancelled):
    cancelled.wait()
    raise InterruptedError


class Node:
    """Has some jobs, and stops its worker when all of them are settled."""

    def __init__(self, jobs, extended="held", settled=()):
        self.jobs, self.extended, self.settled, self.left = jobs, extended, list(settled), len(jobs)
        self.maxes, self.reports, self.stop, self.lock = [], [], threading.Event(), threading.Lock()

    def pull_jobs(self, _db, _route, body, **_headers):
        self.maxes.append(body["max"])
        if not self.jobs:
            self.stop.wait()
        jobs, self.jobs = self.jobs[:body["max"]], self.jobs[body["max"]:]
        return {"jobs": jobs}

    def extend_leases(self, _db, _route, body):
        return {"results": [{"status": self.extended} for _ in body["leases"]]}

    def settle_jobs(self, _db, _route, body):
        with self.lock:
            status = self.settled.pop(0) if self.settled else "settled"
            self.reports += body["jobs"]
            self.left -= 0 if status == "unavailable" else len(body["jobs"])
            if self.left == 0:
                self.stop.set()
        return {"results": [{"status": status} for _ in body["jobs"]]}

    def work(self, handler, slots=16, stop_within=600):
        WorkerRun(self, self, None, "d", "r", handler, slots, "w", stop_within).run(self.stop)
        return sorted(self.reports, key=lambda report: report["lease"])


class WorkerTests(unittest.TestCase):
    def setUp(self):
        logging.getLogger("time_machine_client").addHandler(logging.NullHandler())

    def test_each_way_in_which_a_handler_ends_becomes_a_report(self):
        later = RetryLater(timedelta(days=9), "busy")
        errors = {"exits": SystemExit("\ud800"), "never": GiveUp("gone"), "later": later}

        def handler(job, _cancelled):
            if job["id"] in errors:
                raise errors[job["id"]]

        self.assertEqual(Node([job_of(name) for name in ["done", *errors]]).work(handler), [
            {"lease": "done", "outcome": "done"},
            {"lease": "exits", "outcome": "retry", "error": "SystemExit: ?"},
            {"lease": "later", "outcome": "retry", "error": "RetryLater: busy", "delay_ms": 86_400_000},
            {"lease": "never", "outcome": "dead", "error": "GiveUp: gone"}])

    def test_a_worker_asks_only_for_its_free_slots(self):
        node, last = Node([job_of(name) for name in ["slow", "a", "b", "last"]]), threading.Event()
        node.work(lambda job, _: last.wait() if job["id"] == "slow" else job["id"] == "last" and last.set(), slots=2)
        self.assertEqual(node.maxes[:3], [2, 1, 1])

    def test_a_cancel_reaches_the_handler_and_the_report_says_why(self):
        self.assertIn("a client has cancelled it", Node([job_of("a")], "cancelled").work(until_cancelled)[0]["error"])

    def test_a_handler_is_cancelled_when_its_lease_cannot_be_extended(self):
        reports = Node([job_of("a", lease_ms=1)], "unavailable").work(until_cancelled)
        self.assertIn("may have lapsed", reports[0]["error"])

    def test_a_report_is_repeated_until_the_cluster_has_it(self):
        with self.assertLogs("time_machine_client") as logs:
            self.assertEqual(len(Node([job_of("a")], settled=["unavailable", "lost"]).work(lambda *_: None)), 2)
        self.assertIn("c/a is done, but its lease was lost", logs.output[0])

    @mock.patch("time_machine_client.worker.LAST_WAIT", 300)
    def test_sigterm_stops_the_worker_and_cancels_the_jobs_that_outlast_its_patience(self):
        node = Node([job_of("a")])

        def handler(job, cancelled):
            os.kill(os.getpid(), signal.SIGTERM)
            until_cancelled(job, cancelled)

        WorkerRun(node, node, None, "d", "r", handler, slots=1, name="w", stop_within=0).run(None)
        self.assertIn("the worker stops", node.reports[0]["error"])
        self.assertEqual(signal.getsignal(signal.SIGTERM), signal.SIG_DFL)

    def test_a_worker_whose_key_is_refused_ends_with_the_error(self):
        node, refusal = Node([]), TimeMachineError("No.")
        refusal.status = 403

        def refuse(*_, **_headers):
            raise refusal

        node.pull_jobs = refuse
        self.assertRaises(TimeMachineError, node.work, lambda *_: None)

    def test_an_asynchronous_handler_is_refused_instead_of_never_being_run(self):
        async def handler(_job, _cancelled):
            self.fail("It has run.")

        self.assertRaises(TypeError, Node([job_of("a")]).work, handler)
        coroutine = handler(None, None)
        self.addCleanup(coroutine.close)
        self.assertEqual(Node([job_of("a")]).work(lambda *_: coroutine)[0]["outcome"], "retry")

    def test_a_delay_of_a_wrong_type_fails_only_its_attempt(self):
        def handler(_job, _cancelled):
            raise RetryLater(30)

        self.assertIn("TypeError", Node([job_of("a")]).work(handler)[0]["error"])
