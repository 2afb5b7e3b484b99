import os
from datetime import timedelta

from time_machine_client import TimeMachine

urls = os.getenv("TIME_MACHINE_URLS", "http://127.0.0.1:8001")
jobs = TimeMachine(urls, os.getenv("TIME_MACHINE_KEY"), "python-shop")
jobs.put_route("timeouts", {"type": "pull"})
jobs.schedule("payment-timeouts", {"order": 42}, route="timeouts", after=timedelta(seconds=1))

jobs.work("timeouts", lambda job, _cancelled: print(f"order {job['meta']['order']} was not paid", flush=True))
