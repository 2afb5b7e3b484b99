"""Makes the calls of scenarios.json through the Python client. ScriptApplication.cs describes the lines."""
import json
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import islice
from typing import Any

from time_machine_client import TimeMachine, TimeMachineError, handle_webhook

url, database, secret = sys.argv[1:]
client = TimeMachine(url, database=database, try_timeout=300, retry_for=300)
subjects = {"routes": client.routes(), "schedules": client.schedules("things"), "operations": client.operations()}


def handle(meta: Any, nominal_ms: int | None) -> None:
    if meta.get("fail"):
        raise ValueError(f"order {meta['order']} of {nominal_ms} has no address")


class Recipient(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        reply = handle_webhook(
            secret, self.headers, self.rfile.read(int(self.headers["Content-Length"])),
            lambda job: handle(job.meta, int(job.nominal_time.timestamp() * 1000) if job.nominal_time else None))
        self.send_response_only(reply.status)
        for name, value in reply.headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(reply.body)


def value_of(digits: str) -> object:
    """The size of a number in the table shows whether it is a time or a duration."""
    number = int(digits)
    if 10**12 < number < 10**13:
        return datetime(1970, 1, 1, tzinfo=UTC) + timedelta(milliseconds=number)
    return timedelta(milliseconds=number) if number % 1000 == 0 else number


def call(name: str, args: list[Any]) -> object:
    subject, _, method = name.rpartition(".")
    if method == "work":
        work = [args[0], lambda job, _: handle(job["meta"], job.get("nominal_time"))]
        return threading.Thread(target=client.work, args=work, daemon=True).start()
    if subject != "jobs":
        return getattr(subjects.get(subject, client), method)(*args)
    fields = args.pop() if args and isinstance(args[-1], dict) else {}
    named = {{"delay_ms": "after", "trigger_time": "at"}.get(field, field): value for field, value in fields.items()}
    return getattr(client, "list_jobs" if method == "list" else method)("things", *args, **named)


def outcome_of(step: dict[str, Any]) -> object:
    if "together" in step:
        with ThreadPoolExecutor(len(step["together"])) as threads:
            return list(threads.map(outcome_of, step["together"]))
    try:
        result = call(step["call"], step.get("args", []))
        return {"result": list(islice(result, step.get("take"))) if isinstance(result, Iterator) else result}
    except TimeMachineError as error:
        return {"error": {**vars(error), "message": str(error)}}


recipient = ThreadingHTTPServer(("127.0.0.1", 0), Recipient)
threading.Thread(target=recipient.serve_forever, daemon=True).start()
print(f"http://127.0.0.1:{recipient.server_port}/", flush=True)

for line in sys.stdin:
    print(json.dumps(outcome_of(json.loads(line, parse_int=value_of))), flush=True)
