import { setTimeout as sleep } from 'node:timers/promises';
import type { LeaseResult } from './calls.js';
import type { ArrivedJob } from './leases.js';

/** The worker whose receipts are sent. */
export interface ReceiptSender {
  /** Sends one try. The first goes to the node of the pulls, and each repeat to the next one. */
  send(leases: string[], tryIndex: number, timeoutMs: number): Promise<LeaseResult[]>;
  begin(job: ArrivedJob, sentAt: number, leaseMs: number): void;
  release(job: ArrivedJob): void;
  /** A job whose lease is lost gets no report. */
  forget(job: ArrivedJob): void;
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

  /** Begins or returns each job of one pull, as soon as its result is known. Each part fits into one request. */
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
    for (const job of open) this.sender.release(job);
  }

  /** Returns the jobs that still have no result. */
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
      } else if (status === 'lost') {
        this.sender.forget(job);
      } else if (status === 'cancelled' || status === 'timed_out') {
        this.sender.release(job);
      } else {
        again.push(job);
      }
    }
    return again;
  }
}
