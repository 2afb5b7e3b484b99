import { parseExact } from '../json.js';
import { failureOf, takePart, type Calls, type LeaseResult } from './calls.js';
import { graceMs, isCutOff, stopReasons, type Ending, type News, type StopReason, type Ticket } from './messages.js';
import type { Settler } from './settler.js';
import { blockedText, type Turns, type Wait } from './turns.js';

/** A job from its pull until the worker knows whether it may begin. */
export interface ArrivedJob extends Ticket {
  timeoutAt: number;
  isSuspect: boolean;
  /** Returns true if the job has not begun. It then never will. */
  tryClaim(): boolean;
}

interface Held extends ArrivedJob {
  validUntil: number;
  /** How much longer stalls may keep the lease valid. Infinite if none has followed the last confirmed extend. */
  stallGraceMs: number;
  wait: Wait;
  extendAt: number;
  /** False while a request is open, or if none would help. */
  mayExtend: boolean;
  /** A node has said that the lease is lost, or that the timeout is over. */
  isOver?: boolean;
  stop?: { reason: StopReason; abandonAt: number };
  isAbandoned?: boolean;
  isReported?: boolean;
  progress?: { json: string; sequence: number };
  storedSequence: number;
  progressAt: number;
  /** The last extend had no result. A node that cannot write may still accept a plain one. */
  isProgressPaused?: boolean;
}

const tickMs = 100;
/** A cancel reaches the handler within this time. */
const renewEveryMsMax = 5_000;
/** After a longer gap between two ticks, the process has stood still. */
const stallMsMin = 600;
/** After a stall, a job runs at most this long until a node says that its lease is still held. */
const askAfterStallMsMax = 10_000;
const progressEveryMs = 1_000;

const now = () => performance.now();

/** Keeps each job's lease until the cluster has its report. It releases, stops and abandons jobs on time. */
export class Leases {
  readonly #held = new Map<string, Held>();
  readonly #timer = setInterval(() => this.#tick(), tickMs);
  #tickAt = now();
  #shutdownAt?: number;

  constructor(
    private readonly calls: Calls,
    private readonly settler: Settler,
    private readonly turns: Turns,
    private readonly tell: (news: News) => void,
    private readonly renewalMs: number,
  ) {}

  /** Lets a job begin, whose lease has been held since a time. */
  hold(job: ArrivedJob, since: number, leaseMs: number): void {
    const wait = this.turns.startWait(Math.max(Math.min(job.timeoutAt, since + leaseMs) - now(), tickMs));
    // A lease cannot be extended after the timeout, but must last until the report of an abandoned job.
    const extendAt = since + Math.min(leaseMs / 4, (job.timeoutAt - since) / 2, 1_000);
    const times = { validUntil: since + leaseMs, wait, extendAt, progressAt: since };
    const held = { ...job, ...times, stallGraceMs: Infinity, mayExtend: true, storedSequence: 0 };
    this.#held.set(job.lease, held);
    if (this.#shutdownAt === undefined) {
      this.tell({ kind: 'begin', lease: job.lease, wait });
    } else {
      this.#tryRelease(held);
    }
  }

  noteProgress(lease: string, json: string): void {
    const held = this.#held.get(lease);
    if (!held || held.isReported || held.progress?.json === json) return;
    held.progress = { json, sequence: (held.progress?.sequence ?? 0) + 1 };
  }

  noteTrace(lease: string, traceId: string): void {
    const held = this.#held.get(lease);
    if (held) held.traceId = traceId;
  }

  /** Reports a job. If it was reported as abandoned, only `done` still counts. */
  end(ticket: Ticket, ending: Ending): void {
    const held = this.#held.get(ticket.lease);
    if (ending.outcome !== 'done' && (!held || held.isReported)) return;
    if (held) held.isReported = true;
    this.settler.add(ticket, ending, ending.outcome === 'done' ? undefined : held?.progress?.json);
  }

  free(leases: string[]): void {
    for (const lease of leases) this.#held.delete(lease);
    this.tell({ kind: 'freed', leases });
  }

