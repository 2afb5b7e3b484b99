import { setMaxListeners } from 'node:events';
import type { WorkerJob } from '../handler.js';
import type { Schemas } from '../values.js';
import { Busy } from './busy.js';
import { Calls, failureOf, takePart } from './calls.js';
import { Leases, type ArrivedJob } from './leases.js';
import { pullWaitMs, type Holder, type News, type Order } from './messages.js';
import { Receipts } from './receipts.js';
import { Settler } from './settler.js';
import { aloneFromLapses, type SoloJob } from './solo.js';
import { isPlaceFree, leavePlace, tryTakePlace } from './suspects.js';
import { sharedCells, tryClaim, Turns } from './turns.js';

/** The leases of a slower pull may have lapsed, so they are extended before their jobs begin. */
const promptPullMsMax = pullWaitMs + 500;
/** A pull has this timeout if the route has no time limit. */
const noTimeoutMs = 2 ** 31 - 1;
const secondSuspectText = 'This process already runs a job whose last workers have died.';

/** Makes all requests of a worker: it pulls jobs, confirms them, keeps their leases, and sends their reports. */
export class Keeper {
  readonly #closed = new AbortController();
  readonly #stopping = new AbortController();
  readonly #calls: Calls;
  readonly #settler: Settler;
  readonly #leases: Leases;
  readonly #receipts: Receipts;
  readonly #busy: Busy;
  /** The job that uses the process's place for suspects, until the cluster has its report. */
  #suspectLease?: string;

  constructor(private readonly holder: Holder, private readonly tell: (news: News) => void) {
    setMaxListeners(0, this.#closed.signal, this.#stopping.signal); // Each open request listens.
    this.#calls = new Calls(holder, this.#closed.signal);
    this.#settler = new Settler(this.#calls, tell, (leases) => this.#free(leases), this.#closed.signal);
    this.#leases = new Leases(this.#calls, this.#settler, new Turns(holder.begun), tell, holder.renewalMs);
    this.#busy = new Busy(this.#calls, tell);
    const { signal } = this.#stopping;
    this.#receipts = new Receipts({
      send: (leases, nodeOffset, timeoutMs) => this.#calls.sendReceipt(leases, { nodeOffset, timeoutMs, signal }),
      begin: (job, sentAt, leaseMs) => this.#leases.hold(job, sentAt, leaseMs),
      release: (job) => this.#settler.add(job, { outcome: 'release' }),
      forget: (job) => this.#free([job.lease]),
      warn: (text) => tell({ kind: 'failed', subject: 'receipt', text }),
    }, signal);
  }

  take(order: Order): void {
    switch (order.kind) {
      case 'pull':
        return void this.#pull(order.max, order.mayBeginSolo);
      case 'progress':
        return this.#leases.noteProgress(order.lease, order.json);
      case 'trace':
        return this.#leases.noteTrace(order.lease, order.traceId);
      case 'report':
        return this.#leases.end(order.ticket, order.ending);
      case 'stop':
        this.#stopping.abort();
        this.#busy.close();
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
    this.#busy.close();
    this.#stopping.abort();
    this.#closed.abort();
  }

  async #pull(max: number, mayBeginSolo: boolean): Promise<void> {
    this.#busy.onPullBegun();
    try {
      const sentAt = performance.now();
      const pulled = await this.#calls.pull(max, this.#receipts.isOffered);
      const lease = this.#soloLeaseOf(pulled);
      const solo = lease === undefined ? undefined : { lease, hasBegun: mayBeginSolo };
      const arrived = this.#announce(pulled, solo);
      const at = performance.now();
      const needsReceipts = pulled.awaits_receipts || at - sentAt > promptPullMsMax;
      const unconfirmed: ArrivedJob[] = [];
      for (const [index, job] of arrived.entries()) {
        if (solo && !(solo.hasBegun && job.lease === solo.lease)) this.#settler.add(job, { outcome: 'release' });
        else if (!this.#admit(job, pulled.jobs[index])) continue;
        else if (needsReceipts) unconfirmed.push(job);
        else this.#leases.hold(job, at, pulled.jobs[index].lease_ms);
      }
      this.#confirm(unconfirmed);
    } catch (error) {
      this.tell({ kind: 'pullFailed', failure: failureOf(error) });
    } finally {
      this.#busy.onPullEnded();
    }
  }

  /** While another suspect runs, such a job is declined, and needs no pause. */
  #soloLeaseOf({ jobs }: Schemas['PulledJobs']): string | undefined {
    if (!isPlaceFree(this.holder.suspectPlace)) return undefined;
    return jobs.find((job) => job.suspect && (job.lapses ?? 0) >= aloneFromLapses)?.lease;
  }

  /** Declines a second suspect before its receipt, so that a crash of the first one is not counted for it. */
  #admit(job: ArrivedJob, { lapses, suspect }: Schemas['PulledJob']): boolean {
    if (suspect && !tryTakePlace(this.holder.suspectPlace)) {
      this.tell({ kind: 'failed', subject: 'decline', text: `The job ${job.name} is declined: ${secondSuspectText}` });
      this.#settler.add(job, { outcome: 'decline', failure: { message: secondSuspectText } });
      return false;
    }
    if (suspect) this.#suspectLease = job.lease;
    if (lapses) {
      const count = lapses > 1 ? `, ${lapses} times in a row` : '';
      this.tell({ kind: 'warning', text: `The job ${job.name} was running when its worker was lost${count}.` });
    }
    return true;
  }

  #free(leases: string[]): void {
    if (this.#suspectLease !== undefined && leases.includes(this.#suspectLease)) {
      this.#suspectLease = undefined;
      leavePlace(this.holder.suspectPlace);
    }
    this.#leases.free(leases);
  }

  #announce(pulled: Schemas['PulledJobs'], solo?: SoloJob): ArrivedJob[] {
    const jobs = pulled.jobs as WorkerJob[];
    const claims = sharedCells(jobs.length);
    const tickets = jobs.map((job) => ({ lease: job.lease, name: `${job.collection}/${job.id}` }));
    const arrived = tickets.map((ticket, index) => ({
      ...ticket,
      timeoutAt: jobs[index].timeout_ms === noTimeoutMs ? Infinity : performance.now() + jobs[index].timeout_ms,
      isSuspect: jobs[index].suspect === true,
      tryClaim: () => tryClaim(claims, index),
    }));
    this.tell({ kind: 'pulled', jobs, tickets, claims, solo });
    return arrived;
  }

  #confirm(jobs: ArrivedJob[]): void {
    const parts: ArrivedJob[][] = [];
    while (jobs.length > 0) parts.push(takePart(jobs));
    if (parts.length > 0) void this.#receipts.confirm(parts);
  }
}
