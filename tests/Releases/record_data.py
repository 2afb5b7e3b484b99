"""Records what a released commit stores, into tests/Releases/COMMIT/data.

usage: python3 tests/Releases/record_data.py COMMIT [CHECKOUT]
       python3 tests/Releases/record_data.py --local COMMIT CHECKOUT
       python3 tests/Releases/record_data.py --killed COMMIT CHECKOUT

It builds the commit, or uses a CHECKOUT of it that is built. Three nodes get routes and jobs in every state, once with
SQLite and once with PostgreSQL, whose programs must be on the PATH. Each archive holds the nodes' directories, the SQL
database, and expected.json with the responses of that release. Ports from TIME_MACHINE_REST_PORT (8001) on are used.

The nodes differ on purpose: node1 makes checkpoints, node2 has everything in its log, and node3 lags. From feature
level 5, node4 is forgotten. If the commit has TimeMachine.Local, a third archive holds the directory of a local node.
If it has tm node repair, a fourth one holds that directory after a loss, a repair and a fill.
With --local, it records only the third archive, as tests/Releases/COMMIT-local.tar.gz.
With --killed, it records only the cluster with SQLite, as tests/Releases/COMMIT-killed.tar.gz. Then node3 does not lag,
and all nodes are killed while clients write and jobs are sent.
"""

import base64
import gzip
import http.client
import itertools
import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys
import tarfile
import tempfile
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
FORMAT_1 = "0b0856d"
# No full recording has the code of these commits, so their killed clusters have a backup.
KILLED_WITH_BACKUP = ("4a81d59b", "b014f0a9")
PORT = int(os.environ.get("TIME_MACHINE_REST_PORT", "8001"))
RECIPIENT_PORT, POSTGRES_PORT = PORT + 12, PORT + 13
SECRET_BYTES = (b"the-secret-of-a-release!", b"and-the-one-before-it-!!")
SECRETS = ["whsec_" + base64.b64encode(secret).decode() for secret in SECRET_BYTES]
TEST_KEY = "ThisIsOnlyATestKeyOfARecordedRelease0000000="
SET_TEST_KEYS = f"UPDATE TimeMachineSecrets SET Value = '{TEST_KEY}' WHERE Name IN ('nodes', 'routes')"
LOCAL_PROJECT = "Api/Clients/Local"
REPAIR_FORMAT = "docs/formats/repair.md"
FEW_KEYS_MAX = 1_000
HOUR_MS = 3_600_000
YEAR_2100_MS = 4_102_444_800_000
REASON = b"the recipient's reason"
FLOW = "/job/shop/flow"
COMPUTED_FIELDS = ("open_now", "opens_at", "closes_at", "gives_up", "warning")
WEBHOOK_IDS: dict[str, str] = {}
KILLED = threading.Event()


