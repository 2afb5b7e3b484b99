import http.client
import json
import ssl
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from .errors import TimeMachineError

CONNECT_TIMEOUT = 3


@dataclass(frozen=True)
class Request:
    method: str
    target: str
    headers: dict[str, str]
    body: bytes | None
    timeout: float
    response_marks: Sequence[str]
    is_repeatable: bool
    """Whether it is repeated after it may have taken effect."""
    may_drop_key: bool
    """Whether it is sent without its key if its job has no room for one."""
    read_body: Callable[[http.client.HTTPResponse], None] | None = None
    """Reads the body of a successful response while it arrives."""


def try_once(url: str, request: Request, tls: ssl.SSLContext | None) -> dict[str, Any]:
    """Sends a request to one node, and returns the body of a successful response."""
    address = urlsplit(url)
    connection = (http.client.HTTPSConnection(address.netloc, timeout=CONNECT_TIMEOUT, context=tls)
                  if address.scheme == "https" else http.client.HTTPConnection(address.netloc, timeout=CONNECT_TIMEOUT))
    is_connected = False
    try:
        connection.connect()
        is_connected = True
        connection.sock.settimeout(request.timeout)
        connection.request(request.method, address.path.rstrip("/") + request.target, request.body, request.headers)
        response = connection.getresponse()
        if request.read_body and response.status == http.HTTPStatus.OK:
            request.read_body(response)
            return {}
        body = object_of(response.read())
    except (OSError, http.client.HTTPException) as cause:
        error = TimeMachineError(f"{url} did not respond: {cause}")
        error.may_have_taken_effect = is_connected
        raise error from cause
    finally:
        connection.close()
    is_of_node = any(body.get(mark) == "ok" if mark == "status" else mark in body for mark in request.response_marks)
    if response.status // 100 == 2 and is_of_node:
        return body
    raise error_of(url, response.status, response.getheader("Retry-After", ""), body)


def object_of(text: bytes) -> dict[str, Any]:
    try:
        body = json.loads(text)
    except ValueError:
        return {}  # The caller reports that the response is not from a node.
    return body if isinstance(body, dict) else {}


def error_of(url: str, status: int, retry_after: str, body: dict[str, Any]) -> TimeMachineError:
    if isinstance(body.get("code"), str) and "error" in body:
        error = TimeMachineError(f"{body['error']} ({body['code']})")
        error.code, error.details = body["code"], body.get("details") or {}
        error.may_have_taken_effect = error.code == "E017"
    else:
        # It comes from a proxy, which may have passed the request on.
        error = TimeMachineError(
            f"{url} returned the status {status}, but not a response of a node. Check the address and any proxy.")
        error.may_have_taken_effect = status // 100 in (2, 5)
    error.status, error.retry_after = status, int(retry_after) if retry_after.isdecimal() else 0
    return error
