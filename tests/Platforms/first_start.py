"""Measures how soon the README's application answers its first request, and stores its first job.

Usage: first_start.py APPLICATION_DLL [OLDER_APPLICATION_DLL]
publish-first-job.sh publishes the applications. They take turns, first on a new directory, and then after a kill.
The variable FIRST_START_PORT replaces the port 19110.
"""

import http.client
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

ROUNDS = 3
PAUSE_SECONDS = 0.005
WAIT_SECONDS_MAX = 300
PORT = int(os.environ.get("FIRST_START_PORT", "19110"))
FIGURES = ["first request, s", "first job, s", "first request after a kill, s", "first job after a kill, s"]


def succeeds(method: str, path: str) -> bool:
    connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=WAIT_SECONDS_MAX)
    try:
        connection.request(method, path)
        return connection.getresponse().status == http.HTTPStatus.OK
    except ConnectionError:
        return False
    finally:
        connection.close()


def wait_until(what: str, is_there: Callable[[], bool]) -> None:
    begun = time.monotonic()
    while not is_there():
        if time.monotonic() - begun > WAIT_SECONDS_MAX:
            sys.exit(f"waited in vain for {what}")
        time.sleep(PAUSE_SECONDS)


def measure_start(application: str, folder: str) -> list[float]:
    """Returns the seconds until the first response and until the first job. Then it kills the application."""
    command = ["dotnet", os.path.abspath(application), "--urls", f"http://127.0.0.1:{PORT}"]
    begun = time.monotonic()
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL) as process:
        try:
            wait_until("a response", lambda: process.poll() is not None or succeeds("GET", "/"))
            response_seconds = time.monotonic() - begun
            if not succeeds("POST", "/greet/Ada"):
                sys.exit(f"{application} has accepted no job")
            return [response_seconds, time.monotonic() - begun]
        finally:
            process.kill()


def has_node(folder: str) -> bool:
    """The node has its application's working directory, and ends a moment after it."""
    processes = filter(str.isdigit, os.listdir("/proc"))
    return any(working_directory_of(process) == folder for process in processes)


def working_directory_of(process: str) -> str | None:
    try:
        return os.readlink(f"/proc/{process}/cwd")
    except OSError:
        return None


def measure_round(application: str) -> list[float]:
    with tempfile.TemporaryDirectory() as temporary:
        folder = os.path.realpath(temporary)
        seconds = []
        for _ in ["new", "killed"]:
            seconds += measure_start(application, folder)
            wait_until("the end of the node", lambda: not has_node(folder))
        return seconds


def text_of(values: list[float]) -> str:
    return f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


def main(*applications: str) -> None:
    rounds = [[measure_round(application) for application in applications] for _ in range(ROUNDS)]
    has_older = len(applications) > 1
    print("| | this build | the older build | ratio |" if has_older else "| | this build |")
    print("| --- | --- | --- | --- |" if has_older else "| --- | --- |")
    for index, figure in enumerate(FIGURES):
        columns = [[builds[build][index] for builds in rounds] for build in range(len(applications))]
        if has_older:
            columns.append([newer / older for newer, older in zip(*columns, strict=True)])
        print(f"| {figure} | {' | '.join(map(text_of, columns))} |")


if __name__ == "__main__":
    if len(sys.argv) not in {2, 3}:
        sys.exit(__doc__)
    main(*sys.argv[1:])
