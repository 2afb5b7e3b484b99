import base64
import ipaddress
import os
import socket
import ssl
import time
import weakref
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPSConnection
from typing import NamedTuple
from urllib.parse import SplitResult, unquote, urlsplit

CONNECT_TIMEOUT = 3
IDLE_MAX = 64
"""The most idle connections to one address. Further ones are closed."""
IDLE_SECONDS_MAX = 30
"""Firewalls and load balancers forget idle connections, often without a notice."""


class _Idle(NamedTuple):
    connection: HTTPConnection
    since: float
    process_id: int


@dataclass(frozen=True)
class Address:
    """The way to one node."""

    url: SplitResult
    proxy: SplitResult | None

    @property
    def prefix(self) -> str:
        """The start of each request's target."""
        origin = f"http://{self.url.netloc}" if self._is_forwarded else ""
        return origin + self.url.path.rstrip("/")

    @property
    def headers(self) -> dict[str, str]:
        """The headers that each request needs for the proxy."""
        return self._credentials if self._is_forwarded else {}

    def connection(self, tls: ssl.SSLContext | None) -> HTTPConnection:
        peer = self.proxy.netloc.rpartition("@")[2] if self.proxy else self.url.netloc
        if self.url.scheme == "http":
            return HTTPConnection(peer, timeout=CONNECT_TIMEOUT)
        if not self.proxy:
            return HTTPSConnection(peer, timeout=CONNECT_TIMEOUT, context=tls)
        tunnel = HTTPSConnection(self.proxy.hostname or "", self.proxy.port or 80, timeout=CONNECT_TIMEOUT, context=tls)
        tunnel.set_tunnel(self.url.netloc, headers=self._credentials)
        return tunnel

    @property
    def _is_forwarded(self) -> bool:
        return self.proxy is not None and self.url.scheme == "http"

    @property
    def _credentials(self) -> dict[str, str]:
        if not self.proxy or self.proxy.username is None:
            return {}
        pair = unquote(f"{self.proxy.username}:{self.proxy.password or ''}")
        return {"Proxy-Authorization": f"Basic {base64.b64encode(pair.encode()).decode()}"}


class Connections:
    """Opens a client's connections, and keeps the idle ones. It has no lock, so it is safe in a forked process."""

    def __init__(self, proxies: dict[str, str | None], tls: ssl.SSLContext | None) -> None:
        """`proxies` has an entry for the URL of each node."""
        self.proxies = proxies
        self.own_tls = tls
        self.addresses = {url: Address(urlsplit(url), _parse_proxy(proxy)) for url, proxy in proxies.items()}
        needs_tls = any(address.url.scheme == "https" for address in self.addresses.values())
        self._tls = tls or (ssl.create_default_context() if needs_tls else None)
        self._idle: dict[str, deque[_Idle]] = {url: deque() for url in proxies}
        weakref.finalize(self, _close_all, self._idle)

    def open(self, url: str, may_reuse: bool) -> HTTPConnection:
        """Returns a connection that only the caller uses, until it is closed or kept."""
        while may_reuse and (idle := _pop(self._idle[url])):
            if _is_usable(idle):
                return idle.connection
            idle.connection.close()
        connection = self.addresses[url].connection(self._tls)
        try:
            connection.connect()
        except BaseException:
            connection.close()
            raise
        return connection

    def keep(self, url: str, connection: HTTPConnection) -> None:
        """Takes a connection whose response was read to its end."""
        if connection.sock is None or len(self._idle[url]) >= IDLE_MAX:
            connection.close()
        else:
            self._idle[url].append(_Idle(connection, time.monotonic(), os.getpid()))


def proxies_of(urls: Sequence[str], proxy: str | None, trust_env: bool) -> dict[str, str | None]:
    """Returns the proxy for each URL, or None for a direct connection."""
    return {url: proxy or (_proxy_of_environment(urlsplit(url)) if trust_env else None) for url in urls}


def _proxy_of_environment(url: SplitResult) -> str | None:
    from urllib.request import getproxies, proxy_bypass  # Few programs need this large module.

    if _is_loopback(url.hostname or "") or proxy_bypass(url.netloc):
        return None
    proxies = getproxies()
    return proxies.get(url.scheme) or proxies.get("all")


def _is_loopback(host: str) -> bool:
    try:
        # Unlike ipaddress, inet_aton knows short forms such as 127.1.
        address = ipaddress.ip_address(host if ":" in host else socket.inet_aton(host))
    except (OSError, ValueError):
        return f".{host.rstrip('.')}".endswith(".localhost")
    address = getattr(address, "ipv4_mapped", None) or address
    return address.is_loopback or address.is_unspecified


def _parse_proxy(proxy: str | None) -> SplitResult | None:
    if proxy is None:
        return None
    parts = urlsplit(proxy if "://" in proxy else f"http://{proxy}")
    if parts.scheme != "http" or not parts.hostname or parts.port == 0:
        raise ValueError("A proxy must have an address like http://proxy:3128.")
    return parts


def _pop(connections: deque[_Idle]) -> _Idle | None:
    try:
        return connections.pop()
    except IndexError:
        return None


def _is_usable(idle: _Idle) -> bool:
    """An idle connection has nothing to read, unless its peer has closed it."""
    if idle.process_id != os.getpid() or time.monotonic() - idle.since > IDLE_SECONDS_MAX:
        return False
    try:
        idle.connection.sock.setblocking(False)
        idle.connection.sock.recv(1)
    except OSError as error:
        return isinstance(error, BlockingIOError | ssl.SSLWantReadError)
    return False


def _close_all(idle: dict[str, deque[_Idle]]) -> None:
    for connections in idle.values():
        while last := _pop(connections):
            last.connection.close()