  /** Releases the jobs that have not begun, and stops the others after a time. */
  stopAll(withinMs: number): void {
    this.#shutdownAt = now() + withinMs;
    for (const held of this.#held.values()) {
      // A kill may follow before that time, and would count as another crash of a suspect job.
      if (!this.#tryRelease(held) && held.isSuspect) this.#stop(held, 'shutdown');
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #tick(): void {
    const time = now();
    const gapMs = time - this.#tickAt;
    this.#tickAt = time;
    const due: Held[] = [];
    for (const held of this.#held.values()) {
      // A further stall uses only a part of the grace, so that an extend gets its chance.
      held.stallGraceMs -= Math.min(gapMs, stallMsMin);
      if (gapMs > stallMsMin) giveBack(held, gapMs, time);
      if (!held.isReported) this.#watch(held, time);
      if (held.mayExtend && (time >= held.extendAt || hasProgressToSend(held, time))) due.push(held);
    }
    while (due.length > 0) void this.#extend(takePart(due, (held) => Buffer.byteLength(held.progress?.json ?? '')));
  }

  #watch(held: Held, time: number): void {
    if (held.stop) {
      if (time >= held.stop.abandonAt) this.#abandon(held, held.stop.reason, time);
    } else if (this.turns.isOverdue(held.wait) && this.#tryRelease(held)) {
      this.tell({ kind: 'failed', subject: 'block', text: blockedText(held.name) });
    } else if (time >= held.timeoutAt) {
      this.#stop(held, 'timed_out');
    } else if (time + tickMs >= held.validUntil) {
      this.#stop(held, time + tickMs >= held.timeoutAt ? 'timed_out' : 'lapsed');
    } else if (time >= (this.#shutdownAt ?? Infinity)) {
      this.#stop(held, 'shutdown');
    }
  }

  #tryRelease(held: Held): boolean {
    const isReleased = held.tryClaim();
    if (isReleased) this.end(held, { outcome: 'release' });
    return isReleased;
  }

  #stop(held: Held, reason: StopReason): void {
    if (held.stop || held.isReported || this.#tryRelease(held)) return;
    held.stop = { reason, abandonAt: now() + graceMs };
    this.tell({ kind: 'abort', lease: held.lease, reason });
  }

  #abandon(held: Held, reason: StopReason, time: number): void {
    const { lease, name, traceId } = held;
    const ticket = { lease, name, traceId };
    const message = `The job had to stop, because ${stopReasons[reason]}. Its handler did not end within 5 s.`;
    const ending: Ending = { outcome: isCutOff(reason) ? 'postpone' : 'retry', failure: { message } };
    // The report of a cancelled job would let the next job of its lane begin beside the handler.
    const hasTimeLeft = !held.isOver && time < Math.min(held.timeoutAt, this.#shutdownAt ?? Infinity);
    const isDelayed = reason === 'cancelled' && hasTimeLeft;
    if (!held.isAbandoned) this.tell({ kind: 'abandoned', ticket, ending, isDelayed });
    held.isAbandoned = true;
    if (!isDelayed) this.end(ticket, ending);
  }

  async #extend(jobs: Held[]): Promise<void> {
    const sentAt = now();
    const progress = jobs.map((held) => (hasProgressToSend(held, sentAt) ? held.progress : undefined));
    for (const held of jobs) held.mayExtend = false;
    const results = await this.#tryExtend(jobs, progress);
    jobs.forEach((held, index) => {
      const result = results[index] ?? { status: 'unavailable' };
      const sent = progress[index];
      held.isProgressPaused = !result.lease_ms;
      if (sent) held.progressAt = now() + progressEveryMs;
      if (sent && result.lease_ms) held.storedSequence = sent.sequence;
      this.#apply(held, result, sentAt);
    });
  }

  #apply(held: Held, { status, lease_ms: leaseMs }: LeaseResult, sentAt: number): void {
    held.isOver = status === 'lost' || status === 'timed_out';
    held.mayExtend = !held.isOver;
    held.extendAt = leaseMs ? sentAt + Math.min(leaseMs / 3, renewEveryMsMax) : now() + 2 * tickMs;
    if (leaseMs) {
      keepUntil(held, sentAt + leaseMs);
      held.stallGraceMs = Infinity;
    }
    if (status === 'cancelled' || status === 'timed_out' || status === 'lost') this.#stop(held, status);
  }

  /** Returns no results if the request has failed. */
  async #tryExtend(jobs: Held[], progress: Held['progress'][]): Promise<LeaseResult[]> {
    const leases = jobs.map((held) => held.lease);
    const values = progress.flatMap((sent, index) =>
      sent ? [{ lease: leases[index], sequence: sent.sequence, value: parseExact(sent.json) }] : []);
    try {
      const results = await this.calls.extend(leases, this.renewalMs, values);
      this.tell({ kind: 'recovered', subject: 'extend' });
      return results;
    } catch (error) {
      const failure = failureOf(error);
      const text = `${leases.length} leases could not be extended. The worker tries again. ${failure.message}`;
      this.tell({ kind: 'failed', subject: 'extend', text, failure });
      return [];
    }
  }
}

/** The node may have stood still too, and then still holds the lease. */
function giveBack(held: Held, stallMs: number, time: number): void {
  held.stallGraceMs = Math.min(held.stallGraceMs, askAfterStallMsMax);
  keepUntil(held, Math.min(held.validUntil + stallMs, time + held.stallGraceMs));
}

function keepUntil(held: Held, time: number): void {
  held.validUntil = Math.max(held.validUntil, time);
}

function hasProgressToSend(held: Held, time: number): boolean {
  const isNew = (held.progress?.sequence ?? 0) > held.storedSequence;
  return isNew && !held.isReported && !held.isProgressPaused && time >= held.progressAt;
}
