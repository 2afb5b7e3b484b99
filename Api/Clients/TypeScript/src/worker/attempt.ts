import { AsyncLocalStorage } from 'node:async_hooks';
import { Decline, GiveUp, Postpone, RetryLater } from '../errors.js';
import { describe, isA } from '../failures.js';
import type { Middleware, RunningJob, WorkerJob } from '../handler.js';
import { contexts, type JobContext } from '../job-context.js';
import { stringifyExact } from '../json.js';
import { notificationOf } from '../notifications.js';
import type { Call } from './dispatch.js';
import { isCutOff, stopReasons, type Ending, type StopReason, type Ticket } from './messages.js';
import { StopSignal } from './stop-signal.js';
import type { Observation } from './telemetry.js';

const progressBytesMax = 1_024;
/** A node refuses a whole request with deeper JSON, and so the progress of the other jobs. */
const progressDepthMax = 64;
const storage = new AsyncLocalStorage<JobContext>();
contexts.storage = storage;

/** One call of a handler. */
export class Attempt<Meta> {
  readonly context: JobContext;
  readonly #stop = new StopSignal();
  #stopReason?: StopReason;

  constructor(
    readonly job: WorkerJob<Meta>,
    readonly ticket: Ticket,
    route: string,
    readonly observation: Observation,
    private readonly workerStop: AbortSignal,
  ) {
    this.context = { route, collection: job.collection, jobId: job.id, attempt: job.attempt };
  }

  /** Why the handler was told to stop, if it was. */
  get whyStopped(): string | undefined {
    return this.#stopReason && stopReasons[this.#stopReason];
  }

  /** Runs code with the job's log context and span. */
  inContext<T>(code: () => T): T {
    return storage.run(this.context, () => this.observation.run(code));
  }

  /** Never rejects. */
  async run(handler: Call<Meta>, onProgress: (json: string) => void): Promise<Ending & { error?: unknown }> {
    const reportProgress = (value: unknown) => onProgress(progressJsonOf(value));
    const notification = notificationOf(this.job);
    const fields = notification ? { ...this.job, notification } : { ...this.job };
    // It is not enumerable, so that the job can still be cloned, as for another thread.
    const job = Object.defineProperty(fields, 'reportProgress', { value: reportProgress });
    try {
      this.#stop.checkMiddleware(await this.inContext(() => handler(job as RunningJob<Meta>, this.#stop)));
      return { outcome: 'done' };
    } catch (error) {
      return { ...this.#endingOf(error), error };
    }
  }

  abort(reason: StopReason): void {
    this.#stopReason ??= reason;
    this.inContext(() => this.#stop.abort(errorOf(reason)));
  }

  #endingOf(error: unknown): Ending {
    const failure = describe(error);
    const { message } = failure;
    if (isA(error, Postpone)) return { outcome: 'postpone', delayMs: error.delayMs, failure: { message } };
    if (isA(error, Decline)) return { outcome: 'decline', failure: { message } };
    // The application may close what a handler needs as soon as it begins to stop.
    const stopReason = this.#stopReason ?? (this.workerStop.aborted ? 'shutdown' : undefined);
    const isExcused = stopReason !== undefined && isCutOff(stopReason);
    if (isA(error, RetryLater)) {
      if (isExcused) return { outcome: 'postpone', delayMs: error.delayMs, failure: { message } };
      return { outcome: 'retry', delayMs: error.delayMs, failure };
    }
    if (isA(error, GiveUp) && !(isExcused && this.#stopReason)) return { outcome: 'dead', failure };
    if (!stopReason) return { outcome: 'retry', failure };

    const reason = (this.#stop.signal.reason as Error | undefined) ?? errorOf(stopReason);
    const isOfSignal = error === reason || failure.type === 'AbortError';
    const both = describe(isOfSignal ? reason : new Error(reason.message, { cause: error })).message;
    if (isCutOff(stopReason)) return { outcome: 'postpone', failure: { message: both } };
    const type = stopReason === 'timed_out' ? 'TimeoutError' : 'AbortError';
    return { outcome: 'retry', failure: { type, message: both, stack: error === reason ? undefined : failure.stack } };
  }
}

/** Returns a handler that runs within middleware. */
export function wrap<Meta>(handler: Call<Meta>, all: readonly Middleware<Meta>[]): Call<Meta> {
  return all.reduceRight<Call<Meta>>((inner, middleware) => async (job, stop) => {
    const open = new Set<Promise<unknown>>();
    const next = () => {
      const result = inner(job, stop);
      open.add(result);
      void Promise.allSettled([result]).then(() => open.delete(result));
      return result;
    };
    const returned = await middleware(job, next, stop.signal);
    // The job is not done while its handler runs, even if the middleware has not awaited it.
    await Promise.all(open);
    return returned;
  }, handler);
}

function errorOf(reason: StopReason): Error {
  return new Error(`The job had to stop, because ${stopReasons[reason]}.`);
}

function progressJsonOf(value: unknown): string {
  // A node refuses the whole request for half a surrogate pair, which is the only surrogate that JSON escapes.
  const json = stringifyExact(value)?.replace(/(\\\\)|\\ud[89a-f]../g, (_, slashes?: string) => slashes ?? '\ufffd');
  if (json === undefined || json === 'null') throw new TypeError('A progress must be a JSON value other than null.');
  if (Buffer.byteLength(json) > progressBytesMax) throw new RangeError('A progress must have at most 1,024 bytes.');
  if (depthOf(JSON.parse(json)) > progressDepthMax) throw new RangeError('A progress must have at most 64 levels.');
  return json;
}

function depthOf(value: unknown): number {
  return typeof value === 'object' && value !== null ? 1 + Math.max(0, ...Object.values(value).map(depthOf)) : 0;
}
