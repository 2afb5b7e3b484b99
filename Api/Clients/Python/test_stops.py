"""What the end of a handler means once it was told to stop."""
import asyncio
import threading
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext, suppress
from datetime import timedelta
from typing import Any

from test_node import PATIENCE, NodeTests, job_of, wait_for
from time_machine_client import DONE, GiveUp, PulledJob, RetryLater, worker_health


class StopTests(NodeTests):
    def respond_to_extends(self, status: str) -> None:
        result = {"status": status, "lease_ms": 600_000} if status == "cancelled" else {"status": status}
        self.node.responses["extend"] = lambda body: (200, {"results": [result] * len(body["leases"])})

    def outcome_after_stop(self, handler: Callable[..., object], *middleware: Any) -> str:
        def note(_job: PulledJob) -> AbstractContextManager[None]:
            began.set()
            return nullcontext()

        began = threading.Event()
        self.patch("attempts.ABANDON_AFTER", PATIENCE)
        self.patch("run.ABANDON_AFTER", PATIENCE)
        self.work(handler, job_of("a"), stop_within=0, middleware=[note, *middleware])
        began.wait(PATIENCE)
        self.stop.set()
        return self.node.report_of("a")["outcome"]


class ReturnTests(StopTests):
    def test_a_loop_that_ends_at_its_event_is_postponed(self) -> None:
        self.assertEqual(self.outcome_after_stop(lambda _, cancelled: wait_for(cancelled.is_set)), "postpone")

    def test_a_return_after_waiting_for_the_event_is_postponed(self) -> None:
        self.assertEqual(self.outcome_after_stop(lambda _, cancelled: cancelled.wait(PATIENCE)), "postpone")

    def test_a_suspect_job_is_postponed_as_soon_as_its_worker_stops(self) -> None:
        began = threading.Event()

        def handler(_job: PulledJob, cancelled: threading.Event) -> None:
            began.set()
            cancelled.wait(PATIENCE)

        self.work(handler, job_of("a", suspect=True), stop_within=10 * PATIENCE)
        began.wait(PATIENCE)
        self.stop.set()
        self.assertEqual(self.node.report_of("a")["outcome"], "postpone")

    def test_a_handler_that_returns_done_has_succeeded(self) -> None:
        self.assertEqual(self.outcome_after_stop(lambda _, cancelled: cancelled.wait(PATIENCE) and DONE), "done")

    def test_a_handler_that_has_not_seen_its_event_has_succeeded(self) -> None:
        def handler(_job: PulledJob, cancelled: threading.Event) -> None:
            threading.Event.wait(cancelled, PATIENCE)  # The worker does not notice a call of the base class.

        self.assertEqual(self.outcome_after_stop(handler), "done")

    def test_a_middleware_that_drops_the_error_does_not_make_a_success(self) -> None:
        def handler(_job: PulledJob, cancelled: threading.Event) -> None:
            cancelled.wait(PATIENCE)
            raise InterruptedError

        self.assertEqual(self.outcome_after_stop(handler, lambda _: suppress(Exception)), "postpone")

    def test_an_async_handler_that_catches_its_cancellation_is_postponed(self) -> None:
        async def handler(_job: PulledJob, _cancelled: threading.Event) -> None:
            with suppress(asyncio.CancelledError):
                await asyncio.Event().wait()

        self.assertEqual(self.outcome_after_stop(handler), "postpone")

    def test_a_hidden_coroutine_may_return_done(self) -> None:
        async def finish() -> object:
            with suppress(asyncio.CancelledError):
                await asyncio.Event().wait()
            return DONE

        self.assertEqual(self.outcome_after_stop(lambda *_: finish()), "done")

    def test_a_return_after_a_cancel_a_timeout_or_a_lost_lease_is_a_failure(self) -> None:
        self.work(lambda _, cancelled: cancelled.wait(PATIENCE))
        for status in ("cancelled", "timed_out", "lost"):
            self.respond_to_extends(status)
            self.node.jobs += [job_of(status)]
            report = self.node.report_of(status)
            self.assertEqual(report["outcome"], "retry")
            self.assertIn("return DONE", report["error"])


class GraceTests(StopTests):
    def test_an_error_during_the_time_to_finish_costs_no_attempt_unless_it_gives_up(self) -> None:
        errors = {"fails": OSError("The mailer is closed."), "never": GiveUp(), "later": RetryLater(timedelta())}
        began = []

        def handler(job: PulledJob, _cancelled: threading.Event) -> None:
            began.append(job["id"])
            self.stop.wait(PATIENCE)
            raise errors[job["id"]]

        self.work(handler, *map(job_of, errors), stop_within=PATIENCE)
        wait_for(lambda: len(began) == len(errors))
        self.stop.set()
        self.assertEqual([self.node.report_of(name)["outcome"] for name in errors], ["postpone", "dead", "postpone"])
        self.assertIn("The mailer is closed", self.node.report_of("fails")["error"])


class CancelTests(StopTests):
    def setUp(self) -> None:
        """A cancelled handler hangs. Another job has got its only slot, and its lease is still extended."""
        super().setUp()
        self.patch("attempts.ABANDON_AFTER", 0)
        self.patch("leases.RENEW_EVERY_MAX", 0)
        self.may_end = threading.Event()
        self.addCleanup(self.may_end.set)
        began = threading.Event()
        self.work(lambda job, _: job["id"] == "a" and (began.set() or self.may_end.wait()), job_of("a"),
                  slots=1, stop_within=0)
        began.wait(PATIENCE)
        self.node.responses["extend"] = lambda body: (200, {"results": [
            {"status": "cancelled" if lease == "a" else "held", "lease_ms": 600_000} for lease in body["leases"]]})
        self.node.jobs += [job_of("good")]
        self.node.report_of("good")
        self.assertEqual([report["lease"] for report in self.node.reports()], ["good"])
        count = len(self.node.bodies("extend"))
        wait_for(lambda: any("a" in body["leases"] for body in self.node.bodies("extend")[count:]))

    def test_a_cancelled_handler_keeps_its_lease_until_it_returns(self) -> None:
        self.may_end.set()
        self.assertEqual(self.node.report_of("a")["outcome"], "done")
        wait_for(lambda: worker_health().is_healthy)

    def test_a_cancelled_handler_keeps_its_lease_until_its_timeout(self) -> None:
        self.respond_to_extends("timed_out")
        self.assertEqual(self.node.report_of("a")["outcome"], "retry")

    def test_a_cancelled_handler_keeps_its_lease_until_a_stop(self) -> None:
        self.stop.set()
        self.assertEqual(self.node.report_of("a")["outcome"], "retry")
