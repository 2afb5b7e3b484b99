import { once } from 'node:events';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker as Thread } from 'node:worker_threads';
import type { Client } from 'openapi-fetch';
import { GiveUp, RetryLater, TimeMachineError } from './errors.js';
import type { Handler, WorkerJob, WorkOptions } from './handler.js';
import { LeaseKeeper, leasesMax, pullWaitMs, type Holder, type LeaseNews, type LeaseOrder, type Refusal } from './leases.js';
import type { Verdict } from './receipts.js';
import type { Options } from './retries.js';
import type { components, paths } from './schema.js';

type Settlement = components['schemas']['Settlement'];
type Keeper = Pick<LeaseKeeper, 'take' | 'close'>;

/** How long aborted handlers may take to end, and their reports to arrive. */
const lastWaitMs = 5_000;
/** A vnode without a leader delays its request for seconds. The others continue. */
const settlesMax = 4;

/** One run of a worker, from its first pull until its last job is settled. */
export class WorkerRun<Meta> {
  readonly #running = new Map<string, { abort: AbortController; ended: Promise<void> }>();
  readonly #undecided = new Map<string, (verdict: Verdict) => void>();
  readonly #reports: { settlement: Settlement; job: string; end: () => void }[] = [];
  readonly #ended = new AbortController();
  readonly #params;
  readonly #slots: number;
  readonly #holder: Holder;
  readonly #onError: (text: string, error?: unknown) => void;
  #settleCount = 0;
  #wake: () => void = () => undefined;
  #onPulled: (result: unknown[] | Refusal) => void = () => undefined;