class Recipient(BaseHTTPRequestHandler):
    """Responds with the status in the path, or never."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        WEBHOOK_IDS[self.headers["Time-Machine-Job"]] = self.headers["webhook-id"]
        if self.path == "/silent":
            time.sleep(600)
        self.send_response(int(self.path[1:]))
        self.send_header("Content-Length", str(len(REASON)))
        self.end_headers()
        self.wfile.write(REASON)

    def log_message(self, *_: object) -> None:
        """Prints nothing."""


def call(method: str, path: str, body: object = None, headers: dict[str, str] | None = None, node: int = 1) -> Any:
    request = urllib.request.Request(
        f"http://127.0.0.1:{PORT + node - 1}{path}",
        data=None if body is None else json.dumps(body).encode(),
        headers={"Content-Type": "application/json", **(headers or {})},
        method=method,
    )
    for _ in range(600):
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code != 503:
                raise RuntimeError(f"{method} {path}: {error.code} {error.read()!r}") from error
        except OSError as error:
            cause = error.reason if isinstance(error, urllib.error.URLError) else error
            # A starting node of 0.2.0 reopens its port, which resets a connection that it has not accepted yet.
            is_starting = isinstance(cause, ConnectionError if path == "/readyz" else ConnectionRefusedError)
            if KILLED.is_set() or not is_starting:
                raise
        time.sleep(0.2)
    raise TimeoutError(f"{method} {path}")


def wait_until(condition: Callable[[], bool]) -> None:
    end = time.monotonic() + 180
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError("the cluster did not reach the expected state")
        time.sleep(0.2)


def has_level(level: int) -> bool:
    return bool(call("GET", "/cluster").get("feature_level", 0) >= level)


def put_route(name: str, path: str, **fields: object) -> None:
    url = f"http://127.0.0.1:{RECIPIENT_PORT}/{path}"
    call("PUT", f"/route/shop/{name}", {"webhook_url": url, "secrets": SECRETS, **fields})


def put_job(name: str, route: str, state: str = "", **fields: object) -> None:
    due = {} if "trigger_time" in fields else {"delay_ms": 0}
    call("PUT", f"/job/shop/orders/{name}", {"route": route, "meta": {"job": name}, **due, **fields})
    wait_until(lambda: state in ("", call("GET", f"/job/shop/orders/{name}")["state"]))


def write_jobs(suffix: str) -> None:
    """Leaves a job in each state that does not change by itself."""
    put_job(f"delivered{suffix}", "accepts", "delivered")
    put_job(f"dead{suffix}", "refuses", "dead")
    put_job(f"unknown{suffix}", "once", "unknown")
    put_job(f"expired{suffix}", "accepts", "expired", trigger_time=1_000_000_000_000, expire_after_ms=1)
    put_job(f"overdue{suffix}", "paused", mode="at_most_once")
    put_job(f"later{suffix}", "later", delay_ms=HOUR_MS)
    put_job(f"a%2Fb%20%C3%A4{suffix}", "paused", trigger_time=YEAR_2100_MS, meta=["ä", 9007199254740993, "x" * 70_000])
    for name in ("replaced", "cancelled", "run"):
        put_job(name + suffix, "paused", trigger_time=YEAR_2100_MS)
    put_job(f"replaced{suffix}", "paused", trigger_time=YEAR_2100_MS + 1, meta=2)
    call("DELETE", f"/job/shop/orders/cancelled{suffix}")
    call("POST", f"/job/shop/orders/run{suffix}/run")
    put_route(f"busy{suffix}", "500", backoff_initial_ms=24 * HOUR_MS, backoff_max_ms=24 * HOUR_MS)
    put_job(f"retrying{suffix}", f"busy{suffix}", "retrying")
    call("POST", f"/route/shop/busy{suffix}/pause")
    jobs = [{"id": f"{n}{suffix}", "trigger_time": YEAR_2100_MS + n, "route": "hook", "meta": n} for n in range(100)]
    call("POST", "/job/games/timers/batch", jobs)


def write_format_2() -> list[str]:
    """Writes what format 1 does not have, and returns the paths that read it."""
    call("PUT", "/database/games", {"jobs_max": 777_777, "dead_retention_ms": 720 * HOUR_MS})
    call("PATCH", "/route/shop/later", {"headers": [{"name": "X-Token", "value": "a token"}]})
    for name in ("yearly", "paused"):
        schedule = {"cron": "0 9 29 2 *", "time_zone": "Europe/Berlin", "route": "paused", "meta": name}
        call("PUT", f"/schedule/shop/reports/{name}", schedule)
    call("POST", "/schedule/shop/reports/paused/pause")
    put_job("tagged", "paused", trigger_time=YEAR_2100_MS, tags={"customer": "7"})
    call("POST", "/key", {"name": "till", "scopes": ["read:shop"]})
    return ["/key", "/schedule/shop/reports/yearly", "/schedule/shop/reports/paused", "/job/shop/orders/tagged"]


def lease(name: str, route: str = "pulled") -> str:
    put_job(name, route)
    (job,) = call("POST", f"/route/shop/{route}/pull", {"wait_ms": 20_000})["jobs"]
    return str(job["lease"])


def write_level_3(expected: dict[str, Any]) -> list[str]:
    """Writes what version 0.1.0 does not have, and returns the paths that read it."""
    call("PUT", "/database/kept", {"keep_delivered": True})
    pulled = {"type": "pull", "lease_ms": HOUR_MS, "timeout_ms": HOUR_MS, "attempts_max": 2, "keep_delivered": True}
    call("PUT", "/route/shop/pulled", pulled)
    for name, report in (("worked", {"outcome": "done"}), ("given-up", {"outcome": "dead", "error": "no stock"})):
        call("POST", "/route/shop/pulled/settle", {"jobs": [{"lease": lease(name), **report}]})
    expected["lease"] = lease("leased")

    put_route("explains", "400", attempts_max=1, keep_responses=True)
    put_job("explained", "explains", "dead")
    put_route("keeps", "200", keep_delivered=True)
    put_job("replayed", "keeps", "delivered")
    call("POST", "/job/shop/orders/replayed/replay")
    wait_until(lambda: call("GET", "/job/shop/orders/replayed")["state"] == "delivered")
    expected["attempts"] = call("GET", "/activity/shop/history?route=explains")["attempts"]

    trace = {"traceparent": f"00-{'1' * 32}-{'2' * 16}-01", "tracestate": "shop=7"}
    put_job("edited", "paused", trigger_time=YEAR_2100_MS)
    edit = {"route": "paused", "trigger_time": YEAR_2100_MS, "meta": 2}
    call("PUT", "/job/shop/orders/edited?if_waiting=true", edit, trace)

    timings = {
        "quartz": {"cron": "0 0 9 29 2 ?", "dialect": "quartz", "tags": {"team": "sales"}},
        "months": {"interval": 2, "unit": "months", "anchor_local": "2099-01-31T09:00", "pause_with_route": True},
    }
    for name, timing in timings.items():
        call("PUT", f"/schedule/shop/reports/{name}", {"route": "paused", "meta": name, **timing})
    return [f"/schedule/shop/reports/{name}" for name in timings]


def read(path: str) -> dict[str, Any]:
    """Leaves out the fields that depend on the time of the read, and estimates and advice, which may improve."""
    return {name: value for name, value in call("GET", path).items() if name not in COMPUTED_FIELDS}


def read_fields(path: str, *names: str) -> dict[str, Any]:
    """Fails if a field is absent, so that a recording cannot silently lack a feature."""
    response = call("GET", path)
    return {path: {name: response[name] for name in names}}


def put_flow_job(name: str, route: str, **fields: object) -> str:
    path = f"{FLOW}/{name}"
    call("PUT", path, {"route": route, "trigger_time": YEAR_2100_MS, "meta": 1, **fields})
    return path


def begin_job(name: str, **fields: object) -> str:
    """Returns the lease of a new job, which has a receipt, a worker's name and progress."""
    call("PUT", f"{FLOW}/{name}", {"route": "pulled", "delay_ms": 0, "meta": 1, **fields})
    receipts = {"Time-Machine-Receipts": "true"}
    # The job returns if its receipt takes more than a second.
    for _ in range(10):
        (job,) = call("POST", "/route/shop/pulled/pull", {"wait_ms": 20_000, "worker": "packer"}, receipts)["jobs"]
        progress = {"lease": job["lease"], "sequence": 1, "value": {"page": 3}}
        extend = {"leases": [job["lease"]], "lease_ms": HOUR_MS, "worker": "packer", "progress": [progress]}
        if call("POST", "/route/shop/pulled/extend", extend, receipts)["results"][0]["status"] == "held":
            return str(job["lease"])
    raise TimeoutError(f"no receipt for {name} was accepted")


