import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { context, metrics, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { UndiciInstrumentation } from '@opentelemetry/instrumentation-undici';
import { MeterProvider, MetricReader } from '@opentelemetry/sdk-metrics';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { Postpone } from '../dist/index.js';
import { FakeNode, forever, jobOf, mockClock, page, until } from './fake-node.mjs';

class Reader extends MetricReader {
  async onForceFlush() {}
  async onShutdown() {}
}

const exporter = new InMemorySpanExporter();
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
new UndiciInstrumentation().enable();

let reader;
let advance;
beforeEach((t) => {
  advance = mockClock(t);
  exporter.reset();
  reader = new Reader();
  metrics.disable();
  metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }));
});

async function pointsOf(name) {
  const { resourceMetrics } = await reader.collect();
  const all = resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics);
  return all.find((metric) => metric.descriptor.name === name).dataPoints;
}

test('an attempt continues the trace of its job, and no request of the worker is traced', async (t) => {
  const node = new FakeNode();
  const urls = await node.listen();
  const [traceId, spanId] = ['a'.repeat(32), 'b'.repeat(16)];
  const handler = async () => void (await (await fetch(`${urls}/extend`, { method: 'POST', body: '{"leases":[]}' })).text());
  node.start(t, handler, { name: 'w' }, { urls, fetch });
  await until(() => node.bodies.pull.length > 2);
  node.give(jobOf('a', { traceparent: `00-${traceId}-${spanId}-01`, tracestate: 'k=v' }));
  await node.reportOf('a');

  const [request, span, ...others] = await until(() => exporter.getFinishedSpans()[1] && exporter.getFinishedSpans());
  assert.deepEqual([span.name, span.kind, others], ['process r', SpanKind.CONSUMER, []]);
  assert.deepEqual([span.spanContext().traceId, span.parentSpanContext.spanId], [traceId, spanId]);
  assert.deepEqual(span.links.map((link) => link.context.spanId), [spanId]);
  assert.equal(span.spanContext().traceState.get('k'), 'v');
  assert.equal(request.parentSpanContext.spanId, span.spanContext().spanId);
  assert.deepEqual(span.attributes, {
    'messaging.system': 'timemachine',
    'messaging.destination.name': 'r',
    'messaging.operation.name': 'process',
    'messaging.operation.type': 'process',
    'messaging.message.id': 'a',
    'messaging.client.id': 'w',
    'timemachine.database': 'default',
    'timemachine.job.collection': 'c',
    'timemachine.job.id': 'a',
    'timemachine.job.attempt': 1,
    'timemachine.outcome': 'done',
  });
});

test('failed and abandoned attempts are errors in spans and metrics, and a postponed one is not', async (t) => {
  const node = new FakeNode();
  const handlers = {
    fails: () => Promise.reject(new TypeError('no address')),
    waits: () => Promise.reject(new Postpone(1_000)),
    hangs: (signal) => (signal.addEventListener('abort', () => advance(5_000)), advance(2_000), forever()),
  };
  node.script.pull.push(page(502));
  node.give(...Object.keys(handlers).map((id) => jobOf(id, { timeout_ms: 2_000 })));
  node.start(t, (job, signal) => handlers[job.id](signal), { slots: 1 });
  await node.reportOf('hangs');

  const spans = exporter.getFinishedSpans();
  assert.deepEqual(spans.map((span) => span.status.code), [SpanStatusCode.ERROR, SpanStatusCode.UNSET, SpanStatusCode.ERROR]);
  assert.equal(spans[0].events[0].attributes['exception.message'], 'no address');
  const durations = await pointsOf('messaging.process.duration');
  assert.deepEqual(durations.map(({ attributes, value }) => [attributes['error.type'], value.sum]), [
    ['TypeError', 0], [undefined, 0], ['abandoned', 7],
  ]);
  const counts = { running: 0, abandoned: 1, 'request.failures': 1 };
  for (const [name, count] of Object.entries(counts)) {
    assert.equal((await pointsOf(`timemachine.worker.${name}`))[0].value, count, name);
  }
  assert.equal((await pointsOf('messaging.client.consumed.messages'))[0].value, 3);
});

test('a report names the trace that its span has begun, even if the handler is abandoned', async (t) => {
  const node = new FakeNode();
  const hang = (signal) => (signal.addEventListener('abort', () => advance(5_000)), advance(2_000), forever());
  const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
  node.give(jobOf('traced', { traceparent }), jobOf('plain'), jobOf('hangs', { timeout_ms: 2_000 }));
  node.start(t, (job, signal) => (job.id === 'hangs' ? hang(signal) : undefined), { slots: 1 });
  await node.reportOf('hangs');

  const [, plain, hangs] = exporter.getFinishedSpans().map((span) => span.spanContext().traceId);
  assert.deepEqual(node.reports.map((report) => report.trace_id), [undefined, plain, hangs]);
  assert.match(hangs, /^[0-9a-f]{32}$/);
});
