import asyncio
import logging
import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from time_machine_client import Decline, JobLogFilter, PulledJob, TimeMachine, report_progress

logging.basicConfig(level=logging.INFO, format="%(levelname)s %(job_id)s %(job_attempt)s %(message)s")
logging.root.handlers[0].addFilter(JobLogFilter())


@contextmanager
def only_exports(job: PulledJob) -> Iterator[None]:
    if job["collection"] != "exports":
        raise Decline("This worker knows only exports.")
    yield


async def export(job: PulledJob, _cancelled: threading.Event) -> None:
    for page in range(job.get("progress") or 0, job["meta"]["pages"]):
        await asyncio.sleep(0.1)
        logging.info("page %d is exported", page)
        report_progress(page + 1)


urls = os.getenv("TIME_MACHINE_URLS", "http://127.0.0.1:8001")
jobs = TimeMachine(urls, os.getenv("TIME_MACHINE_KEY"), "python-shop")
jobs.work("exports", export, middleware=[only_exports])
