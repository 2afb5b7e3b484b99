import { cutDelayText, isDelayCut } from '../failures.js';
import type { WorkerJob } from '../handler.js';
import { Attempt } from './attempt.js';
import type { Call } from './dispatch.js';
import type { Log } from './log.js';
import type { Ending, Order, StopReason, Ticket } from './messages.js';
import type { Telemetry } from './telemetry.js';
import { blockedText, tryClaim, type Turns, type Wait } from './turns.js';

interface Pulled<Meta> {
  job: WorkerJob<Meta>;
  ticket: Ticket;
  tryClaim(): boolean;
}

/** The worker whose jobs are run. */
export interface JobOwner<Meta> {
  route: string;
  handler: Call<Meta>;
  log: Log;
  telemetry: Telemetry;
  turns: Turns;
  stop: AbortSignal;
  send(order: Order): void;
  /** A slot is free, or an abandoned handler has ended. */
  wake(): void;
}

const slowReportMs = 500;

/** The jobs of a worker on the main thread. Each has a slot from its pull until its handler ends. */
export class Jobs<Meta> {
  readonly #slots = new Map<string, Pulled<Meta>>();
  /** The cancelled jobs that keep their leases while their abandoned handlers run. */
  readonly #withoutSlot = new Set<string>();
  /** The jobs whose handlers have ended, until the cluster has their reports. */
  readonly #reported = new Map<string, { ticket: Ticket; at: number }>();
  readonly #ready: { lease: string; wait: Wait }[] = [];
  readonly #running = new Map<string, Attempt<Meta>>();
  /** The handlers that were told to stop, and still run. */
  readonly #aborted = new Set<Attempt<Meta>>();
  readonly #abandoned = new Set<Attempt<Meta>>();
  #isScheduled = false;

  constructor(private readonly owner: JobOwner<Meta>) {}

