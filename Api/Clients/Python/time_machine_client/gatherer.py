import copy
import json
import math
import os
import re
import threading
import time
from collections.abc import Sequence
from concurrent.futures import Future
from dataclasses import dataclass, field, replace
from http import HTTPStatus
from http.client import HTTPResponse
from typing import Any
from urllib.parse import parse_qsl, unquote

from .connections import Connections
from .errors import TimeMachineError
from .tries import Request, error_of, object_of, try_once

CALLS_MAX = 256
BYTES_MAX = 64 * 1024
"""A node reserves memory for bodies up to this size, so batches cannot block them."""
CALL_BYTES_MAX = 8 * 1024
"""Larger calls are sent alone, because they would gain little and delay the others."""
PATIENCE_SECONDS = 0.01
"""Calls wait at most this long for the request before them."""
PAUSE_SECONDS = 60
"""An address that has refused a gathering gets single calls for this time."""
FIELDS = {"Idempotency-Key": "idempotency_key", "traceparent": "traceparent", "tracestate": "tracestate"}
"""The headers that the calls of a gathering have as fields. A schedule keeps no trace."""
ONE_VERSION = re.compile(r'"([0-9]{1,18})"')

Result = Future[dict[str, Any] | None]
"""With None, a call has had no effect, and must be sent alone."""


class _LeftOut(Exception):
    """The call has succeeded, but its response does not fit a gathering. A repeat with its key gets it."""


@dataclass
class _Turn:
    """The latest request for one node and collection."""

    lane: tuple[int, int, str]
    takes_calls: bool = False
    calls: list[tuple[bytes, Result]] = field(default_factory=list)
    size: int = 0
    ended: threading.Event = field(default_factory=threading.Event)


class Gatherer:
    """Combines the first tries of changes of jobs or schedules by several threads. A call is sent at once, unless a
    request for its collection is under way to its node. It then joins the next request."""

    def __init__(self, urls: Sequence[str], connections: Connections) -> None:
        self._urls, self._connections = urls, connections
        self._locks: dict[int, threading.Lock] = {}
        self._turns: dict[tuple[int, int, str], _Turn] = {}
        # A node of version 0.5.0 refuses the gatherings of schedules, but accepts those of jobs.
        self._paused_until: dict[tuple[int, bool], float] = {}

    @property
    def _lock(self) -> threading.Lock:
        """A forked process needs a new lock, because a thread of its parent may have held the old one."""
        return self._locks.setdefault(os.getpid(), threading.Lock())

    def send(self, node: int, request: Request) -> dict[str, Any]:
        text = _json_of(request)
        is_paused = time.monotonic() < self._paused_until.get((node, _is_of_schedule(request)), -math.inf)
        if text is None or len(text) > CALL_BYTES_MAX or is_paused:
            return self._try(node, request)

        # A forked process must not wait for the threads of its parent.
        own = _Turn((os.getpid(), node, _gather_path_of(request)))
        with self._lock:
            latest = self._turns.setdefault(own.lane, own)
            result = None if latest is own else self._join(node, latest, request, text)
        try:
            body = result.result() if result else None
            return self._try(node, request) if body is None else body
        except _LeftOut:
            return self._repeat(node, request)
        finally:
            if result:
                result.cancel()  # A call that was interrupted while it waited is not sent.
            else:
                self._end(own)

    def _join(self, node: int, turn: _Turn, request: Request, text: bytes) -> Result | None:
        if not turn.takes_calls or len(turn.calls) == CALLS_MAX or turn.size + len(text) + 1 >= BYTES_MAX:
            before, turn = turn.ended, _Turn(turn.lane, takes_calls=True)
            try:
                # A caller's thread could not return while it reads the results of slower calls.
                threading.Thread(target=self._run, args=(node, before, turn, request), daemon=True).start()
            except RuntimeError:
                return None  # The process cannot start a thread, so the call is sent alone.
            self._turns[turn.lane] = turn
        result: Result = Future()
        turn.calls.append((text, result))
        turn.size += len(text) + 1
        return result

    def _run(self, node: int, before: threading.Event, turn: _Turn, first: Request) -> None:
        before.wait(PATIENCE_SECONDS)
        with self._lock:
            turn.takes_calls = False
        calls = [(text, result) for text, result in turn.calls if result.set_running_or_notify_cancel()]
        waiting = dict(enumerate(result for _, result in calls))
        error = TimeMachineError(f"{self._urls[node]} sent no result.")
        error.may_have_taken_effect = True
        is_refused = True
        try:
            if calls:
                request = _request_of(first, [text for text, _ in calls])
                self._try(node, replace(request, read_body=lambda body: _read_results(self._urls[node], body, waiting)))
        except TimeMachineError as failure:
            error, is_refused = failure, not failure.is_transient
        finally:
            # A proxy may not let the operation pass.
            if waiting and is_refused:
                self._paused_until[node, _is_of_schedule(first)] = time.monotonic() + PAUSE_SECONDS
            self._end(turn)
            for result in waiting.values():
                _fail(result, error)

    def _end(self, turn: _Turn) -> None:
        with self._lock:
            if self._turns.get(turn.lane) is turn:
                del self._turns[turn.lane]
        turn.ended.set()

    def _repeat(self, node: int, request: Request) -> dict[str, Any]:
        try:
            return self._try(node, request)
        except TimeMachineError as error:
            error.may_have_taken_effect = True
            raise

    def _try(self, node: int, request: Request) -> dict[str, Any]:
        return try_once(self._urls[node], request, self._connections)


