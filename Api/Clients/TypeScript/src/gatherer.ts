import { TimeMachineError } from './errors.js';
import type { GatheredCall } from './gathered-call.js';
import { parseExact, stringifyExact } from './json.js';
import { errorOf, tryOnce, type Outcome, type Try } from './tries.js';

const callsMax = 256;
/** A node reserves memory for bodies up to this size, so batches cannot block them. */
const bytesMax = 64 * 1024;
/** Larger calls are sent alone, because they would gain little and delay the others. */
const callBytesMax = 8 * 1024;
/** Calls wait at most this long for the request before them. */
const patienceMs = 10;
/** An address that has refused a gathering gets single calls for this time. */
const pauseMs = 60_000;
const encoder = new TextEncoder();

/** The status of a call that has succeeded, but whose response does not fit a gathering. */
const leftOut = 303;

/**
 * Without an outcome, a call has had no effect, and must be sent alone. After `leftOut`, a repeat with the same
 * idempotency key returns the response.
 */
type End = (outcome: Outcome | typeof leftOut | undefined) => void;

/** The calls that wait for a request that is under way. */
interface Lane {
  calls: (GatheredCall & { end: End; alone: Try })[];
  bytes: number;
  timer?: ReturnType<typeof setTimeout>;
}

/**
 * Combines the first tries of concurrent changes of jobs or schedules. A call is sent at once, unless a request for its
 * collection is under way to its node. It then joins the next request.
 */
export class Gatherer {
  readonly #lanes = new Map<string, Lane>();
  /** A node of version 0.5.0 refuses the gatherings of schedules, but accepts those of jobs. */
  readonly #pausedUntil: { jobs: number; schedules: number }[];

  constructor(private readonly urls: string[]) {
    this.#pausedUntil = urls.map(() => ({ jobs: 0, schedules: 0 }));
  }

  async send(node: number, alone: Try, call: GatheredCall): Promise<Outcome> {
    const bytes = encoder.encode(call.json).length + 1;
    if (bytes > callBytesMax || performance.now() < this.#pausedUntil[node][kindOf(call)]) return tryOnce(alone);

    const url = this.urls[node] + call.path;
    const lane = this.#lanes.get(url);
    if (!lane) return this.#hold(node, url, tryOnce(alone));
    if (lane.calls.length === callsMax || lane.bytes + bytes >= bytesMax) {
      this.#release(node, url, lane);
      return this.send(node, alone, call);
    }

    lane.bytes += bytes;
    lane.timer ??= setTimeout(() => {
      this.#release(node, url, lane);
    }, patienceMs);
    const outcome = await new Promise<Parameters<End>[0]>((end) => lane.calls.push({ ...call, end, alone }));
    if (outcome !== leftOut) return outcome ?? tryOnce(alone);

    const repeat = await tryOnce(alone);
    if (repeat instanceof TimeMachineError) repeat.mayHaveTakenEffect = true;
    return repeat;
  }

  /** Makes further calls wait for a request. */
  #hold<T>(node: number, url: string, request: Promise<T>): Promise<T> {
    const lane: Lane = { calls: [], bytes: 0 };
    this.#lanes.set(url, lane);
    return request.finally(() => {
      this.#release(node, url, lane);
    });
  }

  #release(node: number, url: string, lane: Lane): void {
    if (this.#lanes.get(url) !== lane) return;
    this.#lanes.delete(url);
    clearTimeout(lane.timer);
    if (lane.calls.length > 0) void this.#hold(node, url, this.#sendAll(node, url, lane));
  }

  async #sendAll(node: number, url: string, { calls }: Lane): Promise<void> {
    const { alone, path } = calls[0];
    const open = new Map(calls.map((call, index) => [index, call.end]));
    const body = `[${calls.map((call) => call.json).join()}]`;
    const init = { ...alone.init, method: 'POST', headers: sharedHeadersOf(alone.init, path), body };
    const readBody = (response: Response) => readResults({ ...alone, url }, response, open);
    const outcome = await tryOnce({ ...alone, url, init, signal: undefined, readBody });
    if (open.size === 0) return;

    const failure = outcome instanceof TimeMachineError ? outcome : undefined;
    // A proxy may not let the operation pass.
    if (!failure?.isTransient) this.#pausedUntil[node][kindOf(calls[0])] = performance.now() + pauseMs;
    for (const end of open.values()) {
      // Each call needs its own error, because its retries change it.
      const error = new TimeMachineError(failure?.message ?? `${url} sent no result.`, { cause: failure?.cause });
      Object.assign(error, failure ?? { mayHaveTakenEffect: true });
      end(error.isTransient || error.mayHaveTakenEffect ? error : undefined);
    }
  }
}

function kindOf(call: GatheredCall): 'jobs' | 'schedules' {
  return call.isOfSchedule ? 'schedules' : 'jobs';
}

function sharedHeadersOf(init: RequestInit, path: string): Headers {
  const headers = new Headers(init.headers);
  for (const name of ['idempotency-key', 'if-match', 'traceparent', 'tracestate']) headers.delete(name);
  headers.set('content-type', 'application/json');
  if (headers.has('time-machine-path')) headers.set('time-machine-path', path);
  return headers;
}

/** Ends each call as soon as the line with its result arrives. */
async function readResults({ url, warnings }: Try, response: Response, open: Map<number, End>): Promise<void> {
  // The response of a replaced fetch may lack a web stream.
  const stream = response.body instanceof ReadableStream ? response.body : new Blob([await response.text()]).stream();
  const reader = stream.getReader();
  const decoder = new TextDecoder();
  let rest = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const lines = (rest + decoder.decode(part.value, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter((text) => text.startsWith('{"index":'))) {
      const { index, status, retry_after = 0, body } = parseExact(line.replace(/,$/, '')) as Result;
      const own = new Response(stringifyExact(body), { status, headers: { 'retry-after': String(retry_after) } });
      if (own.ok) warnings?.note(body);
      open.get(index)?.(own.ok ? own : status === leftOut ? leftOut : errorOf(url, own, body));
      open.delete(index);
    }
  }
}

interface Result {
  index: number;
  status: number;
  retry_after?: number;
  body: Record<string, unknown>;
}