def write_outcomes() -> dict[str, Any]:
    reports: dict[str, dict[str, object]] = {
        "failed": {"outcome": "dead", "error": "no order 7", "error_type": "NotFound", "error_stack": "at pack()"},
        "postponed": {"outcome": "postpone", "delay_ms": 24 * HOUR_MS, "progress": {"page": 4}},
        "abandoned": {"outcome": "retry", "delay_ms": 24 * HOUR_MS, "error": "no stock"},
    }
    for name, report in reports.items():
        call("POST", "/route/shop/pulled/settle", {"worker": "packer", "jobs": [{"lease": begin_job(name), **report}]})
    call("POST", f"{FLOW}/abandoned/give-up")
    return {
        **read_fields(f"{FLOW}/failed", "state", "reason", "attempts"),
        **read_fields(f"{FLOW}/postponed", "state", "progress", "attempts", "next_attempt_at"),
        **read_fields(f"{FLOW}/abandoned", "state", "reason"),
        **read_fields("/count/shop/reasons?collection=flow", "reasons"),
    }


def write_route_limits() -> dict[str, Any]:
    ranges = [{"days": ["mon", "fri"], "from": "09:00", "to": "17:00"}]
    hours = {"time_zone": "Asia/Tokyo", "open": ranges, "closed_dates": ["2100-01-01"]}
    call("PUT", "/route/shop/office", {"type": "pull", "concurrency": 3, "hours": hours})
    closed = put_flow_job("closed", "office")
    wait_until(lambda: "waits_for_opening" in call("GET", closed))
    return read_fields("/route/shop/office", "concurrency", "hours") | read_fields(closed, "next_attempt_at")


def write_alerts() -> dict[str, Any]:
    healthy, late = "/schedule/shop/watched/healthy", "/schedule/shop/watched/late"
    schedule = {"every_ms": 24 * HOUR_MS, "meta": 1, "alert": {"after_ms": 1_000, "route": "paused"}}
    call("PUT", healthy, {**schedule, "route": "accepts", "start_at": YEAR_2100_MS})
    call("POST", f"{healthy}/run")
    call("PUT", late, {**schedule, "route": "paused", "start_at": (int(time.time()) + 10) * 1_000})
    wait_until(lambda: "last_success_at" in call("GET", healthy) and "overdue" in call("GET", late))
    return read_fields(healthy, "alert", "last_success_at") | read_fields(late, "alert", "overdue_since")


def write_operation(key: str) -> dict[str, Any]:
    operation = {"action": "redrive", "filter": {"collection": "flow", "reason": "status 418"}}
    path = "/operation/shop/" + call("POST", "/operation/shop", operation, {"Authorization": f"Bearer {key}"})["id"]
    wait_until(lambda: call("GET", path)["state"] == "done")
    return read_fields(path, "state", "filter", "started_by")


def write_level_4() -> dict[str, Any]:
    """Writes what version 0.2.0 does not have. Returns the expected reads after an upgrade and after a restore."""
    key = call("POST", "/key", {"name": "operator", "scopes": ["read:shop", "write:shop"]})["key"]
    both = write_outcomes() | write_route_limits() | write_alerts()
    both |= read_fields(put_flow_job("%7Bwide%7D1", "paused", lane={"concurrency": 4}), "lane")

    # The row of a lane lists eight waiting jobs. The others have their own rows.
    leases = [begin_job("%7Blane%7D0", lane={"gap_ms": 5})]
    for number in range(1, 13):
        both |= read_fields(put_flow_job(f"%7Blane%7D{number}", "paused", lane={"gap_ms": 5}), "lane", "version")

    leases.append(begin_job("debounced"))
    put_flow_job(f"debounced?debounce=true&wait_max_ms={24 * HOUR_MS}", "pulled", meta=2)
    upgraded = {
        **read_fields(f"{FLOW}/debounced", "state", "meta", "worker", "progress", "successor"),
        **read_fields(f"{FLOW}/%7Blane%7D12", "lane", "version", "waits_in_lane", "blocked_by"),
        **read_fields("/count/shop/lanes", "lanes"),
        **write_operation(key),
    }
    successor = {f"{FLOW}/debounced": {**upgraded[f"{FLOW}/debounced"]["successor"], "meta": 2}}
    # Below level 5, a backup has the successor in place of its job.
    restored = read_fields(f"{FLOW}/debounced", "meta", "successor") if has_level(5) else successor
    return {"upgraded": both | upgraded, "restored": both | restored, "leases": leases, "settled": successor}