def _is_of_schedule(request: Request) -> bool:
    return request.target.startswith("/schedule/")


def _gather_path_of(request: Request) -> str:
    return "/".join([*request.target.split("/")[:4], "gather"])


def _json_of(request: Request) -> bytes | None:
    """Derives the call from the method and the path, so a new operation needs no code here. Returns None if the
    request must be sent alone."""
    version = ONE_VERSION.fullmatch(request.headers.get("If-Match", ""))
    if ("If-Match" in request.headers and not version) or "If-None-Match" in request.headers:
        return None

    path, _, query = request.target.partition("?")
    names = [unquote(segment) for segment in path.split("/")[4:]]
    fields: dict[str, Any] = {"if_version": int(version[1])} if version else {}
    if request.method == "DELETE" and not _is_of_schedule(request):
        fields["cancel"] = names[0]
    elif names:
        fields["action"] = names[1] if request.method == "POST" else request.method.lower()
        fields["id"] = names[0]
    # Each query parameter is a flag or an integer, so its text is valid JSON.
    fields.update((name, json.loads(value)) for name, value in parse_qsl(query))
    kept = ["Idempotency-Key"] if _is_of_schedule(request) else list(FIELDS)
    fields.update((FIELDS[name], value) for name, value in request.headers.items() if name in kept)
    text = json.dumps(fields).encode()
    if not request.body:
        return text
    return text[:-1] + (b',"body":' if names else b',"create":') + request.body + b"}"


def _request_of(first: Request, calls: list[bytes]) -> Request:
    path = _gather_path_of(first)
    headers = {name: value for name, value in first.headers.items() if name not in FIELDS and name != "If-Match"}
    headers["Content-Type"] = "application/json"
    if "Time-Machine-Path" in headers:
        headers["Time-Machine-Path"] = path
    return replace(first, method="POST", target=path, headers=headers, body=b"[" + b",".join(calls) + b"]")


def _read_results(url: str, response: HTTPResponse, waiting: dict[int, Result]) -> None:
    """Ends each call as soon as the line with its result arrives."""
    while line := response.readline(BYTES_MAX):
        match object_of(line.rstrip(b",\n")):
            case {"index": int(index), "status": int(status), "body": dict(body), **rest} if index in waiting:
                if status in (200, 201):
                    waiting.pop(index).set_result(body)
                elif status == HTTPStatus.SEE_OTHER:
                    waiting.pop(index).set_exception(_LeftOut())
                else:
                    waiting.pop(index).set_exception(error_of(url, status, str(rest.get("retry_after", "")), body))


def _fail(result: Result, error: TimeMachineError) -> None:
    if error.is_transient or error.may_have_taken_effect:
        # Each call needs its own error, because its retries change it.
        own = copy.copy(error)
        own.__cause__ = error.__cause__
        result.set_exception(own)
    else:
        result.set_result(None)
