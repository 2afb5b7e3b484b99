"""The leases of running jobs, on a clock that the test moves."""
import threading
import time
from types import SimpleNamespace

from test_node import PATIENCE, NodeTests, job_of, wait_for

DAY = 86_400


class LeaseTests(NodeTests):
    def setUp(self):
        super().setUp()
        self.finish = threading.Event()
        self.cancelled = None

    def begin(self, job, **options):
        """Stops the keeper's clock, and starts a handler that waits."""
        def handler(_job, cancelled):
            self.cancelled = cancelled
            wait_for(lambda: cancelled.is_set() or self.finish.is_set())
            if not self.finish.is_set():
                raise InterruptedError

        self.now = time.monotonic()
        self.patch("leases.time", SimpleNamespace(monotonic=lambda: self.now))
        self.work(handler, job, **options)
        self.addCleanup(self.finish.set)
        wait_for(lambda: self.cancelled)

    def extend_after(self, seconds):
        """The keeper tells a handler to stop before it sends the extend of the same tick."""
        count = len(self.node.bodies("extend"))
        self.now += seconds
        wait_for(lambda: len(self.node.bodies("extend")) > count)

    def test_leases_are_extended_to_the_renewal_after_a_third_of_it(self):
        self.node.responses["extend"] = lambda _: (200, {"results": [{"status": "held", "lease_ms": 6_000}]})
        self.begin(job_of("a"), renewal=6)
        self.extend_after(PATIENCE)
        self.extend_after(2.1)
        self.assertEqual([body["lease_ms"] for body in self.node.bodies("extend")], [6_000, 6_000])

    def test_a_renewal_outside_its_range_is_refused(self):
        for renewal in (0.9, 3_601, float("nan")):
            with self.assertRaisesRegex(ValueError, "renewal must be"):
                self.client.work("r", print, renewal=renewal)

    def test_a_job_without_a_time_limit_outlasts_a_stall_of_a_month(self):
        self.begin(job_of("a", timeout_ms=2 ** 31 - 1))
        self.extend_after(30 * DAY)
        self.assertFalse(self.cancelled.is_set())

    def test_a_job_is_postponed_if_no_node_confirms_its_lease_after_a_stall(self):
        self.node.responses["extend"] = lambda _: (200, {"results": [{"status": "unavailable"}]})
        self.patch("leases.ASK_AFTER_STALL_MAX", 0.3)
        self.begin(job_of("a"))
        self.extend_after(1_000)
        self.now += 0.4
        self.assertEqual(self.node.report_of("a")["outcome"], "postpone")

    def stall_50_times(self, result_of):
        """Each stall lasts a second. The clock then creeps, because an extend that has failed is repeated later."""
        def has_extended_or_stopped():
            self.now += 0.005
            return self.cancelled.is_set() or len(self.node.bodies("extend")) > count

        self.node.responses["extend"] = lambda _: (200, {"results": [result_of(len(self.node.bodies("extend")))]})
        self.begin(job_of("a", lease_ms=3_000))
        for _ in range(50):
            count = len(self.node.bodies("extend"))
            self.now += 1
            wait_for(has_extended_or_stopped)

    def test_a_series_of_stalls_stops_a_job_whose_lease_no_node_confirms(self):
        self.stall_50_times(lambda _: {"status": "unavailable"})
        self.assertTrue(self.cancelled.is_set())

    def test_a_series_of_stalls_keeps_a_job_whose_lease_a_node_confirms(self):
        held = {"status": "held", "lease_ms": 2_000}
        self.stall_50_times(lambda count: {"status": "unavailable"} if count % 5 else held)
        self.assertFalse(self.cancelled.is_set())
