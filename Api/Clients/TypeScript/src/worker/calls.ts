import { TimeMachineError } from '../errors.js';
import { describe } from '../failures.js';
import { parseExact, stringifyExact } from '../json.js';
import { defaultHeadersOf, fetchOf, urlsOf } from '../network.js';
import { tryOnce } from '../tries.js';
import type { Schemas } from '../values.js';
import { pullWaitMs, type Holder, type RequestFailure } from './messages.js';
import { untraced } from './telemetry.js';

export type LeaseResult = Schemas['LeaseResult'];
export type Settlement = Schemas['Settlement'];
type Progress = NonNullable<Schemas['Extend']['progress']>;

/** A worker, with the version that its pulls and extends report. */
export interface VersionedHolder extends Holder {
  version?: string;
}

interface Sending {
  timeoutMs: number;
  usesReceipts?: boolean;
  /** A probe has no token, so that a failing provider is not taken for a failing network. */
  isProbe?: boolean;
  /** Selects the node that is so many places after the current one. A failure then does not change the current one. */
  nodeOffset?: number;
  signal?: AbortSignal;
}

/** A node responds within 2 s. After this time, the next node still has time before a first lease ends. */
const tryMsMax = 2_500;
const settleMsMax = 5_000;
const watchWaitMs = 1_000;
/** One request has at most so many leases, and so many bytes of reports or progress. Proxies often allow 1 MiB. */
const leasesMax = 400;
const bytesMax = 256 * 1024;

/** The requests of a worker, each as one try. They stay with one node until that node fails. */
export class Calls {
  readonly #urls: string[];
  readonly #fetch?: typeof fetch;
  readonly #database: string;
  readonly #path: string;
  #node: number;

  constructor(private readonly holder: VersionedHolder, private readonly closed: AbortSignal) {
    this.#urls = urlsOf(holder.options);
    this.#fetch = fetchOf(holder.options);
    this.#database = encodeURIComponent(holder.options.database ?? 'default');
    this.#path = `/route/${this.#database}/${encodeURIComponent(holder.route)}`;
    this.#node = Math.floor(Math.random() * this.#urls.length);
  }

  pull(max: number, usesReceipts: boolean): Promise<Schemas['PulledJobs']> {
    const body = { max, wait_ms: pullWaitMs, worker: this.holder.name };
    const isValid = ({ jobs }: Schemas['PulledJobs']) => Array.isArray(jobs) && jobs.every((job) => job?.lease);
    return this.#post('pull', body, isValid, { timeoutMs: pullWaitMs + tryMsMax, usesReceipts });
  }

  sendReceipt(leases: string[], sending: Sending): Promise<LeaseResult[]> {
    const body = { leases, worker: this.holder.name };
    return this.#postForResults('extend', body, leases.length, { ...sending, usesReceipts: true });
  }

  extend(leases: string[], leaseMs: number, progress: Progress): Promise<LeaseResult[]> {
    const body = { leases, lease_ms: leaseMs, worker: this.holder.name, ...(progress.length > 0 && { progress }) };
    return this.#postForResults('extend', body, leases.length, { timeoutMs: tryMsMax });
  }

  settle(jobs: Settlement[]): Promise<LeaseResult[]> {
    return this.#postForResults('settle', { jobs, worker: this.holder.name }, jobs.length, { timeoutMs: settleMsMax });
  }

  /** Says that the worker has no free slot. Returns whether due jobs wait. */
  async reportBusy(): Promise<boolean> {
    const body = { routes: [this.holder.route], wait_ms: watchWaitMs, worker: this.holder.name };
    const isValid = ({ ready }: Schemas['WatchedRoutes']) => Array.isArray(ready);
    const { ready } = await this.#post('watch', body, isValid, { timeoutMs: watchWaitMs + tryMsMax, nodeOffset: 0 });
    return ready.length > 0;
  }

  /** Returns whether any node responds to a request that changes nothing. Its refusal counts too. */
  async reachesNode(): Promise<boolean> {
    const tries = this.#urls.map((_, nodeOffset) =>
      this.#postForResults('extend', { leases: [] }, 0, { timeoutMs: tryMsMax, nodeOffset, isProbe: true }));
    const results = await Promise.allSettled(tries);
    return results.some((result) => result.status === 'fulfilled' || failureOf(result.reason).code !== undefined);
  }

  async #postForResults(action: string, body: object, count: number, sending: Sending): Promise<LeaseResult[]> {
    const isValid = ({ results }: Schemas['LeaseResults']) =>
      Array.isArray(results) && results.length === count && results.every((result) => result?.status);
    return (await this.#post(action, body, isValid, sending)).results;
  }

  async #post<T>(action: string, body: object, isValid: (reply: T) => boolean, sending: Sending): Promise<T> {
    const current = this.#node;
    const url = this.#urls[(current + (sending.nodeOffset ?? 0)) % this.#urls.length] + this.#pathOf(action);
    try {
      const reply = parseExact(await this.#send(url, this.#initOf(action, body, sending), sending)) as T;
      if (isValid(reply)) return reply;
      throw new TimeMachineError(`${url} returned no response of a node. Check the address and any proxy.`);
    } catch (error) {
      if (sending.nodeOffset === undefined && this.#node === current) this.#node = (current + 1) % this.#urls.length;
      throw error;
    }
  }

  async #send(url: string, init: RequestInit, sending: Sending): Promise<string> {
    const { timeoutMs, signal = this.closed } = sending;
    const tokens = sending.isProbe ? undefined : this.holder.tokens;
    // AbortSignal.any, as in tryOnce, leaves a reference in each source. So it gets one that ends with the request.
    const own = new AbortController();
    const abort = () => own.abort(signal.reason);
    signal.throwIfAborted();
    signal.addEventListener('abort', abort);
    try {
      const request = { url, init, timeoutMs, signal: own.signal, fetch: this.#fetch, tokens };
      const outcome = await untraced(() => tryOnce(request));
      if (outcome instanceof TimeMachineError) throw outcome;
      return await outcome.text();
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  #pathOf(action: string): string {
    return action === 'watch' ? `/watch/${this.#database}` : `${this.#path}/${action}`;
  }

  #initOf(action: string, body: object, { usesReceipts }: Sending): RequestInit {
    const headers = new Headers(defaultHeadersOf(this.holder.options, this.#pathOf(action)));
    headers.set('content-type', 'application/json');
    if (usesReceipts) headers.set('time-machine-receipts', 'true');
    if (action === 'watch') headers.set('time-machine-worker-busy', 'true');
    if (this.holder.version && action !== 'settle') headers.set('time-machine-worker-version', this.holder.version);
    return { method: 'POST', headers, body: stringifyExact(body), redirect: 'manual' };
  }
}

/** Removes as many items from the start of a list as fit into one request, and returns them. */
export function takePart<T>(items: T[], bytesOf: (item: T) => number = () => 0): T[] {
  let count = 0;
  for (let bytes = 0; count < Math.min(items.length, leasesMax) && bytes < bytesMax; count++) {
    bytes += bytesOf(items[count]);
  }
  return items.splice(0, count);
}

export function failureOf(error: unknown): RequestFailure {
  if (!(error instanceof TimeMachineError)) return { message: describe(error).message, details: {} };
  return { message: error.message, status: error.status, code: error.code, details: error.details };
}
