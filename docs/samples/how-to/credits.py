import os
import sqlite3
from datetime import timedelta
from threading import Event

from time_machine_client import PulledJob, TimeMachine

urls = os.getenv("TIME_MACHINE_URLS", "http://127.0.0.1:8001")
jobs = TimeMachine(urls, os.getenv("TIME_MACHINE_KEY"), "python-how-to")
jobs.put_route("credits", {"type": "pull", "keep_delivered": True})

db = sqlite3.connect(":memory:", check_same_thread=False)
db.executescript("""
    CREATE TABLE handled (id TEXT PRIMARY KEY);
    CREATE TABLE accounts (id TEXT PRIMARY KEY, cents INTEGER);
    INSERT INTO accounts VALUES ('ada', 0);""")


def add_credit(job: PulledJob, _cancelled: Event) -> None:
    meta = job["meta"]
    customer = meta["customer"] if "customer" in meta else meta["user"]
    with db:
        if db.execute("INSERT INTO handled VALUES (?) ON CONFLICT DO NOTHING", [job["webhook_id"]]).rowcount:
            db.execute("UPDATE accounts SET cents = cents + ? WHERE id = ?", [meta["cents"], customer])
    if job["attempt"] == 1:
        raise RuntimeError("This sample fails after its work, so that the job runs again.")

    (cents,) = db.execute("SELECT cents FROM accounts WHERE id = ?", [customer]).fetchone()
    print(f"{customer} has {cents} cents after a repeat", flush=True)


# An earlier version of the program called the customer "user".
jobs.schedule("credits", {"user": "ada", "cents": 500}, route="credits", after=timedelta())
jobs.work("credits", add_credit, slots=1)  # The jobs share one connection.
