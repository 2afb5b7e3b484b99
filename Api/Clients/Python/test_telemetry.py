"""Run with: python3 -m unittest. It needs the package opentelemetry-sdk."""
import unittest

from test_node import NodeTests, job_of, wait_for

try:
    from opentelemetry import metrics, trace
    from opentelemetry.sdk.metrics import MeterProvider
    from opentelemetry.sdk.metrics.export import InMemoryMetricReader
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import SimpleSpanProcessor
    from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
except ImportError as missing:
    raise unittest.SkipTest("opentelemetry-sdk is not installed.") from missing

TRACE_ID = "0af7651916cd43dd8448eb211c80319c"


class TelemetryTests(NodeTests):
    @classmethod
    def setUpClass(cls):
        # A process can set its providers only once.
        cls.spans, tracing = InMemorySpanExporter(), TracerProvider()
        tracing.add_span_processor(SimpleSpanProcessor(cls.spans))
        trace.set_tracer_provider(tracing)

    def setUp(self):
        super().setUp()
        self.spans.clear()

    def test_the_report_names_a_new_trace(self):
        self.node.jobs += [job_of("traced", traceparent=f"00-{TRACE_ID}-b7ad6b7169203331-01"), job_of("plain")]
        self.work(lambda _job, _cancelled: None, slots=1)

        reported = [self.node.report_of(lease).get("trace_id") for lease in ("traced", "plain")]

        self.assertEqual(reported, [None, f"{self.spans.get_finished_spans()[1].context.trace_id:032x}"])

    def test_only_a_job_makes_a_span_which_continues_its_trace_and_is_measured(self):
        reader = InMemoryMetricReader()
        metrics.set_meter_provider(MeterProvider([reader]))

        async def handler(_job, _cancelled):
            with trace.get_tracer("shop").start_as_current_span("charge"):
                raise ValueError("No.")

        self.work(handler, name="w")
        wait_for(lambda: len(self.node.bodies("pull")) > 2)
        self.node.jobs += [job_of("a", traceparent=f"00-{TRACE_ID}-b7ad6b7169203331-01")]
        self.node.report_of("a")

        inner, span = self.spans.get_finished_spans()
        self.assertEqual((span.name, span.kind, span.status.description), ("process r", trace.SpanKind.CONSUMER, "No."))
        self.assertEqual((span.context.trace_id, inner.parent), (int(TRACE_ID, 16), span.context))
        self.assertEqual([link.context for link in span.links], [span.parent])
        self.assertEqual([event.name for event in span.events], ["exception"])
        self.assertEqual(dict(span.attributes), {
            "messaging.system": "timemachine", "messaging.operation.name": "process",
            "messaging.operation.type": "process", "messaging.destination.name": "r", "messaging.client.id": "w",
            "messaging.message.id": "w-a", "timemachine.database": "default", "timemachine.job.collection": "c",
            "timemachine.job.id": "a", "timemachine.job.attempt": 1, "timemachine.job.outcome": "retry",
            "error.type": "ValueError"})
        [scope] = [one for one in reader.get_metrics_data().resource_metrics[0].scope_metrics
                   if one.scope.name == "time_machine_client"]
        points = {metric.name: metric.data.data_points[0] for metric in scope.metrics}
        self.assertEqual(points["messaging.client.consumed.messages"].value, 1)
        self.assertEqual(points["timemachine.worker.running"].value, 0)
        self.assertEqual(points["messaging.process.duration"].attributes["error.type"], "ValueError")