def write_lane_limits() -> dict[str, Any]:
    """The jobs of each lane have set three places. An operator has overruled them in the lane "fixed"."""
    job = {"route": "paused", "trigger_time": YEAR_2100_MS, "meta": 1, "lane": {}}
    for key in ("fixed", "freed", "kept"):
        put_flow_job(f"%7B{key}%7D1", "paused", lane={"concurrency": 3})
    call("PUT", f"{FLOW}/%7Bkept%7D2", job, {"Time-Machine-Keep-Limits": "true"})
    for key in ("fixed", "freed", "empty"):
        call("PUT", f"/lane/shop/flow/{key}", {"gap_ms": 7})
    call("DELETE", "/lane/shop/flow/freed")
    reads: dict[str, Any] = {}
    for key in ("fixed", "freed", "kept", "empty"):
        reads |= read_fields(f"/lane/shop/flow/{key}", "concurrency", "gap_ms", "fixed_limits")
    return reads


def write_successors() -> dict[str, Any]:
    """Two jobs fail. A debounce during the attempt leaves a successor. One after it inherits the failure."""
    failure = {"outcome": "retry", "delay_ms": 24 * HOUR_MS, "error": "no stock"}
    reports = [{"lease": begin_job(name), **failure} for name in ("followed", "inherited")]
    put_flow_job("followed?debounce=true", "pulled", meta=2, tags={"edit": "followed"})
    call("POST", "/route/shop/pulled/settle", {"jobs": reports})
    put_flow_job("inherited?debounce=true", "pulled", meta=2)
    return {
        **read_fields(f"{FLOW}/followed", "state", "meta", "progress", "attempts", "next_attempt_at", "successor"),
        **read_fields(f"{FLOW}/inherited", "state", "meta", "attempts"),
        "/job/shop?tags=edit=followed": {"jobs": [{"id": "followed"}]},
    }


def write_last_attempt() -> dict[str, Any]:
    """The route does not keep delivered jobs, so only the last attempt remains."""
    call("PUT", "/route/shop/brief", {"type": "pull", "lease_ms": HOUR_MS, "timeout_ms": HOUR_MS})
    report = {"lease": lease("traced", "brief"), "outcome": "done", "trace_id": "3" * 32}
    call("POST", "/route/shop/brief/settle", {"worker": "packer", "jobs": [report]})
    return {"/job/shop/orders/traced": {"last_attempt": {"worker": "packer", "trace_id": report["trace_id"]}}}


def write_recovery_alert() -> dict[str, Any]:
    path = "/schedule/shop/recovering/late"
    alert = {"after_ms": 1_000, "route": "paused", "on_recovery": True}
    start = (int(time.time()) + 10) * 1_000
    call("PUT", path, {"every_ms": 24 * HOUR_MS, "start_at": start, "route": "paused", "meta": 1, "alert": alert})
    wait_until(lambda: "overdue" in call("GET", path))
    return read_fields(path, "alert", "overdue_since")


def write_idle_run() -> dict[str, Any]:
    path = "/schedule/shop/watched/idle"
    call("PUT", path, {"every_ms": 24 * HOUR_MS, "start_at": YEAR_2100_MS, "route": "paused", "meta": 1})
    job = call("POST", f"{path}/run?if_idle=true")["id"]
    return read_fields("/job/shop/watched/" + urllib.request.pathname2url(job), "version", "trigger_time")


def write_lane_replay() -> dict[str, Any]:
    """A bulk replay holds the lane, and stores one trigger time for its jobs."""
    put_job("%7Bagain%7D42", "keeps", "delivered", lane={})
    operation = {"action": "replay", "filter": {"collection": "orders", "lane_id": "42"}}
    path = "/operation/shop/" + call("POST", "/operation/shop", operation)["id"]
    wait_until(lambda: call("GET", path)["state"] == "done")
    wait_until(lambda: call("GET", "/job/shop/orders/%7Bagain%7D42")["state"] == "delivered")
    return read_fields(path, "state", "filter", "changed")


def write_deleted_database() -> dict[str, Any]:
    others = [{"db": database["db"]} for database in call("GET", "/database")["databases"]]
    call("PUT", "/database/deleted", {"jobs_max": 7})
    call("DELETE", "/database/deleted")
    return {"/database": {"databases": others}}


def write_level_5() -> dict[str, Any]:
    """Writes what version 0.3.1 does not have. Returns the expected reads after an upgrade and after a restore."""
    both = write_lane_limits() | write_successors() | write_last_attempt()
    both |= write_recovery_alert() | write_idle_run() | write_deleted_database()
    return {"upgraded": both | write_lane_replay(), "restored": both}


