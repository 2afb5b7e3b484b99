import { setTimeout as sleep } from 'node:timers/promises';
import { TimeMachineError } from '../errors.js';
import { parseExact } from '../json.js';
import { failureOf, takePart, type Calls, type Settlement } from './calls.js';
import { isRefusal, type Ending, type News, type Ticket } from './messages.js';

interface Report {
  ticket: Ticket;
  ending: Ending;
  progressJson?: string;
  /** How often a proxy has rejected it. */
  rejectionCount: number;
}

/** A vnode without a leader delays its request for seconds. The others continue. */
const requestsMax = 4;
const pauseMs = 250;
const postponementMs = 1_000;
/** After so many rejections by a proxy, a report is sent alone. After one more, it loses its texts. */
const sharedRejectionsMax = 2;

/** Repeats each report until the cluster has it, or a node refuses it. */
export class Settler {
  /** The newest report of each lease. An abandoned job gets a second one if its handler still finishes. */
  readonly #newest = new Map<string, Report>();
  readonly #waiting: Report[] = [];
  /** The leases of the reports that a proxy has rejected. The success of other reports is no recovery for them. */
  readonly #rejected = new Set<string>();
  #requestCount = 0;
  #isScheduled = false;
  #isDraining = false;

  constructor(
    private readonly calls: Calls,
    private readonly tell: (news: News) => void,
    private readonly free: (leases: string[]) => void,
    private readonly closed: AbortSignal,
  ) {}

  add(ticket: Ticket, ending: Ending, progressJson?: string): void {
    const report = { ticket, ending, progressJson, rejectionCount: 0 };
    this.#newest.set(ticket.lease, report);
    this.#waiting.push(report);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      if (this.#requestCount < requestsMax) void this.#settleAll();
    });
  }

  drain(): void {
    this.#isDraining = true;
    if (this.#newest.size === 0) this.tell({ kind: 'drained' });
  }

  async #settleAll(): Promise<void> {
    this.#requestCount++;
    while (this.#waiting.length > 0 && !this.closed.aborted) {
      const again = await this.#settle(this.#take());
      if (again.length > 0) await sleep(pauseMs);
      this.#waiting.push(...again.filter((report) => this.#isNewest(report)));
    }
    this.#requestCount--;
  }

  #take(): Report[] {
    const aloneIndex = this.#waiting.findIndex(isAlone);
    if (aloneIndex < 0) return takePart(this.#waiting, bytesOf);
    const before = this.#waiting.splice(0, Math.max(aloneIndex, 1));
    const part = takePart(before, bytesOf);
    this.#waiting.unshift(...before);
    return part;
  }

  /** Returns the reports that must be repeated. */
  async #settle(part: Report[]): Promise<Report[]> {
    const reports = part.filter((report) => this.#isNewest(report));
    if (reports.length === 0) return [];
    const statuses = await this.#trySend(reports);
    const isOver = (index: number) => ['settled', 'lost', 'refused'].includes(statuses[index]);
    reports.forEach(({ ticket, ending }, index) => {
      if (statuses[index] !== 'lost' || ending.outcome !== 'done') return;
      this.tell({ kind: 'warning', text: `The job ${ticket.name} is done, but its lease was lost. It may run again.` });
    });
    const over = reports.filter((report, index) => isOver(index) && this.#isNewest(report));
    for (const { ticket } of over) this.#newest.delete(ticket.lease);
    if (over.length > 0) this.free(over.map(({ ticket }) => ticket.lease));
    if (this.#isDraining) this.drain();
    return reports.filter((_, index) => !isOver(index));
  }

  async #trySend(reports: Report[]): Promise<string[]> {
    try {
      const results = await this.calls.settle(reports.map(settlementOf));
      for (const { ticket } of reports) this.#rejected.delete(ticket.lease);
      if (this.#rejected.size === 0) this.tell({ kind: 'recovered', subject: 'settle' });
      return results.map((result) => result.status);
    } catch (error) {
      const failure = failureOf(error);
      const isRefused = isRefusal(failure);
      if (isRefused) for (const { ticket } of reports) this.#rejected.delete(ticket.lease);
      if (isRejection(error)) for (const report of reports) this.#reject(report);
      const next = isRefused ? 'Their leases will lapse.' : 'The worker tries again.';
      const text = `${reports.length} jobs could not be settled. ${next} ${failure.message}`;
      this.tell({ kind: 'failed', subject: 'settle', text, failure });
      return reports.map(() => (isRefused ? 'refused' : 'unavailable'));
    }
  }

  #reject(report: Report): void {
    if (!this.#isNewest(report)) return;
    if (isAlone(report)) {
      const failure = report.ending.failure && { message: 'A proxy has refused the error text.' };
      report.ending = { ...report.ending, failure };
      report.progressJson = undefined;
    }
    report.rejectionCount++;
    this.#rejected.add(report.ticket.lease);
  }

  #isNewest(report: Report): boolean {
    return this.#newest.get(report.ticket.lease) === report;
  }
}

/** Whether a proxy has responded instead of a node, and has not reported an outage. */
function isRejection(error: unknown): boolean {
  return error instanceof TimeMachineError && !error.isTransient && !/^E\d{3}$/.test(error.code ?? '');
}

function isAlone(report: Report): boolean {
  return report.rejectionCount >= sharedRejectionsMax;
}

function settlementOf({ ticket, ending, progressJson }: Report): Settlement {
  const { outcome, failure } = ending;
  return {
    lease: ticket.lease,
    outcome,
    error: failure?.message,
    delay_ms: ending.delayMs ?? (outcome === 'postpone' ? postponementMs : undefined),
    error_type: failure?.type,
    error_stack: failure?.stack,
    trace_id: ticket.traceId,
    progress: progressJson === undefined ? undefined : parseExact(progressJson),
  };
}

function bytesOf({ ticket, ending, progressJson }: Report): number {
  return Buffer.byteLength(JSON.stringify([ticket.lease, ending, progressJson]));
}
