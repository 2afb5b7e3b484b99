"""Schedules, cancels, runs and receives the jobs of Time Machine DB."""
from .api import PulledJob
from .client import CancelOutcome, TimeMachine
from .errors import BatchError, GiveUp, RetryLater, TimeMachineError, WebhookError
from .webhooks import Webhook, verify_webhook

__all__ = [
    "BatchError", "CancelOutcome", "GiveUp", "PulledJob", "RetryLater", "TimeMachine", "TimeMachineError", "Webhook",
    "WebhookError", "verify_webhook",
]