def write_level_6() -> dict[str, Any]:
    """Writes what version 0.4.0 does not have. Returns the expected reads after an upgrade and after a restore."""
    schedule, running = "/schedule/shop/watched/replacing", "/job/shop/orders/endless"
    timing = {"every_ms": 24 * HOUR_MS, "start_at": YEAR_2100_MS}
    call("PUT", schedule, {**timing, "route": "paused", "meta": 1, "replace_retries": True})
    call("PUT", "/route/shop/endless", {"type": "pull", "lease_ms": HOUR_MS, "timeout_ms": -1})
    held = lease("endless", "endless")
    both = read_fields(schedule, "replace_retries") | read_fields("/route/shop/endless", "timeout_ms")
    return {"upgraded": both | read_fields(running, "state", "started_at"), "restored": both, "lease": held}


def write_many_keys() -> dict[str, Any]:
    def create(number: int) -> str:
        return str(call("POST", "/key", {"name": f"tenant-{number}", "scopes": ["read:tenant"]})["id"])

    with ThreadPoolExecutor(16) as threads:
        list(threads.map(create, range(FEW_KEYS_MAX)))
    return read_fields(f"/key/{create(FEW_KEYS_MAX)}", "name", "scopes")


def write_restore_pause(tm: list[str]) -> dict[str, Any]:
    """A restore brings a deleted route back."""
    path = "/route/revived/pulled"
    call("PUT", path, {"type": "pull"})
    with tempfile.TemporaryDirectory() as scratch:
        options = [f"{scratch}/backup", "--db", "revived", "--url", f"http://127.0.0.1:{PORT}"]
        subprocess.run([*tm, "backup", "create", *options], check=True)
        call("DELETE", path)
        subprocess.run([*tm, "backup", "restore", *options], check=True)
    return read_fields(path, "paused", "paused_by_restore")


def write_direct_cancel() -> dict[str, Any]:
    path = put_flow_job("direct", "paused", tags={"cancel": "direct"})
    operation = {"action": "cancel", "filter": {"tags": {"cancel": "direct"}}}
    if call("POST", "/operation/shop", operation, {"Time-Machine-Direct": "true"}).get("id"):
        raise RuntimeError("the cancel was stored as an operation")
    return read_fields(path, "state", "version")


def write_prefixed_schedules() -> dict[str, Any]:
    """The filter of a segment holds the prefixes of these ids. The schedules also have lanes."""
    collection = "/schedule/shop/prefixed"
    schedule = {"every_ms": 24 * HOUR_MS, "start_at": YEAR_2100_MS, "route": "paused", "meta": 1}
    for number in range(16):
        call("PUT", f"{collection}/order:7:step:{number}", {**schedule, "lane": {"concurrency": 2}})
    reads = read_fields(f"{collection}/order:7:step:0", "lane")
    for prefix in ("order:", "order:7:", "order:7:step:"):
        path = f"{collection}?id_prefix={prefix}"
        reads[path] = {"schedules": [{"id": found["id"]} for found in call("GET", path)["schedules"]]}
    return reads


def write_level_7(tm: list[str]) -> dict[str, Any]:
    """Writes what version 0.5.0 does not have. Returns the expected reads after an upgrade and after a restore."""
    both = write_prefixed_schedules() | write_direct_cancel() | write_many_keys()
    return {"upgraded": both | write_restore_pause(tm), "restored": both}


def write_repeats() -> list[dict[str, Any]]:
    """Sends requests with idempotency keys, whose repeats must get the same versions after an upgrade."""
    job = {"id": "keyed", "trigger_time": YEAR_2100_MS, "route": "paused", "meta": 1}
    repeats = []
    for method, path, body in (("POST", "/job/shop/orders", job), ("DELETE", "/job/shop/orders/keyed", None)):
        version = call(method, path, body, {"Idempotency-Key": "the-key"})["version"]
        repeats.append({"method": method, "path": path, "body": body, "version": version})
    return repeats


def read_all(more: list[str]) -> dict[str, Any]:
    paths = list(more)
    for database, collection in (("shop", "orders"), ("games", "timers")):
        paths += [f"/route/{database}/{route['id']}" for route in call("GET", f"/route/{database}")["routes"]]
        jobs = call("GET", f"/job/{database}/{collection}?limit=1000")["jobs"]
        ids = [urllib.request.pathname2url(job["id"]).replace("/", "%2F") for job in jobs if job["state"] != "claimed"]
        paths += [f"/job/{database}/{collection}/{name}" for name in ids]
    return {path: read(path) for path in paths}


def is_whole() -> bool:
    vnodes = call("GET", "/cluster")["vnodes"]
    return all(sum(replica["voter"] for replica in vnode["replicas"]) == 3 for vnode in vnodes)


@contextmanager
def running(command: list[str], directory: Path) -> Iterator[subprocess.Popen[bytes]]:
    # Only in development does a node accept a temporary disk.
    with subprocess.Popen(command, cwd=directory, env=os.environ | {"DOTNET_ENVIRONMENT": "Development"}) as process:
        try:
            yield process
        finally:
            process.terminate()


