import importlib
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from ..api import PulledJob
from ..version import VERSION
from .calls import Source
from .outcomes import DONE, Outcome

SCOPE = "time_machine_client"
DURATION_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1800, 3600]


@dataclass
class Observed:
    """The caller sets the outcome before it leaves the span."""

    outcome: Outcome = DONE
    own_trace_id: str = ""
    """The trace that the span has begun. It is empty if there is no span, or it continues the job's trace."""


class Telemetry:
    """The spans and metrics of a worker. Without the package opentelemetry-api, it does nothing."""

    def __init__(self, source: Source) -> None:
        self._source = source
        self._attributes = {
            "messaging.system": "timemachine", "messaging.operation.name": "process",
            "messaging.destination.name": source.route, "timemachine.database": source.database}
        self._api = _OpenTelemetry.load()

    def count_abandoned(self, change: int) -> None:
        if self._api:
            self._api.abandoned.add(change, self._attributes)

    def count_failure(self, request: str) -> None:
        if self._api:
            self._api.failures.add(1, self._attributes | {"messaging.operation.name": request})

    @contextmanager
    def observe(self, job: PulledJob) -> Iterator[Observed]:
        observed = Observed()
        if not self._api:
            yield observed
            return
        began_at = time.monotonic()
        self._api.consumed.add(1, self._attributes)
        self._api.running.add(1, self._attributes)
        with self._span_of(self._api, job) as span:
            observed.own_trace_id = _own_trace_id_of(span, job)
            yield observed
            self._finish(self._api, span, observed.outcome, time.monotonic() - began_at)

    def _span_of(self, api: "_OpenTelemetry", job: PulledJob) -> Any:
        carrier = {name: value for name in ("traceparent", "tracestate") if (value := job.get(name))}
        attributes = {
            **self._attributes, "messaging.operation.type": "process",
            "messaging.client.id": self._source.worker, "messaging.message.id": job["webhook_id"],
            "timemachine.job.collection": job["collection"], "timemachine.job.id": job["id"],
            "timemachine.job.attempt": job["attempt"]}
        parent = api.propagator.extract(carrier)
        creator = api.trace.get_current_span(parent).get_span_context()
        links = [api.trace.Link(creator)] if creator.is_valid else []
        return api.tracer.start_as_current_span(
            f"process {self._source.route}", parent, api.trace.SpanKind.CONSUMER, attributes, links)

    def _finish(self, api: "_OpenTelemetry", span: Any, outcome: Outcome, seconds: float) -> None:
        result: dict[str, str] = {"timemachine.job.outcome": outcome.kind}
        if outcome.is_failure:
            result["error.type"] = outcome.error_type
            span.set_status(api.trace.Status(api.trace.StatusCode.ERROR, outcome.error))
            span.add_event("exception", {
                "exception.type": outcome.error_type, "exception.message": outcome.error,
                "exception.stacktrace": outcome.error_stack})
        span.set_attributes(result)
        api.running.add(-1, self._attributes)
        api.duration.record(seconds, self._attributes | result)


def _own_trace_id_of(span: Any, job: PulledJob) -> str:
    context = span.get_span_context()
    trace_id = f"{context.trace_id:032x}"
    return trace_id if context.is_valid and trace_id not in (job.get("traceparent") or "") else ""


class _OpenTelemetry:
    """The instruments. They follow the providers that the application sets, even if it does so later."""

    def __init__(self) -> None:
        self.trace = importlib.import_module("opentelemetry.trace")
        self.tracer = self.trace.get_tracer(SCOPE, VERSION)
        # A job stores a W3C trace, whichever propagators the application uses.
        w3c = importlib.import_module("opentelemetry.trace.propagation.tracecontext")
        self.propagator = w3c.TraceContextTextMapPropagator()
        meter = importlib.import_module("opentelemetry.metrics").get_meter(SCOPE, VERSION)
        self.consumed = meter.create_counter("messaging.client.consumed.messages", "{message}", "Jobs that have begun.")
        self.running = meter.create_up_down_counter("timemachine.worker.running", "{job}", "Handlers that run.")
        self.abandoned = meter.create_up_down_counter(
            "timemachine.worker.abandoned", "{job}", "Handlers that run although they were told to stop.")
        self.failures = meter.create_counter("timemachine.worker.request.failures", "{request}", "Failed requests.")
        duration = ("messaging.process.duration", "s", "How long handlers have run.")
        try:
            self.duration = meter.create_histogram(*duration, explicit_bucket_boundaries_advisory=DURATION_BUCKETS)
        except TypeError:
            self.duration = meter.create_histogram(*duration)  # Older versions take no buckets.

    @staticmethod
    def load() -> "_OpenTelemetry | None":
        try:
            return _OpenTelemetry()
        except ImportError:
            return None
