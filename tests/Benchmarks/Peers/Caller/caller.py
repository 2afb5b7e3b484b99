"""Calls the operations of the Python client, of tm, or of a shell. Program.cs describes the protocol."""

import itertools
import json
import os
import random
import secrets
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "Api" / "Clients" / "Python"))
from time_machine_client import TimeMachine

PROGRAM, KEY, URLS, TM = sys.argv[1:]
ROUTE = "work"
DAY_MS = 86_400_000
BATCH_JOBS = 200
CUSTOMER_JOBS = 5
COMMAND = "sleep 0.1; echo"


@dataclass
class Operation:
    """What the callers repeat. Each call stands for `job_count` jobs, and `begin` runs before the clock starts."""

    call: Callable[[int], object]
    job_count: int = 1
    begin: Callable[[], object] = lambda: None


def expect(result: object, expected: object) -> None:
    if result != expected:
        raise ValueError(f"A call returned {result} instead of {expected}.")


def tm(*arguments: str) -> None:
    subprocess.run(["dotnet", TM, *arguments], check=True, stdout=subprocess.DEVNULL)


class Sample:
    """One measurement, as CallRow.cs describes it."""

    def __init__(self, line: str, ending: ExitStack) -> None:
        self.name, self.database, *numbers, self.directory = line.rstrip("\n").split(" ", 6)
        self.count, self.caller_count, size, self.length_ms = map(int, numbers)
        self.text = secrets.token_hex(size // 2)
        self.jobs = TimeMachine(URLS, KEY, self.database)
        self.ending = ending

    def prepare(self) -> Operation:
        self.jobs.put_route(ROUTE, {"type": "pull"})
        match PROGRAM, self.name:
            case "python", "schedule":
                return Operation(self.schedule)
            case "python", "batch":
                return Operation(lambda n: self.store(n * BATCH_JOBS, BATCH_JOBS), BATCH_JOBS)
            case "tm", "version":
                return Operation(lambda _: tm("--version"))
            case "tm", "import":
                return self.prepare_import()
            case "shell", "work":
                return self.count_lines("sh", "-c", f"while :; do sh -c '{COMMAND}'; done")
        return self.prepare_stored()

    def prepare_stored(self) -> Operation:
        self.store(0, self.count * (CUSTOMER_JOBS if self.name == "cancel-all" else 1))
        match PROGRAM, self.name:
            case "python", "get":
                return Operation(lambda n: expect(self.jobs.get(ROUTE, f"job-{n}") is None, False))
            case "python", "cancel":
                return Operation(lambda n: expect(self.jobs.cancel(ROUTE, f"job-{n}"), "won"))
            case "python", "cancel-all":
                return Operation(
                    lambda n: expect(self.jobs.cancel_all("customer", f"customer-{n}")["changed"], CUSTOMER_JOBS))
            case "python", "backlog":
                return self.prepare_backlog()
            case "tm", "get":
                return Operation(lambda n: tm("job", "get", self.database, ROUTE, f"job-{n}"))
            case "tm", "import-replace":
                return self.prepare_import("--replace")
            case "tm", "work":
                return self.count_lines("dotnet", TM, "work", self.database, ROUTE, "--", "sh", "-c", COMMAND)
        raise ValueError(f"Unknown operation: {self.name}")

    def prepare_import(self, *options: str) -> Operation:
        file = Path(self.directory, "jobs.jsonl")
        file.write_text("".join(f"{json.dumps(self.job_of(n))}\n" for n in range(self.count)))
        return Operation(lambda _: tm("job", "import", self.database, ROUTE, str(file), *options), self.count)

    def prepare_backlog(self) -> Operation:
        handled, stop = threading.Semaphore(0), threading.Event()
        self.jobs.routes().pause(ROUTE)
        pool = self.ending.enter_context(ThreadPoolExecutor())
        worker = pool.submit(self.jobs.work, ROUTE, lambda _job, _cancelled: handled.release(), stop=stop)
        self.ending.callback(worker.result)
        self.ending.callback(stop.set)

        def begin() -> None:
            self.jobs.routes().resume(ROUTE)
            handled.acquire()
            handled.release()

        return Operation(lambda _: handled.acquire(), begin=begin)

    def count_lines(self, *command: str) -> Operation:
        """Starts a program that prints an empty line for each job. The clock starts at a new line."""
        process = self.ending.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, bufsize=0))
        self.ending.callback(process.communicate)
        self.ending.callback(process.terminate)
        output = process.stdout
        assert output is not None
        output.readline()
        return Operation(
            lambda _: expect(output.read(1), b"\n"), begin=lambda: (output.read(self.count), output.readline()))

    def job_of(self, number: int) -> dict[str, Any]:
        delay_ms = 0 if self.name in ("backlog", "work") else random.randrange(DAY_MS, 2 * DAY_MS)
        job = {"route": ROUTE, "id": f"job-{number}", "delay_ms": delay_ms, "meta": {"n": number, "text": self.text}}
        tags = {"customer": f"customer-{number // CUSTOMER_JOBS}"}
        return job | {"tags": tags} if self.name == "cancel-all" else job

    def schedule(self, number: int) -> None:
        job = self.job_of(number)
        self.jobs.schedule(ROUTE, job["meta"], route=ROUTE, id=job["id"], after=timedelta(milliseconds=job["delay_ms"]))

    def store(self, first: int, count: int) -> None:
        self.jobs.schedule_many(ROUTE, map(self.job_of, range(first, first + count)))

    def run(self, operation: Operation) -> str:
        operation.begin()
        numbers, start = itertools.count(), time.monotonic()

        def repeat(_caller: int) -> int:
            done = 0
            while time.monotonic() - start < self.length_ms / 1_000:
                if (number := next(numbers)) * operation.job_count >= self.count:
                    break
                operation.call(number)
                done += operation.job_count
            return done

        with ThreadPoolExecutor(self.caller_count) as callers:
            return f"{sum(callers.map(repeat, range(self.caller_count)))} {time.monotonic() - start}"


def main() -> None:
    os.environ.update(TIME_MACHINE_URLS=URLS, TIME_MACHINE_KEY=KEY)
    while line := sys.stdin.readline():
        with ExitStack() as ending:
            sample = Sample(line, ending)
            operation = sample.prepare()
            print("done", flush=True)
            sys.stdin.readline()
            print(f"done {sample.run(operation)}", flush=True)
            sys.stdin.readline()
        print("done", flush=True)


main()
