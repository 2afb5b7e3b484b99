import os
from datetime import timedelta

from time_machine_client import TimeMachine

urls = os.getenv("TIME_MACHINE_URLS", "http://127.0.0.1:8001")
jobs = TimeMachine(urls, os.getenv("TIME_MACHINE_KEY"), "python-flow")
jobs.put_route("work", {"type": "pull"})

# The invoices of one customer run one at a time.
now = timedelta()
jobs.schedule("invoices", "invoice for January", route="work", lane="customer-7", after=now)
jobs.schedule("invoices", "invoice for February", route="work", lane="customer-7", after=now)
jobs.set("invoices", "invoice for March", route="work", lane="customer-7", id="march", after=now)
print("cancel:", jobs.cancel("invoices", "march", lane="customer-7"))
for lane in jobs.list_lanes():
    print(f"lane {lane['key']}: {lane['waiting_count']} waiting")

# A document is indexed a second after its last edit, and at most a minute after the first.
second, minute = timedelta(seconds=1), timedelta(minutes=1)
for edit in (1, 2, 3):
    jobs.debounce("index", f"edit {edit}", route="work", id="document-9", after=second, wait_max=minute)

# The nightly report waits for the office to open. If it has not succeeded after twelve hours, an alert follows.
days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
jobs.put_route("office", {
    "type": "pull", "hours": {"time_zone": "Europe/Berlin", "open": [{"days": days, "from": "09:00", "to": "17:00"}]}})
jobs.schedules("reports").put("nightly", {
    "cron": "0 4 * * *", "time_zone": "Europe/Berlin", "route": "office", "meta": "report",
    "alert": {"after_ms": timedelta(hours=12), "route": "work"}})
for schedule in jobs.list_overdue_schedules():
    print(f"{schedule['id']} is overdue")
for route in jobs.get_forecast(window=timedelta(days=2), route="office")["routes"]:
    print(f"{route['estimate']['outside_hours']} jobs will wait for {route['id']} to open")

jobs.work(
    "work",
    lambda job, _cancelled: print("running:", job["meta"], flush=True),
    on_notification=lambda notification: print(f"{notification['type']} in {notification['collection']}", flush=True))
