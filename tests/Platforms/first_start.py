"""Measures in turn how soon the first job is accepted on a new directory: by the README's application, and by tm dev.

Usage: first_start.py APPLICATION_DLL TM...
The application is the one that first-job.sh publishes. It uses the ports 19110 to 19114.
"""

import http.client
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

ROUNDS = 3
PAUSE_SECONDS = 0.02
WAIT_SECONDS_MAX = 300
APPLICATION_PORT = 19110
DEV_PORT = 19111


def is_accepted(port: int, path: str, body: str = "", key: str = "") -> bool:
    connection = http.client.HTTPConnection("127.0.0.1", port)
    try:
        connection.request("POST", path, body, {"Authorization": f"Bearer {key}", "Content-Type": "application/json"})
        return connection.getresponse().status < http.HTTPStatus.MULTIPLE_CHOICES
    except ConnectionError:
        return False
    finally:
        connection.close()


def application_accepts(_: Path) -> bool:
    return is_accepted(APPLICATION_PORT, "/greet/Ada")


def dev_accepts(folder: Path) -> bool:
    profiles = folder / "profiles.json"
    if not profiles.exists():
        return False

    key = json.loads(profiles.read_text())["profiles"]["dev"]["key"]
    return is_accepted(DEV_PORT, "/job/dev/orders", '{"delay_ms":60000,"route":"catcher"}', key)


def measure(command: list[str], accepts: Callable[[Path], bool]) -> float:
    """Returns the seconds from the start of the command to its first accepted job."""
    with tempfile.TemporaryDirectory() as folder:
        variables = {**os.environ, "TIME_MACHINE_PROFILES": f"{folder}/profiles.json"}
        begun = time.monotonic()
        with subprocess.Popen(
            command, cwd=folder, env=variables, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        ) as process:
            try:
                while not accepts(Path(folder)):
                    if process.poll() is not None or time.monotonic() - begun > WAIT_SECONDS_MAX:
                        sys.exit(f"{command[0]} has accepted no job")
                    time.sleep(PAUSE_SECONDS)
                return time.monotonic() - begun
            finally:
                process.terminate()


def main(application: str, *tm: str) -> None:
    local = ["dotnet", os.path.abspath(application), "--urls", f"http://127.0.0.1:{APPLICATION_PORT}"]
    dev = [*tm, "dev", "--data", "data", "--port", str(DEV_PORT), "--listen-port", str(DEV_PORT + 3)]
    ratios = []
    for _ in range(ROUNDS):
        dev_seconds = measure(dev, dev_accepts)
        local_seconds = measure(local, application_accepts)
        ratios.append(local_seconds / dev_seconds)
        print(f"tm dev {dev_seconds:.2f} s, local node {local_seconds:.2f} s")

    print(f"the median ratio is {statistics.median(ratios):.2f}")


if __name__ == "__main__":
    main(*sys.argv[1:])
