"""Run with: python3 -m unittest. These tests have only what the scenarios in tests/Workers.Tests lack."""
import asyncio
import io
import json
import logging
import os
import subprocess
import sys
import threading
from contextlib import asynccontextmanager, contextmanager, suppress
from datetime import timedelta
from pathlib import Path

from test_node import PATIENCE, REFUSAL, NodeTests, job_of, wait_for
from time_machine_client import (
    Decline,
    JobLogFilter,
    Postpone,
    RetryLater,
    TimeMachine,
    TimeMachineError,
    current_job,
    report_progress,
    worker_health,
)


def succeed(_job, _cancelled):
    return None


def functions_of(report):
    return [line.rsplit(" ", 1)[1] for line in report["error_stack"].split("\n")]


class Unprintable(Exception):
    def __str__(self):
        raise SystemExit

    def __bool__(self):
        raise SystemExit


class WithoutDelay(RetryLater):
    def __init__(self):
        pass


class FailureTests(NodeTests):
    def report_after(self, error):
        def handler(_job, _cancelled):
            raise error

        self.work(handler, job_of("a"))
        return self.node.report_of("a")

    def test_an_exit_with_half_a_character_fails_only_its_attempt(self):
        report = self.report_after(SystemExit("\ud800"))
        self.assertEqual((report["outcome"], report["error"], report["error_type"]), ("retry", "?", "SystemExit"))

    def test_an_error_whose_own_code_fails_gives_its_type(self):
        self.assertEqual(self.report_after(Unprintable())["error"], "test_worker.Unprintable")

    def test_a_delay_is_limited_to_a_day(self):
        self.assertEqual(self.report_after(RetryLater(timedelta(days=9)))["delay_ms"], 86_400_000)

    def test_a_postponement_of_a_week_is_cut_and_the_log_says_so(self):
        with self.assertLogs("time_machine_client") as logs:
            self.assertEqual(self.report_after(Postpone(timedelta(days=7)))["delay_ms"], 86_400_000)
        self.assertIn("c/a runs again after a day", "".join(logs.output))

    def test_a_retry_without_its_delay_gets_the_backoff(self):
        self.assertNotIn("delay_ms", self.report_after(WithoutDelay()))

    def test_the_members_of_a_group_and_a_cycle_of_causes_are_listed_once(self):
        first, second = KeyError("k"), OSError()
        group = ExceptionGroup("both", [first, second])
        first.__cause__ = group
        self.assertEqual(
            self.report_after(group)["error"], "both (2 sub-exceptions); caused by KeyError: 'k'; caused by OSError")

    def test_a_long_failure_keeps_its_reason_and_its_first_and_last_frames(self):
        def descend(depth):
            if depth == 0:
                raise ValueError("€" * 2000)
            descend(depth - 1)

        began = threading.Event()
        self.work(lambda _, cancelled: began.set() or (cancelled.wait() and descend(20)), job_of("a"))
        began.wait(PATIENCE)
        self.node.responses["extend"] = lambda _: (200, {"results": [{"status": "cancelled", "lease_ms": 600_000}]})
        report = self.node.report_of("a")
        self.assertRegex(report["error"], r"^€+ \(the job had to stop, because a client has cancelled it\)$")
        self.assertLessEqual(len(report["error"].encode()), 1024)
        self.assertEqual(functions_of(report), [*["descend"] * 7, "frames", "descend", "<lambda>"])

    def test_a_stack_begins_in_the_innermost_cause_and_lacks_the_frames_of_the_client(self):
        def connect():
            report_progress(object())

        def save(_job, _cancelled):
            try:
                connect()
            except Exception as error:
                raise OSError("Not saved.") from error

        self.work(save, job_of("a"))
        report = self.node.report_of("a")
        self.assertEqual(functions_of(report)[-3:], ["connect", "save", "save"])
        self.assertNotIn("time_machine_client", report["error_stack"])
        self.assertRegex(report["error"], "^Not saved; caused by ")

    def test_a_generator_does_not_count_as_done(self):
        self.work(lambda *_: (step for step in "ab"), job_of("a"))
        self.assertEqual(self.node.report_of("a")["error_type"], "TypeError")

    def test_a_handler_may_change_its_job(self):
        self.work(lambda job, _: job.clear(), job_of("a"))
        self.assertEqual(self.node.report_of("a")["outcome"], "done")


