import asyncio
import base64
import hmac
import json
import unittest
from typing import Any
from unittest import mock
from urllib.parse import quote

from test_node import NodeTests, job_of
from time_machine_client import JobNotification, handle_webhook, handle_webhook_async, notification_of
from time_machine_client.node_warnings import Warnings

ID = "{job-7}@dead-5f0c2a91d3b47e68"
DEAD = {"db": "shop", "collection": "c", "id": "job-7", "route": "purges", "state": "dead", "error": "worker"}
OVERDUE = {"db": "shop", "collection": "c", "schedule": "nightly", "route": "purges", "state": "overdue"}
KEY = b"a key of twenty-five byte"


def request_of(job_id: str, meta: Any) -> tuple[str, dict[str, str], bytes]:
    body = json.dumps(meta).encode()
    signature = base64.b64encode(hmac.digest(KEY, b"id.1893456000." + body, "sha256")).decode()
    headers = {"webhook-id": "id", "webhook-timestamp": "1893456000", "webhook-signature": "v1," + signature,
               "time-machine-job": quote(job_id)}
    return base64.b64encode(KEY).decode(), headers, body


class RecognitionTests(unittest.TestCase):
    def test_a_notification_has_its_type_even_if_the_node_sends_none(self) -> None:
        metas = [DEAD, DEAD | {"state": "unknown"}, OVERDUE, OVERDUE | {"state": "recovered"}, DEAD | {"type": "new"}]
        self.assertEqual([notification_of({"id": ID, "meta": meta})["type"] for meta in metas], [
            "timemachine.job.dead", "timemachine.job.unknown", "timemachine.schedule.overdue",
            "timemachine.schedule.recovered", "new"])

    def test_a_job_of_the_application_is_no_notification_whatever_its_meta_says(self) -> None:
        for id in ("job-7", "a@dead-1", "a{k}@dead-1", "{k}a@dead-1", "{k}@run-1"):
            self.assertIsNone(notification_of({"id": id, "meta": {"type": "timemachine.job.dead", **DEAD}}))


class WorkerTests(NodeTests):
    def assert_kept_apart(self, handler: mock.Mock, on_notification: mock.Mock) -> None:
        self.work(handler, job_of("a"), job_of(ID, meta=DEAD), on_notification=on_notification)

        self.assertEqual([self.node.report_of(lease)["outcome"] for lease in ("a", ID)], ["done", "done"])
        self.assertEqual([call.args[0]["id"] for call in handler.call_args_list], ["a"])
        on_notification.assert_called_once_with({"type": "timemachine.job.dead", **DEAD})

    def test_jobs_and_notifications_go_to_their_own_handlers(self) -> None:
        self.assert_kept_apart(mock.Mock(), mock.Mock())

    def test_an_async_handler_of_notifications_is_awaited_beside_a_plain_one_of_jobs(self) -> None:
        seen = []

        async def on_notification(notification: JobNotification) -> None:
            seen.append(notification["state"])

        self.work(mock.Mock(), job_of(ID, meta=DEAD), on_notification=on_notification)

        self.assertEqual((self.node.report_of(ID)["outcome"], seen), ("done", ["dead"]))

    def test_a_plain_handler_of_notifications_does_not_run_on_the_loop_of_async_jobs(self) -> None:
        async def handler(_job: object, _cancelled: object) -> None:
            self.fail("It is not a job.")

        def on_notification(_notification: JobNotification) -> None:
            self.assertRaises(RuntimeError, asyncio.get_running_loop)

        self.work(handler, job_of(ID, meta=DEAD), on_notification=on_notification)

        self.assertEqual(self.node.report_of(ID)["outcome"], "done")

    def test_a_worker_for_notifications_alone_declines_a_job(self) -> None:
        self.work(None, job_of("a"), on_notification=mock.Mock())
        self.assertEqual(self.node.report_of("a")["outcome"], "decline")

    def test_the_only_handler_of_the_route_keeps_getting_notifications_with_one_warning(self) -> None:
        handler = mock.Mock()
        with self.assertLogs("time_machine_client") as logs:
            self.work(handler, job_of(ID, meta=DEAD), job_of(ID + "2", meta=DEAD))
            self.node.report_of(ID)
            self.node.report_of(ID + "2")

        self.assertEqual([call.args[0]["meta"] for call in handler.call_args_list], [DEAD, DEAD])
        self.assertEqual("".join(logs.output).count("on_notification"), 1)

    def test_an_alert_never_runs_the_handler_of_the_jobs_that_it_is_about(self) -> None:
        handler = mock.Mock()
        self.work(handler, job_of(ID, meta=OVERDUE | {"route": "r"}))

        self.assertEqual(self.node.report_of(ID)["outcome"], "dead")
        handler.assert_not_called()

    def test_a_missing_or_wrong_handler_is_refused_at_once(self) -> None:
        self.assertRaisesRegex(TypeError, "Give a handler", self.client.work, "r")
        self.assertRaisesRegex(TypeError, "one argument", self.client.work, "r", on_notification=lambda: None)


class RecipientTests(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(mock.patch("time_machine_client.webhooks.time", mock.Mock(time=lambda: 1893456000)))
        self.enterContext(mock.patch("time_machine_client.recipient._warnings", Warnings()))

    def test_jobs_and_notifications_go_to_their_own_handlers(self) -> None:
        jobs, notifications = [], []
        on_notification = mock.AsyncMock()
        for request in (request_of("a", DEAD), request_of(ID, OVERDUE)):
            handle_webhook(*request, jobs.append, on_notification=notifications.append)
            asyncio.run(handle_webhook_async(*request, mock.AsyncMock(), on_notification=on_notification))

        self.assertEqual([webhook.job_id for webhook in jobs], ["a"])
        self.assertEqual(notifications, [{"type": "timemachine.schedule.overdue", **OVERDUE}])
        on_notification.assert_awaited_once_with(notifications[0])

    def test_a_recipient_for_notifications_alone_fails_a_job(self) -> None:
        with self.assertLogs("time_machine_client"):
            self.assertEqual(handle_webhook(*request_of("a", 1), on_notification=print).status, 500)

    def test_the_only_handler_keeps_getting_notifications_with_one_warning(self) -> None:
        webhooks = []
        with self.assertLogs("time_machine_client") as logs:
            for _ in range(2):
                handle_webhook(*request_of(ID, DEAD), webhooks.append)

        self.assertEqual([webhook.notification["id"] for webhook in webhooks], ["job-7", "job-7"])
        self.assertEqual(len(logs.output), 1)