def node_command(programs: Path, number: int, sql: list[str]) -> list[str]:
    return [
        *("dotnet", str(programs / "TimeMachine.Silo.dll"), f"--Node:Name=node{number}", "--Node:VNodes=4", *sql),
        *(f"--Node:DataDirectory=node{number}/data", f"--Node:LogDirectory=node{number}/raft"),
        *(f"--Listen:RestPort={PORT + number - 1}", f"--Listen:SiloPort={PORT + number + 3}"),
        *(f"--Listen:GatewayPort={PORT + number + 7}", "--Log:SegmentMib=1", "--Log:ReserveMib=4", "--Log:BatchMib=1"),
        *("--Log:RetainMib=8", f"--Checkpoints:AgeSecondsMax={3600 if number == 2 else 5}"),
        *("--Api:AllowAnonymous=true", "--Webhooks:AllowLoopback=true", "--Console:Level=error"),
    ]


def tm_command(programs: Path) -> list[str]:
    return ["dotnet", str(programs / "TimeMachine.Cli.dll")]


def forget_node(programs: Path, directory: Path, sql: list[str]) -> None:
    def has_node4(alive: bool) -> bool:
        return any(node["node_id"] == "node4" and node["alive"] == alive for node in call("GET", "/cluster")["nodes"])

    with running([*node_command(programs, 4, sql), "--Node:JoinsByItself=false"], directory):
        wait_until(lambda: has_node4(alive=True) and (directory / "node4/data/cluster").exists())
    wait_until(lambda: has_node4(alive=False))
    call("POST", "/cluster/forget", {"node_id": "node4"})


def set_sqlite_keys(directory: Path) -> None:
    with closing(sqlite3.connect(directory / "cluster.db")) as database, database:
        database.execute(SET_TEST_KEYS)


class Load:
    """Writes jobs through all nodes, and notes what was acknowledged."""

    def __init__(self) -> None:
        self.reads: dict[str, dict[str, object]] = {}
        self.due: dict[str, object] = {}

    def run_and_kill(self, nodes: list[subprocess.Popen[bytes]]) -> dict[str, object]:
        with ThreadPoolExecutor() as threads:
            writers = [threads.submit(self.write, node) for node in (1, 2, 3)]
            try:
                # Two of the nodes begin a checkpoint every five seconds.
                time.sleep(7)
                wait_until(lambda: len(self.due) >= 60 or any(writer.done() for writer in writers))
            finally:
                KILLED.set()
                for node in nodes:
                    node.kill()
            for writer in writers:
                writer.result()
        unsent = {name: meta for name, meta in self.due.items() if name not in WEBHOOK_IDS}
        return {"reads": self.reads, "due": list(self.due), "unsent": unsent}

    def write(self, node: int) -> None:
        try:
            for number in itertools.count():
                self.write_jobs(node, number)
                time.sleep(0.1)
        except (OSError, http.client.HTTPException):
            if not KILLED.is_set():
                raise

    def write_jobs(self, node: int, number: int) -> None:
        """One job is sent at once or after the kill. Another one waits, and may be replaced or cancelled."""
        name = f"due-{node}-{number}"
        job = {"route": "hook", "meta": {"job": name}, "delay_ms": number % 2 * 50_000}
        call("PUT", f"/job/games/load/{name}", job, node=node)
        self.due[name] = job["meta"]

        path = f"/job/games/load/later-{node}-{number}"
        later = {"route": "hook", "meta": [node, number], "trigger_time": YEAR_2100_MS}
        self.change(node, "PUT", path, later)
        if number % 3 == 1:
            self.change(node, "PUT", path, {**later, "meta": "replaced"})
        elif number % 3 == 2:
            self.change(node, "DELETE", path, None)

    def change(self, node: int, method: str, path: str, job: dict[str, object] | None) -> None:
        # Until the response arrives, the job may be in either state.
        self.reads.pop(path, None)
        version = call(method, path, job, node=node)["version"]
        self.reads[path] = {**(job or {}), "version": version, "state": "scheduled" if job else "cancelled"}


def record_cluster(
    commit: str,
    programs: Path,
    directory: Path,
    sql: list[str],
    set_test_keys: Callable[[], object],
    *,
    kills: bool = False,
) -> None:
    if commit != FORMAT_1:
        # The first start draws random secrets. They are replaced before anything is encrypted.
        with running(node_command(programs, 1, sql), directory):
            call("GET", "/readyz")
        set_test_keys()
    expected: dict[str, Any] = {"secrets": SECRETS}
    with ExitStack() as stack:
        nodes = []
        for number in (1, 2, 3):
            nodes.append(stack.enter_context(running(node_command(programs, number, sql), directory)))
            call("GET", "/readyz", node=number)
        wait_until(is_whole)
        time.sleep(5)
        put_route("accepts", "200")
        put_route("refuses", "400", attempts_max=1)
        put_route("once", "silent", mode="at_most_once", timeout_ms=300)
        put_route("paused", "200", paused=True, attempts_max=1_000)
        put_route("later", "200", concurrency=4, rate_per_s=100)
        put_route("deleted", "200")
        call("PUT", "/route/games/hook", {"webhook_url": f"http://127.0.0.1:{RECIPIENT_PORT}/200"})
        write_jobs("")
        time.sleep(8)
        if not kills:
            nodes[2].terminate()
            nodes[2].wait()
        call("DELETE", "/route/shop/deleted")
        more = [] if commit == FORMAT_1 else write_format_2()
        if has_level(3):
            more += write_level_3(expected)
        if has_level(7):
            expected["level_7"] = write_level_7(tm_command(programs))
        if has_level(6):
            expected["level_6"] = write_level_6()
        # Level 4 comes last, because it records the list of all lanes.
        if has_level(5):
            expected["level_5"] = write_level_5()
            forget_node(programs, directory, sql)
        if has_level(4):
            expected["level_4"] = write_level_4()
        write_jobs("-2")
        expected["repeats"] = write_repeats()
        if commit in KILLED_WITH_BACKUP or (commit != FORMAT_1 and not kills):
            back_up(programs, directory, sql)
        put_route("silent", "silent", timeout_ms=60_000)
        put_job("open", "silent", "claimed")
        wait_until(lambda: "open" in WEBHOOK_IDS)
        call("POST", "/route/shop/silent/pause")
        expected["open_webhook_id"] = WEBHOOK_IDS.pop("open")
        expected["reads"] = read_all(more)
        if kills:
            expected["load"] = Load().run_and_kill(nodes)
        for node in nodes[:2]:
            node.terminate()
    expected["stopped_at"] = int(time.time() * 1_000)
    (directory / "expected.json").write_text(json.dumps(expected, indent=1))


