import { hostname } from 'node:os';
import { TimeMachineError } from '../errors.js';
import type { RunningHandler, WorkerHandlers, WorkerJob, WorkOptions } from '../handler.js';
import type { HealthStatus, WorkerHealth } from '../health.js';
import { urlsOf } from '../network.js';
import type { Options } from '../retries.js';
import type { TokenCache } from '../tokens.js';
import { wrap } from './attempt.js';
import { busyText } from './busy.js';
import type { VersionedHolder } from './calls.js';
import { dispatch } from './dispatch.js';
import { Jobs } from './jobs.js';
import { Link } from './link.js';
import { Log } from './log.js';
import { graceMs, isRefusal, pullWaitMs, type News, type RequestFailure } from './messages.js';
import { stopOnSignal } from './signals.js';
import { Solo } from './solo.js';
import { joinSuspectPlace, leavePlace } from './suspects.js';
import { loadTelemetry, Telemetry } from './telemetry.js';
import { sharedCells, Turns } from './turns.js';

/** A shorter series of failed pulls or reports, as during a restart of a node, only degrades the worker. */
const failingMsMax = 10_000;
/** With so many abandoned handlers, a worker pulls no more jobs. */
const abandonedMax = 100;
const jobsOfPullMax = 1_000;
const firstPauseMs = 100;
const pauseMsMax = 2_000;
/** How long a stopping worker waits for the reports of its abandoned jobs, and then once more for all others. */
const lastReportsMs = 2_000;
/** Node fires a longer timer at once. */
const timerMsMax = 2 ** 31 - 1;

/** One run of a worker, from its first pull until its last job is settled. */
export class WorkerRun<Meta> {
  readonly #stop = new AbortController();
  readonly #solo: Solo = new Solo(() => !this.#isPulling && this.#jobs.unsettledCount === 0);
  readonly #slots: number;
  readonly #holder: VersionedHolder;
  readonly #log: Log;
  readonly #link: Link;
  readonly #telemetry: Telemetry;
  readonly #jobs: Jobs<Meta>;
  /** When the pulls and the reports began to fail. */
  readonly #failingSince = new Map<string, number>();
  #reportProblem?: string;
  /** Set from a minute after the last free slot was taken, until the next pull. */
  #busy?: { text: string; hasDueJobs: boolean };
  #isPulling = false;
  #isDrained = false;
  /** The error of the last pull, and the final refusal since the last pull that has succeeded. */
  #pullError?: TimeMachineError;
  #refusal?: TimeMachineError;
  /** Why a worker that is not embedded ends. */
  #fatal?: Error;
  #wake: () => void = () => undefined;

