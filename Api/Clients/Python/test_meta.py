"""The data of a job arrives as it was given, or is refused."""
import json
import unittest
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from functools import reduce
from unittest import mock

from time_machine_client import TimeMachine
from time_machine_client.retries import Retries


@dataclass
class Pair:
    left: object
    right: object


class Colour(StrEnum):
    RED = "red"


class Sent(BaseException):
    """Ends a call where it would reach the network. Its argument is the request."""


def body_of(meta: object) -> bytes:
    def send(*arguments: object) -> None:
        raise Sent(next(argument for argument in arguments if hasattr(argument, "body")))

    try:
        with mock.patch.object(Retries, "_send", send):
            TimeMachine("http://127.0.0.1:9").schedule("c", meta, route="r", after=timedelta(0))
    except Sent as sent:
        return bytes(sent.args[0].body)
    raise AssertionError("Nothing was sent.")


class MetaTests(unittest.TestCase):
    def test_a_key_that_is_no_string_is_refused(self) -> None:
        for key in (1, 1.5, True, None):
            with self.subTest(key), self.assertRaisesRegex(TypeError, "key"):
                body_of({"orders": [Pair({key: "a"}, 1)]})

    def test_a_number_that_json_lacks_and_half_a_surrogate_pair_are_refused(self) -> None:
        for value in (float("nan"), float("inf"), "\ud83d"):
            with self.subTest(ascii(value)), self.assertRaises(ValueError):
                body_of({"value": value})

    def test_text_and_integers_are_sent_as_they_are(self) -> None:
        meta = {Colour.RED: "漢😀" * 37_000, "order": 1234567890123456789}
        body = body_of(meta)
        self.assertEqual(json.loads(body)["meta"], meta)
        self.assertLess(len(body), 256 * 1024)

    def test_shared_references_are_refused_at_the_limit(self) -> None:
        wrappers: list[Callable[[object, int], object]] = [lambda x, _: [x, x], lambda x, _: Pair(x, x)]
        for wrap in wrappers:
            with self.assertRaisesRegex(ValueError, "256 KiB"):
                body_of(reduce(wrap, range(18), 1))
