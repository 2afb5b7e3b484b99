import type * as OpenTelemetry from '@opentelemetry/api';
import type { WorkerJob } from '../handler.js';
import type { WorkerHealth } from '../health.js';
import { version } from '../version.js';
import type { Ending, Holder } from './messages.js';

type Api = typeof OpenTelemetry;

/** The span and the measurements of one attempt. */
export interface Observation {
  /** The trace that the span has begun; undefined if there is no span, or it continues the job's trace. */
  ownTraceId?: string;
  /** Runs code as a part of the span. */
  run<T>(code: () => T): T;
  end(ending: Ending): void;
}

const scope = 'time-machine-client';
/** The default buckets suit milliseconds, and a job may take a day. */
const durationBucketsS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 1_800, 7_200, 86_400];
const unobserved: Observation = { run: (code) => code(), end: () => undefined };

let api: Api | undefined;

/** Loads the optional package @opentelemetry/api. */
export async function loadTelemetry(): Promise<void> {
  try {
    api ??= await import('@opentelemetry/api');
  } catch (error) {
    // An application without the package has no telemetry.
    if (!String((error as { code?: unknown }).code).endsWith('MODULE_NOT_FOUND')) throw error;
  }
}

/** Runs a request without a span, even if the application traces each fetch. */
export function untraced<T>(request: () => T): T {
  if (!api) return request();
  // The SDK's suppressTracing sets this key.
  const key = api.createContextKey('OpenTelemetry SDK Context Key SUPPRESS_TRACING');
  return api.context.with(api.ROOT_CONTEXT.setValue(key, true), request);
}

/** The spans and metrics of a worker. They go to the application's global providers. */
export class Telemetry {
  readonly #attributes: OpenTelemetry.Attributes;
  readonly #meter = api?.metrics.getMeter(scope, version);
  readonly #consumed = this.#meter?.createCounter('messaging.client.consumed.messages', {
    description: 'The jobs whose handler has begun.',
    unit: '{message}',
  });
  readonly #duration = this.#meter?.createHistogram('messaging.process.duration', {
    description: 'The time until a handler has ended or was abandoned.',
    unit: 's',
    advice: { explicitBucketBoundaries: durationBucketsS },
  });
  readonly #failures = this.#meter?.createCounter('timemachine.worker.request.failures', {
    description: 'The pulls, extends and settles that have failed.',
    unit: '{request}',
  });
  readonly #removals: (() => void)[] = [];

  constructor(private readonly holder: Holder, health: () => WorkerHealth) {
    this.#attributes = {
      'messaging.system': 'timemachine',
      'messaging.destination.name': holder.route,
      'timemachine.database': holder.options.database ?? 'default',
    };
    this.#watch('timemachine.worker.running', 'The handlers that run.', () => health().runningCount);
    this.#watch('timemachine.worker.abandoned', 'The abandoned handlers that run.', () => health().abandonedCount);
  }

  observe(job: WorkerJob): Observation {
    if (!api) return unobserved;
    const { context, trace, SpanKind, SpanStatusCode } = api;
    const shared = { ...this.#attributes, 'messaging.operation.name': 'process' };
    const attributes = { ...shared, ...this.#attributesOf(job) };
    const parent = parentOf(api, job);
    const tracer = trace.getTracer(scope, version);
    const creator = trace.getSpanContext(parent);
    const options = { kind: SpanKind.CONSUMER, attributes, links: creator ? [{ context: creator }] : [] };
    const span = tracer.startSpan(`process ${this.holder.route}`, options, parent);
    const begunAt = performance.now();
    this.#consumed?.add(1, shared);
    const own = span.spanContext();
    const isOwn = trace.isSpanContextValid(own) && own.traceId !== creator?.traceId;
    return {
      ownTraceId: isOwn ? own.traceId.toLowerCase() : undefined,
      run: (code) => context.with(trace.setSpan(parent, span), code),
      end: ({ outcome, failure }) => {
        const result: OpenTelemetry.Attributes = { 'timemachine.outcome': outcome };
        if (outcome === 'retry' || outcome === 'dead') {
          const name = failure?.type ?? 'abandoned';
          result['error.type'] = name;
          span.recordException({ name, message: failure?.message, stack: failure?.stack });
          span.setStatus({ code: SpanStatusCode.ERROR, message: failure?.message });
        }
        span.setAttributes(result).end();
        this.#duration?.record((performance.now() - begunAt) / 1_000, { ...shared, ...result });
      },
    };
  }

  countFailure(request: string): void {
    this.#failures?.add(1, { ...this.#attributes, 'messaging.operation.name': request });
  }

  close(): void {
    for (const remove of this.#removals) remove();
  }

  #attributesOf(job: WorkerJob): OpenTelemetry.Attributes {
    return {
      'messaging.operation.type': 'process',
      'messaging.message.id': job.webhook_id,
      'messaging.client.id': this.holder.name,
      'timemachine.job.collection': job.collection,
      'timemachine.job.id': job.id,
      'timemachine.job.attempt': job.attempt,
    };
  }

  #watch(name: string, description: string, read: () => number): void {
    const instrument = this.#meter?.createObservableUpDownCounter(name, { description, unit: '{job}' });
    const observe = (result: OpenTelemetry.ObservableResult) => result.observe(read(), this.#attributes);
    instrument?.addCallback(observe);
    this.#removals.push(() => instrument?.removeCallback(observe));
  }
}

/** A job carries a W3C trace, whichever propagator the application uses. */
function parentOf({ trace, createTraceState, ROOT_CONTEXT }: Api, job: WorkerJob): OpenTelemetry.Context {
  const match = /^\w\w-(\w{32})-(\w{16})-(\w\w)/.exec(job.traceparent ?? '');
  if (!match) return ROOT_CONTEXT;
  const [, traceId, spanId, flags] = match;
  const traceState = job.tracestate ? createTraceState(job.tracestate) : undefined;
  const traceFlags = parseInt(flags, 16);
  return trace.setSpanContext(ROOT_CONTEXT, { traceId, spanId, traceFlags, traceState, isRemote: true });
}
