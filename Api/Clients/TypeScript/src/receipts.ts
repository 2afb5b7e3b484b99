import { setTimeout as sleep } from 'node:timers/promises';
import type { components } from './schema.js';

type LeaseResult = components['schemas']['LeaseResult'];

/** The next step for a job that has arrived. A job whose lease is lost is dropped without a report. */
export type Verdict = 'begin' | 'release' | 'drop';

/** A job from its pull until the worker knows whether it may begin. */
export interface ArrivedJob {
  lease: string;
  timeoutAt: number;
}

/** The worker whose receipts are sent. */
export interface ReceiptSender {
  /** Sends one try. The first goes to the node of the pulls, and each repeat to the next one. */
  send(leases: string[], tryIndex: number, timeoutMs: number): Promise<LeaseResult[]>;
  begin(job: ArrivedJob, sentAt: number, leaseMs: number): void;
  refuse(job: ArrivedJob, verdict: Exclude<Verdict, 'begin'>): void;
  warn(text: string): void;
}

/** A leader waits 1 s for a receipt, so a second node can still be in time. */
const firstTryMsMax = 500;
const tryMsMax = 2_500;
const tryPauseMs = 50;
/** Jobs that have no result after this time are released. */
const repeatForMs = 5_000;
/** After so many pulls in a row of which no job could begin, the worker pauses its offer. */
const failedPullsMax = 2;
const offerPauseMs = 60_000;

/** Extends the leases of a pull before its jobs begin, and decides whether pulls offer that. */
export class Receipts {
  #offeredFrom = -Infinity;
  #failedPullCount = 0;
  #lastError = '';

  constructor(private readonly sender: ReceiptSender, private readonly stop: AbortSignal) {}

  get isOffered(): boolean {
    return performance.now() >= this.#offeredFrom;
  }

  /** Gives each job of one pull its verdict, as soon as that is known. Each part fits into one request. */
  async confirm(parts: ArrivedJob[][]): Promise<void> {
    const pull = { hasBegun: false };
    await Promise.all(parts.map((jobs) => this.#confirmPart(jobs, pull)));
    this.#failedPullCount = pull.hasBegun || !this.isOffered ? 0 : this.#failedPullCount + 1;
    if (this.#failedPullCount < failedPullsMax || this.stop.aborted) return;
    this.#failedPullCount = 0;
    this.#offeredFrom = performance.now() + offerPauseMs;
    this.sender.warn('No job of two pulls in a row could begin. The worker pulls without receipts for a minute.');
  }

  async #confirmPart(jobs: ArrivedJob[], pull: { hasBegun: boolean }): Promise<void> {
    const endAt = performance.now() + repeatForMs;
    let open = jobs;
    for (let tryIndex = 0; performance.now() < endAt && !this.stop.aborted; tryIndex++) {
      open = await this.#try(open, tryIndex, pull);
      if (open.length === 0) return;
      await sleep(tryPauseMs * (tryIndex + 1));
    }
    if (!this.stop.aborted) {
      this.sender.warn(`${open.length} jobs are released, because no node confirmed their leases.${this.#lastError}`);
    }
    for (const job of open) this.sender.refuse(job, 'release');
  }

  /** Returns the jobs that still have no verdict. */
  async #try(jobs: ArrivedJob[], tryIndex: number, pull: { hasBegun: boolean }): Promise<ArrivedJob[]> {
    const sentAt = performance.now();
    const leases = jobs.map((job) => job.lease);
    const timeoutMs = Math.min(firstTryMsMax * (tryIndex + 1), tryMsMax);
    this.#lastError = '';
    const results = await this.sender.send(leases, tryIndex, timeoutMs).catch((error: unknown) => {
      this.#lastError = ` ${String(error)}`;
      return [];
    });
    const again: ArrivedJob[] = [];
    for (const [index, job] of jobs.entries()) {
      const { status, lease_ms: leaseMs } = results[index] ?? { status: 'unavailable' };
      // A response that has used up half of its lease is repeated: the job might have to stop at once.
      if (status === 'held' && leaseMs && performance.now() - sentAt < leaseMs / 2) {
        pull.hasBegun = true;
        this.sender.begin(job, sentAt, leaseMs);
      } else if (status === 'lost' || status === 'cancelled' || status === 'timed_out') {
        this.sender.refuse(job, status === 'lost' ? 'drop' : 'release');
      } else {
        again.push(job);
      }
    }
    return again;
  }
}
