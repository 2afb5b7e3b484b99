import os
from datetime import UTC, datetime
from threading import Event

from time_machine_client import PulledJob, TimeMachine

urls = os.getenv("TIME_MACHINE_URLS", "http://127.0.0.1:8001")
jobs = TimeMachine(urls, os.getenv("TIME_MACHINE_KEY"), "python-how-to")
jobs.put_route("reports", {"type": "pull", "keep_delivered": True})


def send_report(job: PulledJob, _cancelled: Event) -> None:
    time_ms = job.get("nominal_time") or job["trigger_time"]
    print(f"report for {job['meta']['customer']} as of {datetime.fromtimestamp(time_ms / 1000, UTC)}", flush=True)


schedule = jobs.schedules("reports").put("ada", {
    "cron": "0 9 * * *", "time_zone": "Asia/Tokyo", "route": "reports", "meta": {"customer": "ada"}})
print(schedule["description"])

jobs.schedules("reports").run("ada")  # An extra report, now.
jobs.work("reports", send_report)