class ResponseTests(NodeTests):
    def test_a_worker_outlasts_responses_of_the_wrong_shape(self):
        def first_odd(action, bodies):
            usual = self.node.responses[action]
            self.node.responses[action] = lambda body: (200, bodies.pop()) if bodies else usual(body)

        first_odd("pull", [{"jobs": None}, {"jobs": [{"id": 1}]}, {"awaits_receipts": True}, b"[" * 100_000])
        first_odd("settle", [{"results": []}, {"results": [{"status": "ok"}]}])
        self.work(succeed, job_of("a"))
        wait_for(lambda: len(self.node.bodies("settle")) == 3)

    def test_a_worker_leaves_an_address_that_returns_error_pages(self):
        broken = self.start_node()
        broken.responses = dict.fromkeys(broken.responses, lambda _: (500, b"<html>"))
        self.client = TimeMachine([broken.url, self.node.url])
        self.patch("calls.random.randrange", lambda _: 0)
        self.work(succeed, job_of("a"))
        self.assertEqual((self.node.report_of("a")["outcome"], len(broken.requests)), ("done", 1))

    def test_a_report_that_a_proxy_rejects_is_sent_alone_and_then_without_its_texts(self):
        self.patch("run.SENDERS", 1)
        usual = self.node.responses["settle"]

        def filtered(body):
            if all(len(earlier["jobs"]) == 1 for earlier in self.node.bodies("settle")):
                return 503, b""  # The outage lasts until both reports share a request.
            return (403, b"<html>") if "DROP" in str(body) else usual(body)

        def handler(job, _cancelled):
            report_progress(job["id"].upper())
            raise ValueError(job["id"].upper())

        self.node.responses["settle"] = filtered
        self.work(handler, job_of("drop"), job_of("good"))
        bare = {"lease": "drop", "outcome": "retry", "error": "A proxy has refused the error text."}
        wait_for(lambda: bare in self.node.reports())
        last_requests = [[one["error"] for one in body["jobs"]] for body in self.node.bodies("settle")[-3:]]
        self.assertCountEqual(last_requests, [["DROP"], ["GOOD"], [bare["error"]]])

    def test_a_worker_is_unhealthy_while_its_reports_fail(self):
        self.patch("logs.UNHEALTHY_AFTER", 0)
        usual = self.node.responses["settle"]
        self.node.responses["settle"] = lambda _: (403, b"<html>")
        self.work(succeed, job_of("a"))
        wait_for(lambda: "could not be settled" in str(worker_health().problems))
        self.node.responses["settle"] = usual
        wait_for(lambda: worker_health().is_healthy)

    def test_a_refusal_ends_all_standalone_workers_of_the_process_with_its_error(self):
        first = self.work(succeed, stop=None, name="first")
        wait_for(lambda: self.node.bodies("pull"))
        self.node.responses["pull"] = lambda body: REFUSAL if body["worker"] == "second" else self.node.pull(body)
        second = self.work(succeed, stop=None, name="second")
        self.assertEqual([ended.exception(PATIENCE).code for ended in (first, second)], ["E024", "E024"])


