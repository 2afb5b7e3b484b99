import { TimeMachineError } from './errors.js';
import { parseExact } from './json.js';
import { Receipts, type ArrivedJob, type Verdict } from './receipts.js';
import { Retries, type Options } from './retries.js';
import type { components } from './schema.js';

type Schemas = components['schemas'];

/** The worker whose leases are kept. */
export interface Holder {
  options: Options;
  route: string;
  name: string;
}

/** Asks for up to so many jobs, says that a job is settled, or says that no further job may begin. */
export type LeaseOrder = { pull: number } | { drop: string } | { isStopping: true };

/** The parts of an error that can be passed to another thread. */
export type Refusal = Pick<TimeMachineError, 'message' | 'status' | 'code' | 'details'>;

/** The result of a pull, whether one of its jobs may begin, a job that must stop, or an extend that has failed. */
export type LeaseNews =
  | { pulled: Schemas['PulledJob'][] | Refusal }
  | { lease: string; verdict: Verdict }
  | { lease: string; stop: string }
  | { error: string };

/** A stopping worker awaits its pull, because the response may have jobs. So a pull is short. */
export const pullWaitMs = 2_000;

/** The most leases of one request. With the longest ids and errors, they stay within the limit of a body. */
export const leasesMax = 400;

/** The leases of a slower pull may have lapsed, so they are extended before their jobs begin. */
const promptPullMsMax = pullWaitMs + 500;
const tickMs = 100;
const lengthMs = 30_000;
/** A cancel reaches the handler within this time. */
const renewEveryMs = 5_000;
/** A node responds within 2 s. After this time, the next node still has time before a first lease ends. */
const tryTimeoutMs = 2_500;
const timedOut = "the route's timeout is over";
const reasons: Partial<Record<Schemas['LeaseResult']['status'], string>> = {
  cancelled: 'a client has cancelled it',
  timed_out: timedOut,
  lost: 'its lease is lost',
};

interface Sending {
  usesReceipts?: boolean;
  retries?: Retries;
  signal?: AbortSignal;
}

interface Held extends ArrivedJob {
  validUntil: number;
  /** Infinity while a request is open, or if none would help. */
  extendAt: number;
  isStopped?: boolean;
}

const now = () => performance.now();

