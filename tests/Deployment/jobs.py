"""A user of a cluster, who remembers each acknowledged job."""

import base64
import hmac
import itertools
import json
import socket
import threading
import time
import urllib.request
from contextlib import contextmanager
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from commands import MACHINE, wait_for

SECRET = b"the secret of the test route"
THREADS, PAUSE_SECONDS = 4, 0.1


class Jobs:
    def __init__(self, url, key, tls=None):
        self.url, self.key, self.tls = url, key, tls
        self.due, self.waiting, self.arrived = set(), set(), set()
        self._numbers = itertools.count()

    def send(self, method, path, body=None):
        headers = {"Authorization": f"Bearer {self.key}", "Content-Type": "application/json"}
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, headers, method=method)
        with urllib.request.urlopen(request, timeout=20, context=self.tls) as response:
            return response.read().decode()

    def read(self, path):
        return json.loads(wait_for(path, lambda: self.send("GET", path)))

    def members(self):
        return sorted(node["node_id"] for node in self.read("/cluster")["nodes"] if node["planned"] or node["replicas"])

    def add_route(self, address=MACHINE):
        """Starts the recipient, which counts only webhooks with a valid signature."""
        arrived = self.arrived

        class Recipient(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                signed = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + body
                signature = base64.b64encode(hmac.digest(SECRET, signed, "sha256")).decode()
                if self.headers["webhook-signature"] == f"v1,{signature}":
                    arrived.add(json.loads(body))
                self.send_response_only(204)
                self.end_headers()

        class Server(ThreadingHTTPServer):
            address_family = socket.AF_INET6 if ":" in address else socket.AF_INET

        host = f"[{address}]" if ":" in address else address
        recipient = Server((address, 0), Recipient)
        recipient.socket.listen(256)
        threading.Thread(target=recipient.serve_forever, daemon=True).start()
        self.read("/readyz")
        self.send("PUT", "/route/test/hook", {
            "webhook_url": f"http://{host}:{recipient.server_port}/",
            "secrets": ["whsec_" + base64.b64encode(SECRET).decode()],
        })

    def create(self):
        """Every other job is due in two seconds. The rest stays stored."""
        number = next(self._numbers)
        name, is_due = f"job-{number}", number % 2 == 0
        delay_ms = 2000 if is_due else 86_400_000
        self.send("POST", "/job/test/jobs", {"id": name, "route": "hook", "meta": name, "delay_ms": delay_ms})
        (self.due if is_due else self.waiting).add(name)

    def create_and_check(self):
        self.read("/readyz")
        for _ in range(20):
            self.create()
        self.check()

    def check(self):
        assert self.due and self.waiting
        wait_for("each due job", lambda: self.due <= self.arrived)
        assert not self.waiting & self.arrived, "jobs came early"
        stored, cursor = set(), ""
        while cursor is not None:
            page = self.read("/job/test/jobs?state=scheduled&limit=1000" + (cursor and f"&cursor={cursor}"))
            stored.update(job["id"] for job in page["jobs"])
            cursor = page["cursor"]
        assert self.waiting <= stored, f"lost: {self.waiting - stored}"

    def check_metrics(self) -> None:
        """A scrape works with and without the key, but only the key shows the names."""
        wait_for("the route's metrics", lambda: 'db="test"' in self.send("GET", "/metrics"))
        with urllib.request.urlopen(self.url + "/metrics", timeout=20, context=self.tls) as response:
            metrics = response.read().decode()
        assert "\ntimemachine_" in metrics and 'db="test"' not in metrics and 'route="hook"' not in metrics, metrics

    @contextmanager
    def load(self, name, may_refuse=False):
        """Creates up to 40 jobs a second during a step, and repeats no request. Then it checks all jobs so far."""
        is_over, refusals = threading.Event(), []
        before = len(self.due | self.waiting)

        def create_jobs():
            while not is_over.wait(PAUSE_SECONDS):
                try:
                    self.create()
                except (OSError, HTTPException) as error:
                    refusals.append(f"{time.strftime('%T')} {error} {error.read() if hasattr(error, 'read') else ''}")

        threads = [threading.Thread(target=create_jobs) for _ in range(THREADS)]
        for thread in threads:
            thread.start()
        try:
            wait_for("the load", lambda: len(self.due) + len(self.waiting) > before + 20)
            begun = time.monotonic()
            yield
            seconds = time.monotonic() - begun
        finally:
            is_over.set()
            for thread in threads:
                thread.join()
        self.check()
        count = len(self.due | self.waiting) - before
        print(f"  {name}: {seconds:.0f} s, {count} jobs acknowledged, {len(refusals)} refused, none lost")
        assert may_refuse or not refusals, refusals[:10]
