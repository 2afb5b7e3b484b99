"""The Python worker of the scenarios. ../README.md describes its variables, steps and events."""
import asyncio
import ctypes
import json
import logging
import multiprocessing
import os
import signal
import threading
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import time_machine_client as tm

KIND = os.environ["SCENARIO_KIND"]
NAME = os.environ["SCENARIO_NAME"]
LOOK_EVERY = 0.1


class OddError(Exception):
    def __str__(self) -> Any:
        return 402


def say(*words: str) -> None:
    os.write(1, f"@{' '.join(words)}\n".encode())


def pauses_of(job: tm.PulledJob) -> Iterator[tuple[float, str]]:
    """Performs the steps. For each pause, it yields the seconds and the step."""
    say("began", job["id"], json.dumps(job.get("progress")))
    for step, _, value in (text.partition(":") for text in job["meta"].split(" ")):
        if (step == "once" and is_repeat(job)) or (step == "only" and value != NAME):
            return
        if step == "sleep":
            yield float(value), step
        elif step in ("wait", "loop", "hang"):
            while not Path(value).exists():
                yield LOOK_EVERY, step
        elif step not in ("pass", "once", "only", "listen"):
            perform(step, value)
    say("finished", job["id"])


def is_repeat(job: tm.PulledJob) -> bool:
    marker = Path(f"{job['id']}.ran")
    has_run = marker.exists()
    marker.touch()
    return has_run


def perform(step: str, value: str) -> None:
    match step:
        case "block":
            # A function of a PyDLL keeps the GIL.
            ctypes.PyDLL(None).system(f'until [ -e {value} ] || [ ! -d "$PWD" ]; do sleep 0.1; done'.encode())
        case "fork":
            with multiprocessing.get_context("fork").Pool(1) as pool:
                pool.apply(os.getpid)
                pool.apply_async(time.sleep, [3_600]).get(timeout=1)
        case "progress":
            tm.report_progress(json.loads(value))
        case "fail":
            raise ValueError("the order has failed") from OSError("the card was declined")
        case "odd":
            raise OddError
        case "loud":
            raise OSError("\x01" * 2_000)
        case "never":
            raise tm.GiveUp("the order is gone")
        case "later":
            raise tm.RetryLater(timedelta(seconds=1))
        case "postpone":
            raise tm.Postpone(timedelta(seconds=1))
        case "decline":
            raise tm.Decline("this worker is too old")
        case _:
            raise ValueError(f"The step {step} is unknown.")


def listen(job: tm.PulledJob, cancelled: threading.Event) -> None:
    cancelled.wait()
    say("told", job["id"])


def handle(job: tm.PulledJob, cancelled: threading.Event) -> object:
    if job["meta"] == "listen":
        threading.Thread(target=listen, args=[job, cancelled], daemon=True).start()
    for seconds, step in pauses_of(job):
        if step == "hang":
            time.sleep(seconds)
        elif cancelled.wait(seconds):
            say("told", job["id"])
            if step == "loop":
                return None
            raise InterruptedError
    return tm.DONE


async def handle_async(job: tm.PulledJob, _cancelled: object) -> object:
    for seconds, step in pauses_of(job):
        try:
            await asyncio.sleep(seconds)
        except asyncio.CancelledError:
            say("told", job["id"])
            if step == "loop":
                return None
            if step != "hang":
                raise
    return tm.DONE


def watch() -> None:
    last = ""
    while True:
        time.sleep(2 * LOOK_EVERY)
        now = "healthy" if tm.worker_health().is_healthy else "unhealthy"
        if now != last:
            say("health", now)
        last = now


def main() -> None:
    logging.basicConfig(level=logging.INFO)
    urls, key = os.environ["TIME_MACHINE_URLS"], os.environ["TIME_MACHINE_KEY"]
    client = tm.TimeMachine(urls, key, os.environ["SCENARIO_DATABASE"])
    handler = handle_async if KIND == "PythonAsync" else handle
    options: dict[str, Any] = {
        "name": NAME,
        "slots": int(os.environ["SCENARIO_SLOTS"]),
        "stop_within": int(os.environ["SCENARIO_STOP_SECONDS"]),
    }
    if KIND == "PythonEmbedded":
        stop = threading.Event()
        signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=stop.set).start())
        options |= {"embedded": True, "stop": stop}
        threading.Thread(target=watch, daemon=True).start()
    first, *others = os.environ["SCENARIO_ROUTES"].split(",")
    for route in others:
        threading.Thread(target=client.work, args=[route, handler], kwargs=options).start()
    client.work(first, handler, **options)


if __name__ == "__main__":
    main()
