import asyncio
import base64
import hmac
import unittest
from datetime import timedelta
from unittest import mock

from time_machine_client import GiveUp, RetryLater, handle_webhook, handle_webhook_async, verify_webhook

KEY = b"a key of twenty-five byte"
SECRET = "whsec_" + base64.b64encode(KEY).decode()
BODY = b'{"order":7}'
SIGNATURE = base64.b64encode(hmac.digest(KEY, b"id.1893456000." + BODY, "sha256")).decode()
HEADERS = {"webhook-id": "id", "webhook-timestamp": "1893456000", "webhook-signature": "v1," + SIGNATURE}


class Unprintable(Exception):
    def __str__(self) -> str:
        raise ValueError


class RecipientTests(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(mock.patch("time_machine_client.webhooks.time", mock.Mock(time=lambda: 1893456000)))

    def test_only_the_standard_headers_and_the_digits_of_the_secret_are_needed(self) -> None:
        webhook = verify_webhook(SECRET[6:-2], HEADERS, BODY.decode())
        self.assertEqual((webhook.meta, webhook.attempt, webhook.nominal_time), ({"order": 7}, 0, None))
        self.assertRaises(ValueError, verify_webhook, "whsec_c2hvcnQ=", HEADERS, BODY)

    def test_a_parsed_body_is_an_error_that_names_the_remedy(self) -> None:
        self.assertRaisesRegex(TypeError, "raw body", handle_webhook, SECRET, HEADERS, {"order": 7}, print)

    def test_only_a_verified_request_gets_the_reason_which_is_cut_between_characters(self) -> None:
        for body, error, expected in [
            (b"{}", ValueError("private"), (401, "", None)),
            (BODY, ValueError("No."), (500, "ValueError: No.", None)),
            (BODY, ValueError(), (500, "ValueError", None)),
            (BODY, Unprintable(), (500, "Unprintable", None)),
            (BODY, ExceptionGroup("All.", [OSError("No.")]),
             (500, "ExceptionGroup: All. (1 sub-exception); caused by OSError: No.", None)),
            (BODY, GiveUp("€" * 400), (410, "GiveUp: " + "€" * 338, None)),
            (BODY, RetryLater(timedelta(seconds=1.5), "Busy."), (409, "RetryLater: Busy.", "2")),
        ]:
            with self.assertLogs("time_machine_client"):
                reply = handle_webhook(SECRET, HEADERS, body, mock.Mock(side_effect=error))
                awaited = asyncio.run(handle_webhook_async(SECRET, HEADERS, body, mock.AsyncMock(side_effect=error)))
            self.assertEqual((reply.status, reply.body.decode(), reply.headers.get("Retry-After")), expected)
            self.assertEqual(awaited, reply)

    def test_a_coroutine_that_is_not_awaited_does_not_count_as_done(self) -> None:
        coroutine = mock.AsyncMock()()
        self.addCleanup(coroutine.close)
        with self.assertLogs("time_machine_client"):
            self.assertEqual(handle_webhook(SECRET, HEADERS, BODY, lambda _: coroutine).status, 500)
