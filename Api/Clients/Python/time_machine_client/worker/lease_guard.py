"""The program of the child process that keeps a worker's leases while a handler holds the GIL.

Its standard input is a socket, with one JSON object in each line. The first has the settings. In the others,
`extend_at` and `release_at` map leases to times, or to null for never, or `token` has a new access token. Each line in
the other direction maps leases to their new ends.
"""
import json
import os
import select
import socket
import ssl
import threading
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..api import Settlement
from ..connections import Connections
from ..errors import TimeMachineError
from .calls import HASTY_TIMEOUT, LEASES_MAX, RouteCalls, Source

TICK = 0.1
RETRY_AFTER = 0.5
READ_BYTES_MAX = 64 * 1024


class LeaseGuard:
    """Reading, writing and requests each have a thread, so that a blocked parent or a slow node delays no other."""

    def __init__(self, calls: RouteCalls, parent: int, channel: socket.socket) -> None:
        self._calls = calls
        self._parent = parent
        self._channel = channel
        self._changed = threading.Condition()
        self._extend_at: dict[str, float] = {}
        self._release_at: dict[str, float] = {}
        self._read_until = 0.0
        """All lines that the parent has written before this time are read."""
        self._untold: dict[str, float] = {}

    def run(self, unread: bytes) -> None:
        """Ends with the parent. A fork of the parent may keep the socket open, so its end is not enough."""
        threads = [threading.Thread(target=loop, daemon=True) for loop in (self._tell, self._keep)]
        for thread in threads:
            thread.start()
        while os.getppid() == self._parent and all(thread.is_alive() for thread in threads):
            *lines, unread = unread.split(b"\n")
            for line in lines:
                self._note(json.loads(line))
            now = time.monotonic()
            if not select.select([self._channel], [], [], TICK)[0]:
                self._read_until = now
            elif part := self._channel.recv(READ_BYTES_MAX):
                unread += part
            else:
                return

    def _note(self, message: dict[str, Any]) -> None:
        if "token" in message:
            self._calls.source = replace(self._calls.source, authorization=f"Bearer {message['token']}")
            return
        with self._changed:
            _update(self._extend_at, message["extend_at"])
            _update(self._release_at, message["release_at"])

    def _tell(self) -> None:
        """The first line says that the guard runs."""
        ends: dict[str, float] = {}
        while True:
            try:
                self._channel.sendall(json.dumps(ends).encode() + b"\n")
            except ConnectionError:
                return  # The parent has ended.
            with self._changed:
                self._changed.wait_for(lambda: self._untold)
                ends = self._untold
                self._untold = {}

    def _keep(self) -> None:
        while True:
            time.sleep(TICK)
            if leases := self._due(self._release_at, self._read_until):
                self._release(leases)
            leases = self._due(self._extend_at, time.monotonic())
            if leases and not self._is_parent_suspended():
                self._extend(leases)

    def _due(self, times: dict[str, float], now: float) -> list[str]:
        with self._changed:
            return [lease for lease, at in times.items() if at <= now][:LEASES_MAX]

    def _release(self, leases: list[str]) -> None:
        reports: list[Settlement] = [{"lease": lease, "outcome": "release"} for lease in leases]
        try:
            results = self._calls.settle(reports)
        except TimeMachineError:
            results = [{"status": "unavailable"} for _ in leases]  # The worker logs the failures of its own requests.
        with self._changed:
            for lease, result in zip(leases, results, strict=True):
                if result["status"] != "unavailable":
                    self._release_at.pop(lease, None)
                    self._extend_at.pop(lease, None)
                elif lease in self._release_at:
                    self._release_at[lease] = time.monotonic() + RETRY_AFTER

    def _extend(self, leases: list[str]) -> None:
        sent_at = time.monotonic()
        try:
            results = self._calls.extend(leases)
        except TimeMachineError:
            results = [{"status": "unavailable"} for _ in leases]
        with self._changed:
            for lease, result in zip(leases, results, strict=True):
                if lease not in self._extend_at:
                    continue
                if lease_ms := result.get("lease_ms"):
                    self._extend_at[lease] = sent_at + lease_ms / 2000
                    self._untold[lease] = sent_at + lease_ms / 1000
                elif result["status"] == "unavailable":
                    self._extend_at[lease] = time.monotonic() + RETRY_AFTER
                else:
                    del self._extend_at[lease]
            self._changed.notify()

    def _is_parent_suspended(self) -> bool:
        """The jobs of a worker that got SIGSTOP must go to other workers. Only Linux has this file."""
        try:
            return Path(f"/proc/{self._parent}/stat").read_bytes().rpartition(b")")[2].split()[0] == b"T"
        except OSError:
            return False


def main() -> None:
    channel = socket.socket(fileno=0)
    channel.setblocking(True)
    try:
        first, unread = _first_line_of(channel)
        if first:
            settings = json.loads(first)
            connections = Connections(settings["proxies"], _tls_of(settings["authorities"]))
            # Extends wait for a release, so that must not take long.
            source = Source(**{**settings["source"], "settle_timeout": HASTY_TIMEOUT})
            LeaseGuard(RouteCalls(source, connections), settings["parent"], channel).run(unread)
    except ConnectionError:
        return  # The parent has ended.


def _first_line_of(channel: socket.socket) -> tuple[bytes, bytes]:
    """Also returns the bytes after the line. The line is empty if the parent has ended."""
    unread = b""
    while b"\n" not in unread:
        if not (part := channel.recv(READ_BYTES_MAX)):
            return b"", b""
        unread += part
    first, _, rest = unread.partition(b"\n")
    return first, rest


def _update(times: dict[str, float], changes: dict[str, float | None]) -> None:
    for lease, at in changes.items():
        if at is None:
            times.pop(lease, None)
        else:
            times[lease] = at


def _tls_of(authorities: str | None) -> ssl.SSLContext | None:
    if authorities is None:
        return None
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if authorities:
        tls.load_verify_locations(cadata=authorities)
    return tls
