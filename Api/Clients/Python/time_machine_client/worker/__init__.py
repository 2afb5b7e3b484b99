"""The worker of a pull route. It follows docs/develop/worker-contract.md."""
from .calls import RouteCalls, Source
from .context import JobLogFilter, current_job, report_progress
from .options import Handler, Middleware, NotificationHandler, WorkArguments, WorkOptions
from .process import WorkerHealth, worker_health
from .run import WorkerRun
from .stop_event import DONE

__all__ = [
    "DONE", "Handler", "JobLogFilter", "Middleware", "NotificationHandler", "RouteCalls", "Source", "WorkArguments",
    "WorkOptions", "WorkerHealth", "WorkerRun", "current_job", "report_progress", "worker_health",
]