class ProgressTests(NodeTests):
    def test_a_progress_is_a_copy_and_is_sent_only_until_it_is_stored(self):
        self.patch("leases.RENEW_EVERY_MAX", 0)
        self.patch("jobs.PROGRESS_EVERY", 0)

        def handler(_job, _cancelled):
            rows = [1]
            report_progress(rows)
            rows.append(2)
            wait_for(lambda: any("progress" in body for body in self.node.bodies("extend")))
            wait_for(lambda: len(self.node.bodies("extend")) >= 3 and "progress" not in self.node.bodies("extend")[-1])

        self.work(handler, job_of("a"))
        self.assertEqual(self.node.report_of("a"), {"lease": "a", "outcome": "done"})
        sent = [one for body in self.node.bodies("extend") for one in body.get("progress", [])]
        self.assertEqual(sent, [{"lease": "a", "sequence": 1, "value": [1]}])

    def test_a_progress_waits_until_a_plain_extend_has_had_a_result(self):
        self.patch("jobs.PROGRESS_EVERY", 0)
        usual = self.node.responses["extend"]
        unavailable = (200, {"results": [{"status": "unavailable"}]})
        self.node.responses["extend"] = lambda body: unavailable if "progress" in body else usual(body)

        def last_three():
            return ["progress" in body for body in self.node.bodies("extend")[-3:]]

        def handler(_job, _cancelled):
            report_progress(1)
            wait_for(lambda: last_three() == [True, False, True])

        self.work(handler, job_of("a"))
        self.assertEqual(self.node.report_of("a")["outcome"], "done")

    def test_a_progress_may_have_64_levels(self):
        self.work(lambda job, _: report_progress(json.loads("[" * job["meta"] + "]" * job["meta"])),
                  job_of("a", meta=64), job_of("b", meta=65))
        self.assertEqual([self.node.report_of(name)["outcome"] for name in "ab"], ["done", "retry"])

    def test_a_progress_that_a_node_would_refuse_is_an_error_of_the_handler(self):
        values = {"none": None, "large": "€" * 341, "nan": float("nan"), "half": "\ud800", "largest": "x" * 1022}
        self.work(lambda job, _: report_progress(values[job["id"]]), *map(job_of, values))
        self.assertEqual([self.node.report_of(name)["outcome"] for name in values], ["retry"] * 4 + ["done"])
        self.assertRaisesRegex(RuntimeError, "running job", report_progress, 1)


class ViewTests(NodeTests):
    def test_middleware_surrounds_the_handler_and_may_change_its_outcome(self):
        steps = []

        @contextmanager
        def outer(job):
            steps.append(f"outer {current_job()['id']}")
            try:
                yield
            except KeyError as error:
                raise Decline(f"No {job['id']}.") from error

        @contextmanager
        def inner(_job):
            steps.append("inner")
            yield

        self.work(lambda *_: {}["type"], job_of("a"), middleware=[outer, inner])
        self.assertEqual((self.node.report_of("a")["outcome"], steps), ("decline", ["outer a", "inner"]))

    def test_log_records_have_their_job_and_attempt(self):
        lines = logging.StreamHandler(io.StringIO())
        lines.addFilter(JobLogFilter())
        lines.setFormatter(logging.Formatter("%(job_route)s %(job_collection)s %(job_id)s %(job_attempt)s %(message)s"))
        shop = logging.Logger("shop")
        shop.addHandler(lines)
        self.work(lambda *_: shop.warning("inside"), job_of("a", attempt=3))
        self.node.report_of("a")
        shop.warning("outside")
        self.assertEqual(lines.stream.getvalue(), "r c a 3 inside\n- - - - outside\n")

    def test_an_embedded_worker_is_unhealthy_while_it_is_refused(self):
        self.assertEqual(worker_health().problems, ("No worker is running.",))
        self.node.responses["pull"] = lambda _: REFUSAL
        self.work(succeed, embedded=True)
        wait_for(lambda: "E024" in str(worker_health().problems))
        self.node.responses["pull"] = self.node.pull
        wait_for(lambda: worker_health().is_healthy)

    def test_a_worker_is_unhealthy_while_it_has_an_abandoned_handler(self):
        self.patch("attempts.ABANDON_AFTER", 0)
        began, may_end = threading.Event(), threading.Event()
        self.work(lambda *_: began.set() or may_end.wait(), job_of("a"))
        began.wait(PATIENCE)
        self.node.responses["extend"] = lambda _: (200, {"results": [{"status": "timed_out"}]})
        self.assertIn("timeout", self.node.report_of("a")["error"])
        self.assertEqual(worker_health().problems, ("Worker of the route r: 1 handlers are abandoned.",))
        may_end.set()
        wait_for(lambda: worker_health().is_healthy)


