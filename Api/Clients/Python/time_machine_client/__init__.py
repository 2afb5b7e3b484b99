"""Schedules, cancels, runs and receives the jobs of Time Machine DB."""
from .api import PulledJob
from .client import CancelOutcome, SetOutcome, TimeMachine
from .errors import BatchError, Decline, GiveUp, Postpone, RetryLater, TimeMachineError, WebhookError
from .events import ChangeEvent
from .lanes import lane_id
from .notifications import DeadJobNotification, JobNotification, ScheduleAlert, notification_of
from .recipient import WebhookReply, handle_webhook, handle_webhook_async
from .values import EventFilter, JobSearch
from .webhooks import Webhook, verify_webhook
from .worker import DONE, JobLogFilter, WorkerHealth, current_job, report_progress, worker_health

__all__ = [
    "BatchError", "CancelOutcome", "ChangeEvent", "EventFilter", "GiveUp", "JobSearch", "PulledJob", "RetryLater",
    "SetOutcome", "TimeMachine", "TimeMachineError", "Webhook", "WebhookError", "WebhookReply", "handle_webhook",
    "handle_webhook_async", "verify_webhook",
    "DONE", "Decline", "JobLogFilter", "Postpone", "WorkerHealth", "current_job", "report_progress", "worker_health",
    "DeadJobNotification", "JobNotification", "ScheduleAlert", "lane_id", "notification_of",
]