def back_up(programs: Path, directory: Path, sql: list[str]) -> None:
    tm = tm_command(programs)
    subprocess.run([*tm, "backup", "create", "backup", "--url", f"http://127.0.0.1:{PORT}"], cwd=directory, check=True)
    config = directory.parent / "sql.json"
    config.write_text(json.dumps({"TimeMachine": dict(setting[2:].split("=", 1) for setting in sql)}))
    key = subprocess.check_output([*tm, "node", "encryption-key", "--config", config], cwd=directory)
    (directory / "backup.key").write_bytes(key)


def record_with_postgres(commit: str, programs: Path, directory: Path) -> None:
    as_user = ["runuser", "-u", "postgres", "--"] if os.geteuid() == 0 else []
    with tempfile.TemporaryDirectory() as home:
        Path(home).chmod(0o777)
        control = [*as_user, "pg_ctl", "-s", "-w", "-D", f"{home}/data"]
        subprocess.run([*control, "init", "-o", "-A trust -U tm"], cwd=home, check=True)
        subprocess.run([*control, "start", "-o", f"-p {POSTGRES_PORT} -k {home}"], cwd=home, check=True)
        try:
            connection = f"Host=127.0.0.1;Port={POSTGRES_PORT};Username=tm;Database=postgres"
            sql = ["--Sql:Provider=postgresql", f"--Sql:ConnectionString={connection}"]
            database = ["-h", home, "-p", str(POSTGRES_PORT), "-U", "tm", "postgres"]
            set_test_keys = partial(subprocess.check_call, ["psql", "-qX", "-c", SET_TEST_KEYS, *database])
            record_cluster(commit, programs, directory, sql, set_test_keys)
            dump = ["pg_dump", "--inserts", "--no-owner", *database]
            lines = subprocess.check_output(dump, text=True).splitlines(keepends=True)
            (directory / "cluster.sql").write_text("".join(line for line in lines if not line.startswith("\\")))
        finally:
            subprocess.run([*control, "stop"], cwd=home, check=True)


def build_program(sources: list[Path], libraries: list[Path], directory: Path, name: str = "Record") -> list[str]:
    """Compiles source files against libraries of the release, and returns the command that runs them."""
    for source in sources:
        shutil.copy(source, directory)
    references = "".join(f'<Reference Include="{library}" />' for library in libraries)
    (directory / f"{name}.csproj").write_text(f"""<Project Sdk="Microsoft.NET.Sdk">
        <PropertyGroup>
          <OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>
          <Nullable>annotations</Nullable>
        </PropertyGroup>
        <ItemGroup><FrameworkReference Include="Microsoft.AspNetCore.App" />{references}</ItemGroup>
        </Project>""")
    subprocess.run(["dotnet", "build", "-v", "q", "-o", "bin"], cwd=directory, check=True)
    return ["dotnet", str(directory / f"bin/{name}.dll")]


def record_entries(programs: Path, project: Path, target: Path) -> None:
    libraries = [programs / "TimeMachine.Core.dll", programs / "System.IO.Hashing.dll"]
    program = build_program([HERE / FORMAT_1 / "RecordEntries.cs"], libraries, project)
    subprocess.run([*program, target], check=True)


def crc32c(content: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in content:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 * (crc & 1))
    return crc ^ 0xFFFFFFFF


def set_plan_keys(plan: Path) -> None:
    """Format: docs/formats/local-directory.md."""
    keys = f'"RouteKeys":["{TEST_KEY}"]'.encode()
    content, count = re.subn(rb'"RouteKeys":\["[^"]+"\]', keys, plan.read_bytes()[:-4])
    if count != 1:
        raise RuntimeError(f"{plan} does not have exactly one key")
    plan.write_bytes(content + crc32c(content).to_bytes(4, "little"))


def set_local_keys(directory: Path) -> None:
    if (directory / "cluster.plan").exists():
        set_plan_keys(directory / "cluster.plan")
    else:
        set_sqlite_keys(directory)
    for file in (directory / "key", directory / "encryption.key"):
        text = file.read_text()
        file.write_text(text.replace(text.split()[-1], TEST_KEY))