class AsyncTests(NodeTests):
    def test_async_handlers_share_a_loop_inside_both_kinds_of_middleware(self):
        barrier, steps = asyncio.Barrier(2), []

        @asynccontextmanager
        async def note(job):
            yield
            steps.append(job["id"] == current_job()["id"])

        async def handler(_job, _cancelled):
            await barrier.wait()
            raise KeyError

        self.work(handler, job_of("a"), job_of("b"), middleware=[note, lambda _: suppress(KeyError)])
        self.assertEqual([self.node.report_of(name)["outcome"] for name in "ab"], ["done", "done"])
        self.assertEqual(steps, [True, True])

    def test_the_coroutine_of_a_lambda_is_awaited_and_its_exit_fails_only_its_job(self):
        async def leave():
            raise SystemExit(current_job()["id"])

        async def leave_in_task():
            await asyncio.create_task(leave())

        self.work(lambda *_: leave_in_task(), job_of("a"), job_of("b"), slots=1)
        self.assertEqual([self.node.report_of(name)["error"] for name in "ab"], ["a", "b"])

    def test_calls_that_hang_on_threads_leave_room_for_others_and_do_not_keep_the_process_alive(self):
        barrier = threading.Barrier(40)

        def meet():
            barrier.wait(PATIENCE)
            raise KeyError(threading.current_thread().daemon)

        self.work(lambda *_: asyncio.to_thread(meet), *(job_of(str(index)) for index in range(40)), slots=40)
        self.assertEqual({self.node.report_of(str(index))["error"] for index in range(40)}, {"True"})

    def test_an_attempt_whose_call_hangs_on_a_thread_is_abandoned(self):
        self.patch("attempts.ABANDON_AFTER", 0.5)
        began, may_end = threading.Event(), threading.Event()
        self.addCleanup(may_end.set)

        async def handler(_job, _cancelled):
            await asyncio.to_thread(lambda: began.set() or may_end.wait())

        self.work(handler, job_of("a"))
        began.wait(PATIENCE)
        self.node.responses["extend"] = lambda _: (200, {"results": [{"status": "timed_out"}]})
        self.assertIn("has not ended", self.node.report_of("a")["error"])
        self.node.jobs += [job_of("again", webhook_id="w-a")]
        self.assertEqual(self.node.report_of("again")["outcome"], "decline")
        self.assertFalse(worker_health().is_healthy)
        may_end.set()
        wait_for(lambda: worker_health().is_healthy)

    def test_a_job_that_a_blocked_loop_keeps_from_beginning_is_released(self):
        began, may_end = [], threading.Event()

        async def handler(job, _cancelled):
            began.append(job["id"])
            may_end.wait()

        self.work(handler, job_of("a"), job_of("b"))
        wait_for(lambda: began)
        self.patch("attempts.BEGIN_WITHIN", 0)
        self.assertEqual(self.node.report_of("b")["outcome"], "release")
        may_end.set()
        self.assertEqual((self.node.report_of("a")["outcome"], began), ("done", ["a"]))

    def test_a_worker_on_the_loop_of_an_application_stops_in_order_when_its_task_is_cancelled(self):
        async def application():
            began = asyncio.Event()

            async def handler(_job, _cancelled):
                began.set()
                await asyncio.Event().wait()

            worker = asyncio.create_task(self.client.work_async("r", handler, embedded=True, stop_within=0))
            await began.wait()
            worker.cancel()
            await asyncio.wait([worker])
            return worker.cancelled()

        self.patch("run.LAST_REPORTS_WAIT", PATIENCE)
        self.node.jobs += [job_of("a")]
        self.assertTrue(asyncio.run(application()))
        self.assertEqual([report["outcome"] for report in self.node.reports()], ["postpone"])

    def test_a_standalone_worker_on_a_loop_raises_a_refusal(self):
        self.node.responses["pull"] = lambda _: REFUSAL
        self.assertRaises(TimeMachineError, asyncio.run, self.client.work_async("r", succeed, lease_process=False))

    def test_the_sample_of_the_guide_continues_at_its_progress(self):
        package = Path(__file__).resolve().parent
        self.node.jobs += [job_of("a", collection="exports", meta={"pages": 3}, progress=2)]
        self.node.responses["settle"] = self.give_back_released(self.node.jobs[0])
        sample = self.enterContext(subprocess.Popen(
            [sys.executable, package.parents[2] / "docs/samples/clients/async_worker.py"],
            stderr=subprocess.PIPE, text=True,
            env={**os.environ, "PYTHONPATH": str(package), "TIME_MACHINE_URLS": self.node.url}))
        self.addCleanup(sample.terminate)
        self.assertEqual(next(line for line in sample.stderr if "page" in line), "INFO a 1 page 2 is exported\n")

    def give_back_released(self, job):
        """On a busy machine, a worker may release its job."""
        def settle(body):
            self.node.jobs += [job for report in body["jobs"] if report["outcome"] == "release"]
            return 200, {"results": [{"status": "settled"}] * len(body["jobs"])}

        return settle
