import { setMaxListeners } from 'node:events';
import type { WorkerJob } from '../handler.js';
import type { Schemas } from '../values.js';
import { Calls, failureOf, takePart } from './calls.js';
import { Leases, type ArrivedJob } from './leases.js';
import { pullWaitMs, type Holder, type News, type Order } from './messages.js';
import { Receipts } from './receipts.js';
import { Settler } from './settler.js';
import { sharedCells, tryClaim, Turns } from './turns.js';

/** The leases of a slower pull may have lapsed, so they are extended before their jobs begin. */
const promptPullMsMax = pullWaitMs + 500;
/** A pull has this timeout if the route has no time limit. */
const noTimeoutMs = 2 ** 31 - 1;

/** Makes all requests of a worker: it pulls jobs, confirms them, keeps their leases, and sends their reports. */
export class Keeper {
  readonly #closed = new AbortController();
  readonly #stopping = new AbortController();
  readonly #calls: Calls;
  readonly #settler: Settler;
  readonly #leases: Leases;
  readonly #receipts: Receipts;

  constructor(holder: Holder, private readonly tell: (news: News) => void) {
    setMaxListeners(0, this.#closed.signal, this.#stopping.signal); // Each open request listens.
    this.#calls = new Calls(holder, this.#closed.signal, (text) => tell({ kind: 'failed', subject: 'fallback', text }));
    this.#settler = new Settler(this.#calls, tell, (leases) => this.#leases.free(leases), this.#closed.signal);
    this.#leases = new Leases(this.#calls, this.#settler, new Turns(holder.begun), tell, holder.renewalMs);
    const { signal } = this.#stopping;
    this.#receipts = new Receipts({
      send: (leases, nodeOffset, timeoutMs) => this.#calls.sendReceipt(leases, { nodeOffset, timeoutMs, signal }),
      begin: (job, sentAt, leaseMs) => this.#leases.hold(job, sentAt, leaseMs),
      release: (job) => this.#settler.add(job, { outcome: 'release' }),
      forget: (job) => this.#leases.free([job.lease]),
      warn: (text) => tell({ kind: 'failed', subject: 'receipt', text }),
    }, signal);
  }

  take(order: Order): void {
    switch (order.kind) {
      case 'pull':
        return void this.#pull(order.max);
      case 'progress':
        return this.#leases.noteProgress(order.lease, order.json);
      case 'trace':
        return this.#leases.noteTrace(order.lease, order.traceId);
      case 'report':
        return this.#leases.end(order.ticket, order.ending);
      case 'stop':
        this.#stopping.abort();
        return this.#leases.stopAll(order.withinMs);
      case 'drain':
        return this.#settler.drain();
      case 'probe':
        return void this.#calls.reachesNode().then((isReached) => this.tell({ kind: 'probed', isReached }));
      case 'ping':
        return;
    }
  }

  close(): void {
    this.#leases.close();
    this.#stopping.abort();
    this.#closed.abort();
  }

  async #pull(max: number): Promise<void> {
    try {
      const sentAt = performance.now();
      const pulled = await this.#calls.pull(max, this.#receipts.isOffered);
      const arrived = this.#announce(pulled);
      const at = performance.now();
      if (pulled.awaits_receipts || at - sentAt > promptPullMsMax) {
        this.#confirm(arrived);
      } else {
        arrived.forEach((job, index) => this.#leases.hold(job, at, pulled.jobs[index].lease_ms));
      }
    } catch (error) {
      this.tell({ kind: 'pullFailed', failure: failureOf(error) });
    }
  }

  #announce(pulled: Schemas['PulledJobs']): ArrivedJob[] {
    const jobs = pulled.jobs as WorkerJob[];
    const allowed = { hasProtocol2: (pulled.protocol ?? 1) >= 2, acceptsTraceId: pulled.accepts_trace_ids === true };
    const claims = sharedCells(jobs.length);
    const tickets = jobs.map((job) => ({ lease: job.lease, name: `${job.collection}/${job.id}`, ...allowed }));
    const arrived = tickets.map((ticket, index) => ({
      ...ticket,
      timeoutAt: jobs[index].timeout_ms === noTimeoutMs ? Infinity : performance.now() + jobs[index].timeout_ms,
      tryClaim: () => tryClaim(claims, index),
    }));
    this.tell({ kind: 'pulled', jobs, tickets, claims });
    return arrived;
  }

  #confirm(jobs: ArrivedJob[]): void {
    const parts: ArrivedJob[][] = [];
    while (jobs.length > 0) parts.push(takePart(jobs));
    if (parts.length > 0) void this.#receipts.confirm(parts);
  }
}
