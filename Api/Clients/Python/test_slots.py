"""A worker without a free slot, and the process's one place for a suspect job."""
import threading

from test_node import PATIENCE, NodeTests, job_of, wait_for
from time_machine_client import PulledJob


class BusyTests(NodeTests):
    def test_a_worker_without_a_free_slot_says_that_it_is_busy_and_later_names_the_jobs(self) -> None:
        self.patch("busy.REPORT_EVERY", 0.02)
        self.patch("busy.NAME_AFTER", 0)
        may_end = threading.Event()
        ready: list[str] = []
        self.node.responses["default"] = lambda _: (200, {"ready": ready, "missing": []})
        with self.assertLogs("time_machine_client") as logs:
            self.work(lambda *_: may_end.wait(), job_of("a"), job_of("b"), slots=2, name="web-1")
            self.addCleanup(may_end.set)
            wait_for(lambda: logs.output)
            ready.append("r")
            wait_for(lambda: len(logs.output) == 2)

        watch = next(request for request in self.node.requests if request.path == "/watch/default")
        self.assertEqual(watch.body, {"routes": ["r"], "wait_ms": 1000, "worker": "web-1"})
        self.assertEqual(watch.headers["Time-Machine-Worker-Busy"], "true")
        self.assertRegex(logs.output[0], r"^INFO.*Its 2 slots are held by the jobs c/a, c/b\.$")
        self.assertRegex(logs.output[1], r"^WARNING.*c/a, c/b\. Due jobs wait\.$")


class SuspectTests(NodeTests):
    def test_a_second_suspect_job_is_declined_without_a_receipt_and_each_lapse_is_logged(self) -> None:
        self.patch("receipts.FIRST_TRY_MAX", PATIENCE)
        pulls = [{"jobs": [job_of(name, suspect=True, lapses=2) for name in "ab"], "awaits_receipts": True}]
        self.node.responses["pull"] = lambda body: (200, pulls.pop()) if pulls else self.node.pull(body)
        with self.assertLogs("time_machine_client") as logs:
            self.work(lambda *_: None)
            self.assertEqual([self.node.report_of(name)["outcome"] for name in "ab"], ["done", "decline"])
        self.assertEqual({lease for body in self.node.bodies("extend") for lease in body["leases"]}, {"a"})
        self.assertIn("c/a was running when its worker was lost, 2 times in a row", logs.output[0])

    def test_a_suspect_job_keeps_its_place_until_the_cluster_has_its_report(self) -> None:
        usual = self.node.responses["settle"]
        self.node.responses["settle"] = lambda _: (503, b"")
        self.work(lambda *_: None, job_of("a", suspect=True))
        self.node.report_of("a")
        self.node.jobs += [job_of("b", suspect=True)]
        outcome = self.node.report_of("b")["outcome"]
        self.node.responses["settle"] = usual
        self.assertEqual(outcome, "decline")

    def test_a_job_whose_next_crash_is_its_last_waits_for_the_running_jobs_and_runs_alone(self) -> None:
        self.patch("solo.DRAIN_MAX", PATIENCE)
        self.patch("solo.RETURN_MAX", PATIENCE)
        self.patch("solo.ALONE_MAX", PATIENCE)
        events = []
        pulls = [{"jobs": [job_of("new"), job_of("last", suspect=True, lapses=3)]}] * 2

        def handler(job: PulledJob, _cancelled: threading.Event) -> None:
            events.append(f"{job['id']} begins")
            if job["id"] == "running":
                self.node.responses["pull"] = lambda body: (200, pulls.pop()) if pulls else self.node.pull(body)
                self.node.report_of("last")
            elif job["id"] == "last":
                self.node.jobs += [job_of("later")]
            events.append(f"{job['id']} ends")

        self.work(handler, job_of("running"))
        self.assertEqual(self.node.report_of("last")["outcome"], "release")
        self.node.report_of("later")
        order = ("running", "last", "later")
        self.assertEqual(events, [f"{name} {end}" for name in order for end in ("begins", "ends")])