  /**
   * Returns how many more jobs the worker may pull. Open reports beyond the number of slots reduce it. So does each
   * slow report: its lease may lapse, and the worker would then pull the job that it has just finished.
   */
  freeCountOf(slots: number): number {
    const slowBefore = performance.now() - slowReportMs;
    const freshCount = [...this.#reported.values()].filter(({ at }) => at >= slowBefore).length;
    return slots - this.#slots.size - this.#reported.size + Math.min(freshCount, slots);
  }

  get holderNames(): string[] {
    return [...this.#slots.values(), ...this.#reported.values()].map(({ ticket }) => ticket.name);
  }

  get unsettledCount(): number {
    return this.#slots.size + this.#withoutSlot.size + this.#reported.size;
  }

  get runningCount(): number {
    return this.#running.size;
  }

  get abandonedNames(): string[] {
    return [...this.#abandoned].map((attempt) => attempt.ticket.name);
  }

  add(jobs: WorkerJob<Meta>[], tickets: Ticket[], claims: Int32Array): void {
    jobs.forEach((job, index) => {
      this.#slots.set(job.lease, { job, ticket: tickets[index], tryClaim: () => tryClaim(claims, index) });
    });
  }

  allow(lease: string, wait: Wait): void {
    this.#ready.push({ lease, wait });
    this.#schedule();
  }

  abort(lease: string, reason: StopReason): void {
    const attempt = this.#running.get(lease);
    if (!attempt) return;
    this.#aborted.add(attempt);
    attempt.abort(reason);
  }

  abandon(lease: string, ending: Ending): void {
    const attempt = this.#running.get(lease);
    if (!attempt) return;
    this.#running.delete(lease);
    this.#abandoned.add(attempt);
    const remedy = 'Pass the signal to each call that can wait.';
    this.#log(attempt, `is abandoned in attempt ${attempt.job.attempt}. ${ending.failure?.message} ${remedy}`);
    attempt.observation.end(ending);
  }

  /** Frees the slot of a job that keeps its lease. */
  freeSlot(lease: string): void {
    if (this.#slots.delete(lease)) this.#withoutSlot.add(lease);
    this.owner.wake();
  }

  free(leases: string[]): void {
    for (const lease of leases) {
      this.#slots.delete(lease);
      this.#withoutSlot.delete(lease);
      this.#reported.delete(lease);
    }
    this.owner.wake();
  }

  /** Gives up all jobs, because their leases are no longer kept. */
  loseAll(): void {
    for (const lease of this.#running.keys()) {
      this.abort(lease, 'lapsed');
      this.abandon(lease, { outcome: 'retry', failure: { message: 'Its lease is no longer kept.' } });
    }
    this.free([...this.#slots.keys(), ...this.#withoutSlot, ...this.#reported.keys()]);
  }

  /** One handler begins in each turn of the event loop, so that signals and news are read between two that block. */
  #schedule(): void {
    if (this.#isScheduled || this.#ready.length === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      const { lease, wait } = this.#ready.shift()!;
      const pulled = this.#slots.get(lease);
      this.#isScheduled = false;
      this.#schedule();
      if (pulled?.tryClaim()) this.#begin(pulled, wait);
      if (this.#ready.length === 0) setImmediate(this.owner.wake);
    });
  }

  #begin({ job, ticket }: Pulled<Meta>, wait: Wait): void {
    const { log, stop, send, turns } = this.owner;
    const objection = this.#objectionTo(job);
    if (stop.aborted) {
      send({ kind: 'report', ticket, ending: { outcome: 'release' } });
    } else if (turns.isOverdue(wait)) {
      log.failed('block', blockedText(ticket.name));
      send({ kind: 'report', ticket, ending: { outcome: 'release' } });
    } else if (objection) {
      log.failed('decline', `The job ${ticket.name} is declined: ${objection}`);
      send({ kind: 'report', ticket, ending: { outcome: 'decline', failure: { message: objection } } });
    } else {
      turns.countBegin();
      const observation = this.owner.telemetry.observe(job);
      const traceId = observation.ownTraceId;
      if (traceId) send({ kind: 'trace', lease: ticket.lease, traceId });
      void this.#run(new Attempt(job, { ...ticket, traceId }, this.owner.route, observation, stop));
    }
  }

  /** Returns why this worker must decline a job; undefined if it may run it. */
  #objectionTo(job: WorkerJob<Meta>): string | undefined {
    const isRunning = [...this.#aborted].some((earlier) => earlier.job.webhook_id === job.webhook_id);
    return isRunning ? 'The handler of an earlier attempt still runs in this worker.' : undefined;
  }

  async #run(attempt: Attempt<Meta>): Promise<void> {
    const { handler, send } = this.owner;
    const { ticket } = attempt;
    const { lease } = ticket;
    this.#running.set(lease, attempt);
    const { error, ...ending } = await attempt.run(handler, (json) => send({ kind: 'progress', lease, json }));
    send({ kind: 'report', ticket, ending });
    this.#running.delete(lease);
    this.#aborted.delete(attempt);
    if (this.#abandoned.delete(attempt)) {
      this.#log(attempt, `was abandoned, and its handler has now ended with the outcome ${ending.outcome}.`);
      this.owner.wake();
    } else {
      this.#logEnding(attempt, ending, error);
      attempt.observation.end(ending);
      if (this.#slots.delete(lease)) this.#reported.set(lease, { ticket, at: performance.now() });
      // The handlers of one pull begin in consecutive turns. Those that end at once then share the next pull.
      if (this.#ready.length === 0) this.owner.wake();
    }
  }

  #logEnding(attempt: Attempt<Meta>, { outcome, failure }: Ending, error: unknown): void {
    if (isDelayCut(error)) this.owner.log.failed('delay', `The job ${attempt.ticket.name} ${cutDelayText}`);
    if (outcome === 'decline') {
      this.owner.log.failed('decline', `The job ${attempt.ticket.name} is declined: ${failure?.message}`);
    } else if (outcome === 'retry' || outcome === 'dead') {
      this.#log(attempt, `has failed: ${failure?.message} (${failure?.type}, attempt ${attempt.job.attempt})`, error);
    } else if (outcome === 'postpone' && (this.owner.stop.aborted || attempt.whyStopped)) {
      this.#log(attempt, `is postponed: ${failure?.message}`, attempt.whyStopped ? undefined : error);
    }
  }

  #log(attempt: Attempt<Meta>, predicate: string, error?: unknown): void {
    const text = `The job ${attempt.ticket.name} ${predicate}`;
    attempt.inContext(() => this.owner.log.write(text, error, { ...attempt.context }));
  }
}