  constructor(
    options: Options,
    readonly route: string,
    handler: RunningHandler<Meta> | WorkerHandlers<Meta>,
    private readonly work: WorkOptions<Meta>,
    tokens?: TokenCache,
  ) {
    this.#slots = work.slots ?? 16;
    if (!Number.isInteger(this.#slots) || this.#slots < 1 || this.#slots > 10_000) {
      throw new RangeError('slots must be a whole number from 1 to 10,000.');
    }
    const renewalMs = work.renewalMs ?? 30_000;
    if (!Number.isInteger(renewalMs) || renewalMs < 1_000 || renewalMs > 3_600_000) {
      throw new RangeError('renewalMs must be a whole number from 1,000 to 3,600,000.');
    }
    if ([route, options.database].some((name) => name === '' || name === '.' || name === '..')) {
      throw new TypeError("A name must not be empty, '.' or '..'.");
    }
    const { urls, apiKey, database, fetch, proxy } = options;
    const name = work.name ?? `${hostname()}-${process.pid}`;
    const version = versionOf(work.version);
    const begun = sharedCells(1);
    const connection = { urls, apiKey, database, fetch, proxy };
    const suspectPlace = joinSuspectPlace();
    this.#holder = { options: connection, tokens, route, name, version, renewalMs, begun, suspectPlace };
    this.#log = new Log(route, work.onError);
    const wrapped = wrap(dispatch(handler, route, this.#log), work.middleware ?? []);
    this.#link = new Link(this.#holder, { hear: (news) => this.#hear(news), loseAll: () => this.#loseAll() });
    this.#telemetry = new Telemetry(this.#holder, () => this.health);
    this.#jobs = new Jobs({
      route,
      handler: wrapped,
      log: this.#log,
      telemetry: this.#telemetry,
      turns: new Turns(this.#holder.begun),
      stop: this.#stop.signal,
      send: (order) => this.#link.send(order),
      wake: () => this.#wake(),
    });
  }

  get health(): WorkerHealth {
    const abandoned = this.#jobs.abandonedNames;
    const error = this.#fatal ?? this.#refusal ?? this.#pullError;
    const problems = abandoned.map((name) => `The handler of the job ${name} is abandoned, and still runs.`);
    if (this.#busy?.hasDueJobs) problems.push(this.#busy.text);
    if (this.#reportProblem) problems.unshift(this.#reportProblem);
    if (error) problems.unshift(error.message);
    const isLasting = [...this.#failingSince.values()].some((since) => performance.now() - since >= failingMsMax);
    let status: HealthStatus = problems.length > 0 ? 'degraded' : 'healthy';
    if (this.#fatal || this.#refusal || isLasting || abandoned.length > 0) status = 'unhealthy';
    const { runningCount } = this.#jobs;
    return { route: this.route, status, problems, runningCount, abandonedCount: abandoned.length };
  }

  async run(): Promise<void> {
    const stopListening = this.#listenForStop();
    this.#solo.join();
    try {
      await this.#link.open();
      await this.#pullAll();
      await this.#endJobs();
    } finally {
      stopListening();
      this.#solo.leave();
      this.#link.close();
      leavePlace(this.#holder.suspectPlace);
      this.#telemetry.close();
    }
    if (this.#fatal) throw this.#fatal;
  }

  #listenForStop(): () => void {
    const { signal } = this.work;
    const stop = () => {
      this.#stop.abort();
      this.#wake();
    };
    if (!signal) return stopOnSignal(stop);
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop);
    return () => signal.removeEventListener('abort', stop);
  }

  async #pullAll(): Promise<void> {
    for (let failureCount = 0; !this.#stop.signal.aborted; ) {
      await this.#untilStopOr(() => this.#freeCount > 0 || this.#isAtLimit);
      if (this.#stop.signal.aborted) return;
      if (this.#isAtLimit) {
        await this.#onLimit();
        continue;
      }
      if (!this.#solo.mayPull()) {
        await this.#untilStopOr(() => this.#solo.mayPull(), firstPauseMs);
        continue;
      }
      this.#isPulling = true;
      this.#busy = undefined;
      const max = Math.min(Math.max(this.#freeCount, 1), jobsOfPullMax);
      this.#link.send({ kind: 'pull', max, mayBeginSolo: this.#solo.isOwnTurn });
      await this.#untilStopOr(() => !this.#isPulling);
      failureCount = this.#pullError ? failureCount + 1 : 0;
      if (failureCount > 0) await this.#pause(failureCount);
    }
  }

  get #freeCount(): number {
    return this.#jobs.freeCountOf(this.#slots);
  }

  get #isAtLimit(): boolean {
    return this.#jobs.abandonedNames.length >= abandonedMax;
  }

  async #onLimit(): Promise<void> {
    const text = `${abandonedMax} handlers are abandoned, so the worker pulls no more jobs.`;
    if (!this.work.embedded) return this.#fail(new Error(text));
    this.#log.failed('limit', text);
    await this.#untilStopOr(() => !this.#isAtLimit);
    if (!this.#isAtLimit) this.#log.recovered('limit');
  }

  /** The other nodes are tried at once. The pause grows only after all have failed. */
  async #pause(failureCount: number): Promise<void> {
    const roundCount = failureCount / urlsOf(this.#holder.options).length;
    if (!Number.isInteger(roundCount) || this.#stop.signal.aborted) return;
    void this.#link.checkNetwork();
    const pauseMs = Math.min(firstPauseMs * 2 ** (roundCount - 1), pauseMsMax);
    await this.#untilStopOr(() => false, pauseMs * (1 - Math.random() / 2));
  }

  async #endJobs(): Promise<void> {
    const withinMs = Math.max(this.work.stopWithinMs ?? 20_000, 0) || 0;
    const endAt = performance.now() + withinMs + graceMs + lastReportsMs;
    this.#link.send({ kind: 'stop', withinMs });
    await this.#until(() => !this.#isPulling, 2 * pullWaitMs);
    await this.#until(() => this.#jobs.unsettledCount === 0, endAt - performance.now());
    // An abandoned handler may just have finished, and one that blocked may have used up all the time.
    this.#link.send({ kind: 'drain' });
    await this.#until(() => this.#isDrained, lastReportsMs);
    const { unsettledCount, abandonedNames } = this.#jobs;
    if (unsettledCount > 0) {
      this.#log.write(`The worker stops with ${unsettledCount} unsettled jobs. Their leases will lapse.`);
    }
    if (abandonedNames.length > 0) {
      this.#log.write(`The worker stops, but ${abandonedNames.length} handlers still run. process.exit() ends them.`);
    }
  }

  #hear(news: News): void {
    switch (news.kind) {
      case 'pulled':
        this.#jobs.add(news.jobs as WorkerJob<Meta>[], news.tickets, news.claims);
        this.#solo.onPulled(news.solo);
        return this.#onPulled();
      case 'pullFailed':
        return this.#onPullFailed(errorOf(news.failure));
      case 'begin':
        return this.#jobs.allow(news.lease, news.wait);
      case 'abort':
        return this.#jobs.abort(news.lease, news.reason);
      case 'abandoned':
        this.#link.send({ kind: 'ping' });
        this.#jobs.abandon(news.ticket.lease, news.ending);
        return news.isDelayed ? this.#jobs.freeSlot(news.ticket.lease) : undefined;
      case 'freed':
        this.#solo.onFreed(news.leases);
        return this.#jobs.free(news.leases);
      case 'failed':
        if (news.subject === 'settle') this.#noteReports(isRefusal(news.failure ?? {}) ? undefined : news.text);
        if (news.failure) this.#telemetry.countFailure(news.subject);
        return this.#log.failed(news.subject, news.text, news.failure && errorOf(news.failure));
      case 'recovered':
        if (news.subject === 'settle') this.#noteReports(undefined);
        return this.#log.recovered(news.subject);
      case 'busy':
        return this.#onBusy(news.hasDueJobs);
      case 'warning':
        return this.#log.write(news.text);
      case 'probed':
        return; // The link reads it.
      case 'drained':
        this.#isDrained = true;
        return this.#wake();
    }
  }

  #onBusy(hasDueJobs: boolean): void {
    if (this.#freeCount > 0) return;
    const isNew = !this.#busy || (hasDueJobs && !this.#busy.hasDueJobs);
    this.#busy = { text: busyText(this.#jobs.holderNames, hasDueJobs), hasDueJobs };
    if (isNew) this.#log.write(this.#busy.text);
  }

  /** @param problem Why reports are repeated; undefined if none is. */
  #noteReports(problem?: string): void {
    this.#reportProblem = problem;
    this.#noteFailing('settle', problem !== undefined);
  }

  #noteFailing(subject: 'pull' | 'settle', isFailing: boolean): void {
    if (!isFailing) this.#failingSince.delete(subject);
    else if (!this.#failingSince.has(subject)) this.#failingSince.set(subject, performance.now());
  }

  #onPulled(): void {
    this.#noteFailing('pull', false);
    this.#isPulling = false;
    this.#pullError = undefined;
    this.#refusal = undefined;
    this.#log.recovered('pull');
    this.#wake();
  }

  #onPullFailed(error: TimeMachineError): void {
    const isFinal = isRefusal(error);
    this.#isPulling = false;
    this.#pullError = error;
    this.#noteFailing('pull', true);
    if (isFinal) this.#refusal = error;
    this.#telemetry.countFailure('pull');
    if (isFinal && !this.work.embedded) {
      this.#fail(error);
    } else if (!this.#stop.signal.aborted) {
      this.#log.failed('pull', `No jobs can be pulled. The worker tries again. ${error.message}`, error);
    }
    this.#wake();
  }

  #loseAll(): void {
    this.#isPulling = false;
    this.#jobs.loseAll();
    leavePlace(this.#holder.suspectPlace);
  }

  #fail(error: Error): void {
    if (this.#stop.signal.aborted) return;
    this.#fatal = error;
    this.#log.write(`The worker stops. ${error.message}`, error);
    this.#stop.abort();
  }

  #untilStopOr(isMet: () => boolean, msMax?: number): Promise<void> {
    return this.#until(() => this.#stop.signal.aborted || isMet(), msMax);
  }

  /** Waits for a condition, which is checked at each call of #wake. Only one wait is open at a time. */
  async #until(isMet: () => boolean, msMax = Infinity): Promise<void> {
    if (isMet()) return;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      if (msMax <= timerMsMax) timer = setTimeout(resolve, Math.max(msMax, 0));
      this.#wake = () => isMet() && resolve();
    });
    clearTimeout(timer);
  }
}

/** Prepares a worker. Its metrics need the optional package first. */
export async function createWorker<Meta>(
  ...parameters: ConstructorParameters<typeof WorkerRun<Meta>>
): Promise<WorkerRun<Meta>> {
  await loadTelemetry();
  return new WorkerRun(...parameters);
}

function versionOf(chosen?: string): string | undefined {
  const version = chosen ?? process.env.npm_package_version ?? '';
  if (/^[ -~]{1,128}$/.test(version) && version.trim()) return version;
  if (chosen !== undefined) throw new RangeError('version must be 1 to 128 printable ASCII characters.');
  return undefined;
}

function errorOf(failure: RequestFailure): TimeMachineError {
  return Object.assign(new TimeMachineError(failure.message), failure);
}