  constructor(
    private readonly api: Client<paths>,
    options: Options,
    route: string,
    private readonly handler: Handler<Meta>,
    private readonly work: WorkOptions,
  ) {
    this.#slots = work.slots ?? 16;
    if (!Number.isInteger(this.#slots) || this.#slots < 1 || this.#slots > 10_000) {
      throw new RangeError('slots must be a whole number from 1 to 10,000.');
    }
    if ([route, options.database].some((name) => name === '' || name === '.' || name === '..')) {
      throw new TypeError("A name must not be empty, '.' or '..'.");
    }
    const { urls, apiKey, database, fetch } = options;
    this.#holder = { options: { urls, apiKey, database, fetch }, route, name: work.name ?? `${hostname()}-${process.pid}` };
    this.#params = { path: { db: database ?? 'default', id: route } };
    this.#onError = work.onError ?? ((text) => console.error(`Worker of the route ${route}: ${text}`));
  }

  async run(): Promise<void> {
    const stop = new AbortController();
    const onStop = () => (stop.abort(), this.#wake());
    const signals = this.work.signal ? [] : ['SIGTERM', 'SIGINT'];
    const keeper = await this.#startKeeper();
    stop.signal.addEventListener('abort', () => keeper.take({ isStopping: true }));
    signals.forEach((name) => process.once(name, onStop));
    this.work.signal?.addEventListener('abort', onStop, { signal: this.#ended.signal });
    try {
      if (!this.work.signal?.aborted) await this.#pullAll(keeper, stop.signal);
    } finally {
      signals.forEach((name) => process.off(name, onStop));
      stop.abort();
      await this.#endJobs();
      this.#ended.abort();
      keeper.close();
    }
  }

  /** A function cannot be passed to a thread. So with a `fetch` of the application, the leases stay on this one. */
  async #startKeeper(): Promise<Keeper> {
    const onNews = (news: LeaseNews) => {
      if ('pulled' in news) this.#onPulled(news.pulled);
      else if ('error' in news) this.#onError(news.error);
      else if ('verdict' in news) this.#undecided.get(news.lease)?.(news.verdict);
      else this.#abort(news.lease, news.stop);
    };
    if (this.#holder.options.fetch) return new LeaseKeeper(this.#holder, onNews);
    const thread = new Thread(new URL('./lease-thread.js', import.meta.url), { workerData: this.#holder, execArgv: [] });
    await once(thread, 'message');
    thread.on('message', onNews);
    return { take: (order: LeaseOrder) => thread.postMessage(order), close: () => void thread.terminate() };
  }

  async #pullAll(keeper: Keeper, stop: AbortSignal): Promise<void> {
    const giveUpPull = () => this.#onPulled([]);
    stop.addEventListener('abort', () => setTimeout(giveUpPull, 2 * pullWaitMs).unref());
    while (!stop.aborted) {
      if (this.#running.size >= this.#slots) {
        await new Promise<void>((resolve) => (this.#wake = resolve));
        continue;
      }
      await this.#tryPull(keeper, stop);
    }
  }

  #accept(job: WorkerJob<Meta>, keeper: Keeper, stop: AbortSignal): void {
    const abort = new AbortController();
    const decided = new Promise<Verdict>((resolve) => this.#undecided.set(job.lease, resolve));
    const ended = decided.then(async (verdict) => {
      this.#undecided.delete(job.lease);
      if (verdict !== 'drop') await this.#runJob(job, abort.signal, verdict === 'release' || stop.aborted);
      keeper.take({ drop: job.lease });
      this.#running.delete(job.lease);
      this.#wake();
    });
    this.#running.set(job.lease, { abort, ended });
  }

  async #tryPull(keeper: Keeper, stop: AbortSignal): Promise<void> {
    const result = await new Promise<unknown[] | Refusal>((resolve) => {
      this.#onPulled = (pulled) => {
        // The verdicts may follow before this promise continues, so the jobs are accepted here.
        if (Array.isArray(pulled)) pulled.forEach((job) => this.#accept(job as WorkerJob<Meta>, keeper, stop));
        resolve(pulled);
      };
      keeper.take({ pull: Math.min(this.#slots - this.#running.size, 1_000) });
    });
    if (Array.isArray(result)) return;
    const error = Object.assign(new TimeMachineError(result.message), result);
    if (!error.isTransient && error.code !== 'E010') throw error;
    this.#onError(`No jobs can be pulled. The worker tries again. ${error.message}`, error);
    const paused = new AbortController();
    stop.addEventListener('abort', () => paused.abort(), { signal: paused.signal });
    await within(stop.aborted ? 0 : pullWaitMs, once(paused.signal, 'abort'));
    paused.abort();
  }

  /** A job keeps its slot and its lease until the cluster has its report. */
  async #runJob(job: WorkerJob<Meta>, signal: AbortSignal, isReleased: boolean): Promise<void> {
    const name = `${job.collection}/${job.id}`;
    let settlement: Settlement = { lease: job.lease, outcome: isReleased ? 'release' : 'done' };
    try {
      if (!isReleased) await this.handler(job, signal);
    } catch (error) {
      const cause: unknown = signal.aborted && (error as Error | undefined)?.name === 'AbortError' ? signal.reason : error;
      // The cluster refuses half a surrogate pair.
      const text = Buffer.from((cause instanceof Error ? cause.message : String(cause)).slice(0, 1_024)).toString();
      const delay = error instanceof RetryLater ? error.delayMs : undefined;
      settlement = { lease: job.lease, outcome: error instanceof GiveUp ? 'dead' : 'retry', error: text, delay_ms: delay };
      this.#onError(`The job ${name} has failed: ${text}`, error);
    }
    await new Promise<void>((end) => {
      this.#reports.push({ settlement, job: name, end });
      setImmediate(() => void this.#settleAll());
    });
  }

  async #settleAll(): Promise<void> {
    if (this.#settleCount >= settlesMax) return;
    this.#settleCount++;
    while (this.#reports.length > 0 && !this.#ended.signal.aborted) {
      const reports = this.#reports.splice(0, leasesMax);
      const statuses = await this.#trySettle(reports.map((report) => report.settlement));
      const again = reports.filter((report, index) => {
        if (statuses[index] === 'lost' && report.settlement.outcome === 'done') {
          this.#onError(`The job ${report.job} is done, but its lease was lost. It may run again.`);
        }
        if (statuses[index] !== 'unavailable') report.end();
        return statuses[index] === 'unavailable';
      });
      if (again.length > 0) await sleep(250);
      this.#reports.push(...again);
    }
    this.#settleCount--;
  }

  async #trySettle(jobs: Settlement[]): Promise<string[]> {
    try {
      const request = { params: this.#params, body: { jobs }, signal: this.#ended.signal };
      return (await this.api.POST('/route/{db}/{id}/settle', request)).data!.results.map((result) => result.status);
    } catch (error) {
      const isTransient = error instanceof TimeMachineError && error.isTransient;
      const next = isTransient ? 'The worker tries again.' : 'Their leases will lapse.';
      this.#onError(`${jobs.length} jobs could not be settled. ${next} ${String(error)}`, error);
      return jobs.map(() => (isTransient ? 'unavailable' : 'refused'));
    }
  }

  #abort(lease: string, reason: string): void {
    this.#running.get(lease)?.abort.abort(new Error(`The job had to stop, because ${reason}.`));
  }

  async #endJobs(): Promise<void> {
    const all = Promise.all([...this.#running.values()].map((job) => job.ended));
    await within(this.work.stopWithinMs ?? 20_000, all);
    for (const lease of this.#running.keys()) this.#abort(lease, 'the worker stops');
    await within(lastWaitMs, all);
    if (this.#running.size > 0) {
      this.#onError(`The worker stops with ${this.#running.size} unsettled jobs. Their leases will lapse.`);
    }
  }
}

/** Waits for a promise, but not longer than a time. */
async function within(ms: number, promise: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([promise, new Promise((resolve) => (timer = setTimeout(resolve, ms)))]);
  clearTimeout(timer);
}