def record_local(checkout: Path, programs: Path, project: Path, directory: Path) -> None:
    local = checkout / "artifacts/bin/TimeMachine.Local/release"
    libraries = [*local.glob("TimeMachine.*.dll"), programs / "System.IO.Hashing.dll"]
    application = build_program([HERE / "LocalRecorder.cs"], libraries, project)
    (project / "bin/time-machine-node").mkdir()
    (project / "bin/time-machine-node/portable").symlink_to(programs)

    # The release writes its own files. Only their random keys are replaced.
    subprocess.run([*application, directory], check=True)
    set_local_keys(directory)
    subprocess.run([*application, directory, "write"], check=True)


def repair_and_fill(programs: Path, directory: Path) -> None:
    """Destroys the rows and the log of a local node, so that the fill puts its job in doubt."""
    tm = tm_command(programs)
    local = ["--local", "."]
    subprocess.run([*tm, "backup", "create", "backup", *local], cwd=directory, check=True)
    for file in [*directory.glob("node1/raft/*.log"), *directory.glob("node1/data/store/*/*/*.data.z")]:
        file.write_bytes(bytes(file.stat().st_size))
    subprocess.run([*tm, "node", "repair", *local], cwd=directory, check=True)
    for damaged in list(directory.glob("node1/*/repair-1")):
        shutil.rmtree(damaged)
    subprocess.run([*tm, "backup", "restore", "backup", "--fill", *local], cwd=directory, check=True)


def pack(directory: Path, target: Path) -> None:
    for path in directory.rglob("*"):
        if path.is_file() and directory.parent.name.encode() in path.read_bytes():
            raise RuntimeError(f"{path} contains a path of this machine")
    with gzip.open(target, "wb") as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        for path in sorted(directory.iterdir()):
            archive.add(path, path.name)


def start_recipient() -> None:
    recipient = ThreadingHTTPServer(("127.0.0.1", RECIPIENT_PORT), Recipient)
    threading.Thread(target=recipient.serve_forever, daemon=True).start()


def main(commit: str, built: str = "") -> None:
    target = HERE / commit / "data"
    target.mkdir(parents=True, exist_ok=True)
    project, name = ("Silo", "Silo") if commit == FORMAT_1 else ("deploy/Cli", "Cli")
    start_recipient()
    with tempfile.TemporaryDirectory() as scratch:
        checkout = Path(built or f"{scratch}/checkout").resolve()
        if not built:
            subprocess.run(["git", "clone", "-q", "--no-checkout", HERE.parent.parent, checkout], check=True)
            subprocess.run(["git", "checkout", "-q", commit], cwd=checkout, check=True)
            shutil.copy(HERE.parent.parent / "global.json", checkout)
            shutil.copy(HERE / "older.rsp", checkout / "Directory.Build.rsp")
            subprocess.run(["dotnet", "build", "-c", "Release", project], cwd=checkout, check=True)
            if (checkout / LOCAL_PROJECT).exists():
                subprocess.run(["dotnet", "build", "-c", "Release", LOCAL_PROJECT], cwd=checkout, check=True)
        programs = checkout / f"artifacts/bin/TimeMachine.{name}/release"
        sqlite, postgres, local, recorder = (Path(tempfile.mkdtemp(dir=scratch)) for _ in range(4))
        if commit == FORMAT_1:
            record_entries(programs, recorder, target / "entries.gz")
        if (checkout / LOCAL_PROJECT).exists():
            record_local(checkout, programs, recorder, local)
            pack(local, target / "local.tar.gz")
        if (checkout / REPAIR_FORMAT).exists():
            repair_and_fill(programs, local)
            pack(local, target / "repaired.tar.gz")
        sql = ["--Sql:ConnectionString=Data Source=cluster.db"]
        record_cluster(commit, programs, sqlite, sql, partial(set_sqlite_keys, sqlite))
        pack(sqlite, target / "sqlite.tar.gz")
        record_with_postgres(commit, programs, postgres)
        pack(postgres, target / "postgresql.tar.gz")


def record_only_local(commit: str, checkout: Path) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        local, recorder = (Path(tempfile.mkdtemp(dir=scratch)) for _ in range(2))
        record_local(checkout, checkout / "artifacts/bin/TimeMachine.Cli/release", recorder, local)
        pack(local, HERE / f"{commit}-local.tar.gz")


def record_killed(commit: str, checkout: Path) -> None:
    programs = checkout / f"artifacts/bin/TimeMachine.{'Silo' if commit == FORMAT_1 else 'Cli'}/release"
    start_recipient()
    with tempfile.TemporaryDirectory() as scratch:
        directory = Path(tempfile.mkdtemp(dir=scratch))
        sql = ["--Sql:ConnectionString=Data Source=cluster.db"]
        record_cluster(commit, programs, directory, sql, partial(set_sqlite_keys, directory), kills=True)
        pack(directory, HERE / f"{commit}-killed.tar.gz")


if __name__ == "__main__":
    if len(sys.argv) == 4 and sys.argv[1] == "--local":
        record_only_local(sys.argv[2], Path(sys.argv[3]).resolve())
    elif len(sys.argv) == 4 and sys.argv[1] == "--killed":
        record_killed(sys.argv[2], Path(sys.argv[3]).resolve())
    elif len(sys.argv) in (2, 3):
        main(*sys.argv[1:])
    else:
        sys.exit(__doc__)