/** Pulls a worker's jobs, extends their leases, and tells which jobs must stop. */
export class LeaseKeeper {
  readonly #held = new Map<string, Held>();
  readonly #retries: Retries;
  readonly #closed = new AbortController();
  readonly #stopping = new AbortController();
  readonly #receipts = new Receipts({
    send: (leases, tryIndex, timeoutMs) => this.#sendReceipt(leases, this.#retries.once(tryIndex, timeoutMs)),
    begin: (job, sentAt, leaseMs) => this.#begin(job, sentAt, leaseMs),
    refuse: ({ lease }, verdict) => this.tell({ lease, verdict }),
    warn: (error) => this.tell({ error }),
  }, this.#stopping.signal);
  readonly #timer = setInterval(() => this.#tick(), tickMs);

  constructor(private readonly holder: Holder, private readonly tell: (news: LeaseNews) => void) {
    // So short a time lets each node be tried once.
    this.#retries = new Retries({ ...holder.options, tryTimeoutMs, retryForMs: 1 });
  }

  take(order: LeaseOrder): void {
    if ('drop' in order) {
      this.#held.delete(order.drop);
    } else if ('pull' in order) {
      void this.#pull(order.pull);
    } else {
      this.#stopping.abort();
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#closed.abort();
  }

  async #pull(max: number): Promise<void> {
    try {
      const sentAt = now();
      const sending = { usesReceipts: this.#receipts.isOffered };
      const pulled = (await this.#post('pull', { max, wait_ms: pullWaitMs }, sending)) as Schemas['PulledJobs'];
      this.#accept(pulled, sentAt);
    } catch (error) {
      const { message, status, code, details } =
        error instanceof TimeMachineError ? error : new TimeMachineError(String(error));
      this.tell({ pulled: { message, status, code, details } });
    }
  }

  #accept({ jobs, awaits_receipts: awaitsReceipts }: Schemas['PulledJobs'], sentAt: number): void {
    const at = now();
    const arrived = jobs.map((job) => ({ lease: job.lease, timeoutAt: at + job.timeout_ms }));
    this.tell({ pulled: jobs });
    if (!awaitsReceipts && at - sentAt <= promptPullMsMax) {
      arrived.forEach((job, index) => this.#begin(job, at, jobs[index].lease_ms));
      return;
    }
    const parts: ArrivedJob[][] = [];
    while (arrived.length > 0) parts.push(arrived.splice(0, leasesMax));
    if (parts.length > 0) void this.#receipts.confirm(parts);
  }

  #begin(job: ArrivedJob, since: number, leaseMs: number): void {
    this.#held.set(job.lease, { ...job, validUntil: since + leaseMs, extendAt: since + Math.min(leaseMs / 4, 1_000) });
    this.tell({ lease: job.lease, verdict: 'begin' });
  }

  async #sendReceipt(leases: string[], retries: Retries): Promise<Schemas['LeaseResult'][]> {
    const sending = { usesReceipts: true, retries, signal: this.#stopping.signal };
    return ((await this.#post('extend', { leases }, sending)) as Schemas['LeaseResults']).results;
  }

  async #post(action: string, body: Schemas['Pull'] | Schemas['Extend'], sending: Sending = {}): Promise<unknown> {
    const { usesReceipts, retries = this.#retries, signal = this.#closed.signal } = sending;
    const { options, route, name } = this.holder;
    const path = [options.database ?? 'default', route].map(encodeURIComponent).join('/');
    const request = new Request(`http://cluster/route/${path}/${action}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ ...body, worker: name }),
      signal,
    });
    if (usesReceipts) request.headers.set('time-machine-receipts', 'true');
    return parseExact(await (await retries.send(request, `/route/{db}/{id}/${action}`)).text());
  }

  #tick(): void {
    const time = now();
    const due: Held[] = [];
    for (const held of this.#held.values()) {
      if (time >= held.timeoutAt || time + tickMs >= held.validUntil) {
        this.#stop(held, time + tickMs >= held.timeoutAt ? timedOut : 'its lease may have lapsed');
      }
      if (time >= held.extendAt) {
        held.extendAt = Infinity;
        due.push(held);
      }
    }
    while (due.length > 0) void this.#extend(due.splice(0, leasesMax));
  }

  async #extend(jobs: Held[]): Promise<void> {
    const sentAt = now();
    const results = await this.#tryExtend(jobs.map((held) => held.lease));
    jobs.forEach((held, index) => {
      const { status, lease_ms: leaseMs } = results[index] ?? { status: 'unavailable' };
      if (leaseMs) {
        held.validUntil = sentAt + leaseMs;
        held.extendAt = sentAt + renewEveryMs;
      } else if (status === 'unavailable') {
        held.extendAt = now() + 2 * tickMs;
      }
      const reason = reasons[status];
      if (reason) this.#stop(held, reason);
    });
  }

  /** Returns no results if the request has failed. */
  async #tryExtend(leases: string[]): Promise<Schemas['LeaseResult'][]> {
    try {
      return ((await this.#post('extend', { leases, lease_ms: lengthMs })) as Schemas['LeaseResults']).results;
    } catch (error) {
      if (!this.#closed.signal.aborted) {
        this.tell({ error: `${leases.length} leases could not be extended. The worker tries again. ${String(error)}` });
      }
      return [];
    }
  }

  #stop(held: Held, reason: string): void {
    if (!held.isStopped) this.tell({ lease: held.lease, stop: reason });
    held.isStopped = true;
  }
}
