"""A node for the tests of the worker. The scenarios in tests/Workers.Tests use a real one."""
import json
import logging
import threading
import time
import unittest
from concurrent.futures import Future
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace
from unittest import mock

from time_machine_client import TimeMachine

PATIENCE = 120
"""Ends a test that would otherwise hang."""
REFUSAL = (401, {"error": "The key is unknown.", "code": "E024"})


def job_of(name, **fields):
    return {"lease": name, "collection": "c", "id": name, "webhook_id": f"w-{name}", "attempt": 1, "meta": 1,
            "lease_ms": 600_000, "timeout_ms": 3_600_000, **fields}


def wait_for(condition):
    end_at = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < end_at, "The condition has not become true."
        time.sleep(0.01)
    return result


class Exchange(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        action = self.path.rsplit("/", 1)[1]
        self.server.requests.append(SimpleNamespace(
            action=action, path=self.path, headers=self.headers, body=body, connection=self.connection))
        status, response = self.server.responses.get(action, lambda _: (200, {"results": []}))(body)
        text = response if isinstance(response, bytes) else json.dumps(response).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_POST


class Node(ThreadingHTTPServer):
    """Gives its jobs to the next pull. A test may replace the functions in `responses`."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Exchange)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.jobs = []
        self.requests = []
        self.responses = {
            "pull": self.pull,
            "extend": lambda body: (200, {"results": [{"status": "held", "lease_ms": 600_000}] * len(body["leases"])}),
            "settle": lambda body: (200, {"results": [{"status": "settled"}] * len(body["jobs"])})}

    def pull(self, body):
        jobs = [self.jobs.pop(0) for _ in self.jobs[:body["max"]]]
        time.sleep(0 if jobs else 0.02)
        return 200, {"jobs": jobs}

    def bodies(self, action):
        return [request.body for request in self.requests if request.action == action]

    def reports(self):
        return [report for body in self.bodies("settle") for report in body["jobs"]]

    def report_of(self, lease):
        return wait_for(lambda: [report for report in self.reports() if report["lease"] == lease])[0]


class NodeTests(unittest.TestCase):
    def setUp(self):
        logging.getLogger("time_machine_client").addHandler(logging.NullHandler())
        self.node = self.start_node()
        self.client = TimeMachine(self.node.url, try_timeout=PATIENCE)
        self.stop = threading.Event()
        # A busy machine must not look like a handler that blocks, or like a node that hangs.
        self.patch("attempts.BEGIN_WITHIN", PATIENCE)
        self.patch("lease_process.RELEASE_AFTER", PATIENCE)
        self.patch("calls.HASTY_TIMEOUT", PATIENCE)
        self.patch("pulls.PROMPT_PULL_MAX", PATIENCE)

    def patch(self, name, value):
        self.enterContext(mock.patch(f"time_machine_client.worker.{name}", value))

    def start_node(self):
        node = Node()
        threading.Thread(target=node.serve_forever, args=[0.01]).start()
        self.addCleanup(node.server_close)
        self.addCleanup(node.shutdown)
        return node

    def work(self, handler, *jobs, **options):
        """Starts a worker on a thread, and returns the future of its end."""
        self.node.jobs += jobs
        ended = Future()

        def run():
            try:
                self.client.work("r", handler, **{"stop": self.stop, "lease_process": False, **options})
                ended.set_result(None)
            except Exception as error:
                ended.set_exception(error)

        threading.Thread(target=run, daemon=True).start()
        self.addCleanup(ended.exception, PATIENCE)
        self.addCleanup(self.stop.set)
        return ended
