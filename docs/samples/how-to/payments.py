import os
from datetime import timedelta
from threading import Event

from time_machine_client import PulledJob, TimeMachine

urls = os.getenv("TIME_MACHINE_URLS", "http://127.0.0.1:8001")
jobs = TimeMachine(urls, os.getenv("TIME_MACHINE_KEY"), "python-how-to")
jobs.put_route("timeouts", {"type": "pull", "keep_delivered": True})

# Stands for your database. The first result of an order is final.
results: dict[int, str] = {}


def finish(order: int, result: str) -> None:
    final = results.setdefault(order, result)
    print(f"order {order} is {final}", flush=True)


def close_order(job: PulledJob, _cancelled: Event) -> None:
    finish(job["meta"]["order"], "closed")


# Unlike schedule, set accepts the id of a finished job, so you can run this program again.
for order in (41, 42):
    jobs.set("timeouts", {"order": order}, id=f"order-{order}", route="timeouts", after=timedelta(minutes=15))
finish(41, "paid")
print("cancel:", jobs.cancel("timeouts", "order-41"))

jobs.run("timeouts", "order-42")  # Skips the wait.
jobs.work("timeouts", close_order)
