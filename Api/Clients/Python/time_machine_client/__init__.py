"""Schedules, cancels and receives the jobs of Time Machine DB."""
from .client import CancelOutcome, TimeMachine
from .errors import BatchError, TimeMachineError, WebhookError
from .webhooks import Webhook, verify_webhook

__all__ = [
    "BatchError", "CancelOutcome", "TimeMachine", "TimeMachineError", "Webhook", "WebhookError", "verify_webhook",
]
