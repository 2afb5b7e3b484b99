import { TimeMachineError } from './errors.js';
import { callOf } from './gathered-call.js';
import { Gatherer } from './gatherer.js';
import { responseMarks } from './marks.js';
import { defaultHeadersOf, fetchOf, urlsOf } from './network.js';
import { RepeatSlots, repeatsMax } from './repeat-slots.js';
import type { TokenCache, TokenProvider } from './tokens.js';
import { parse, tryOnce, type Outcome, type Try } from './tries.js';
import { Warnings, warnsOfChange } from './warnings.js';

/** The settings of a client. */
export interface Options {
  /** The REST addresses of the nodes, or of a load balancer. A text may list several, with commas between. */
  urls: string | string[];
  /** The API key, or the content of a key file. */
  apiKey?: string;
  /**
   * Returns an access token of the cluster's issuer. It is used only without `apiKey`. The client calls it again when
   * half of the token's time is over, or when a node refuses the token. Its failure is a transient error.
   */
  tokenProvider?: TokenProvider;
  /** The database of the application's jobs and routes. Default: "default". */
  database?: string;
  /** How long a failing request is repeated. Default: 30,000. */
  retryForMs?: number;
  /** How long to wait for one node before trying the next. Default: 10,000. Slow operations get more time. */
  tryTimeoutMs?: number;
  /** Returns the current W3C trace, which the job's webhook continues. */
  traceparent?: () => string | undefined;
  /** Returns the W3C state of that trace. */
  tracestate?: () => string | undefined;
  /** Whether concurrent changes of jobs share requests. Default: true, unless `fetch` is set. */
  gather?: boolean;
  /** Replaces the global fetch. It must not repeat requests. */
  fetch?: typeof fetch;
  /** The address of an HTTP proxy for all requests, perhaps with user and password. Needs Node. */
  proxy?: string;
  /** Receives the nodes' warnings about likely mistakes, each text once. Default: the standard error. */
  onWarning?: (text: string) => void;
}

/** The cluster remembers an idempotency key for a minute. The rest of that minute is left for the last try. */
const keyLifetimeMs = 45_000;
/** A node returns these codes only after it has looked for the key. So no earlier try has succeeded. */
const conclusiveCodes = ['E002', 'E003', 'E004', 'E005', 'E006', 'E008'];
/** These operations ignore idempotency keys. */
const unrepeatablePaths = ['/key', '/key/{id}', '/route/{db}/{id}/test'];

interface Rules {
  /** Whether the request is repeated after it may have taken effect. */
  isRepeatable: boolean;
  /** Whether it fails at once if its job has no room for its key. */
  mayDropKey?: boolean;
  /** Whether the first try may be gathered. Repeats are sent alone. */
  mayGather?: boolean;
}

/** Repeats requests on the cluster's nodes. It stays with one node until that node fails. */
export class Retries {
  readonly #urls: string[];
  readonly #fetch?: typeof fetch;
  readonly #gatherer?: Gatherer;
  readonly #warnings: Warnings;
  readonly #slots: RepeatSlots[];
  #node: number;

  constructor(private readonly options: Options, private readonly tokens?: TokenCache) {
    this.#urls = urlsOf(options);
    this.#slots = this.#urls.map(() => new RepeatSlots());
    this.#fetch = fetchOf(options);
    this.#warnings = new Warnings(options.onWarning);
    this.#node = Math.floor(Math.random() * this.#urls.length);
    if (options.gather ?? !options.fetch) this.#gatherer = new Gatherer(this.#urls);
  }

  /** Sends a request. `template` is its path in the OpenAPI document. Returns only successful responses. */
  async send(request: Request, template: string): Promise<Response> {
    const init = await this.#initOf(request);
    // A caller who has chosen the key relies on it for repeats that this client does not see.
    const mayDropKey = /^\/(job|schedule)\/\{db}\/\{collection}\/\{id}/.test(template) && !request.headers.has('idempotency-key');
    const isRepeatable = !unrepeatablePaths.includes(template);
    try {
      return await this.#repeat(request, template, init, { isRepeatable, mayDropKey, mayGather: 'mayGather' in request });
    } catch (error) {
      if (!(mayDropKey && error instanceof TimeMachineError && hasNoRoomForKey(error))) throw error;
      return this.#sendWithoutKey(request, template, init, error.details.version ?? undefined);
    }
  }

  /**
   * A job or a schedule remembers only 64 keys a minute. Without a key, only If-Match makes a change safe to repeat.
   * A replace or a move creates a new version, so its repeat is refused. A cancel keeps the version, but its repeat
   * cannot cancel a newer one. If another caller has changed the job first, the change is sent once more as the caller
   * gave it. So is the change of a schedule, whose refusal names no version.
   */
  async #sendWithoutKey(request: Request, template: string, init: RequestInit, version?: number): Promise<Response> {
    const headers = new Headers(init.headers);
    headers.delete('idempotency-key');
    // If-Match also permits replacing a retrying job, for which a plain replace or move must fail with E005.
    const replaces = request.method === 'PUT' || template.endsWith('/move');
    const hasOwnVersion = replaces && headers.get('if-match') === `"${String(version)}"`;
    if (version && ('isSet' in request || hasOwnVersion || request.method === 'DELETE')) {
      const atVersion = new Headers(headers);
      atVersion.set('if-match', `"${version}"`);
      try {
        return await this.#repeat(request, template, { ...init, headers: atVersion }, { isRepeatable: true });
      } catch (error) {
        if (!(error instanceof TimeMachineError && error.code === 'E004')) throw error;
      }
    }
    return this.#repeat(request, template, { ...init, headers }, { isRepeatable: false });
  }

  async #repeat(request: Request, template: string, init: RequestInit, rules: Rules): Promise<Response> {
    const isChange = request.method !== 'GET';
    const target = new URL(request.url);
    const timeoutMs = (this.options.tryTimeoutMs ?? 10_000) + (isChange ? extraMsOf(template, init) : 0);
    const notBefore = this.#urls.map(() => 0);
    const retryForMs = this.options.retryForMs ?? 30_000;
    const deadline = performance.now() + retryForMs;
    let safeUntil = Infinity; // Set once a try may have taken effect. A later try could make the change twice.
    let lost: TimeMachineError | undefined; // Without a key, a later refusal may be the result of this try.
    const marks = responseMarks[`${init.method} ${template}`];
    const warnings = warnsOfChange(request.method, template) ? this.#warnings : undefined;
    const { signal } = request;
    const shared = { init, timeoutMs, marks, warnings, signal, fetch: this.#fetch, tokens: this.tokens };
    for (let failureCount = 0, node = this.#node; ; failureCount++) {
      const sentAt = performance.now();
      const alone = { ...shared, url: this.#urls[node] + target.pathname + target.search };
      const error = await (failureCount > 0 ? this.#tryAgain(node, alone, safeUntil) : this.#tryFirst(node, alone, target, rules));
      if (error instanceof Response) {
        this.#node = node;
        return error;
      }

      if (isChange && error.mayHaveTakenEffect) {
        // A repeated direct cancel is stored, so that its idempotency key prevents a second effect.
        if (init.headers instanceof Headers && init.headers.has('time-machine-direct')) {
          init.headers.set('time-machine-direct', 'repeat');
        }
        safeUntil = Math.min(safeUntil, rules.isRepeatable ? sentAt + keyLifetimeMs : 0);
        if (!new Headers(init.headers).has('idempotency-key')) lost ??= error;
      }
      error.mayHaveTakenEffect = safeUntil < Infinity && !conclusiveCodes.includes(error.code ?? '');
      if (rules.mayDropKey && hasNoRoomForKey(error)) throw error;

      // An overload concerns the whole cluster. Other errors concern one node, so the next one is tried at once.
      const backoffMs = Math.min(50 * 2 ** Math.floor(failureCount / notBefore.length), 2_000);
      const again = performance.now() + error.retryAfterMs + (backoffMs * (1 + Math.random())) / 2;
      notBefore.forEach((at, other) => (notBefore[other] = other === node || error.status === 429 ? Math.max(at, again) : at));
      const next = notBefore.indexOf(Math.min(...notBefore));
      this.#node = error.isTransient ? next : node;
      node = next;
      // A node that has not failed yet is tried even after the deadline, because another one may have hung until then.
      const limit = Math.min(safeUntil, notBefore[node] === 0 && retryForMs > 0 ? Infinity : deadline);
      if (!error.isTransient || Math.max(notBefore[node], performance.now()) >= limit) throw lost ?? error;
      await pause(notBefore[node] - performance.now(), request.signal);
      if (performance.now() > safeUntil) throw error;
    }
  }

  #tryFirst(node: number, alone: Try, target: URL, { mayGather }: Rules): Promise<Outcome> {
    if (!this.#gatherer || !mayGather || alone.init.method === 'GET') return tryOnce(alone);
    const call = callOf(target, alone.init);
    return call ? this.#gatherer.send(node, alone, call) : tryOnce(alone);
  }

  async #tryAgain(node: number, request: Try & { signal: AbortSignal }, safeUntil: number): Promise<Outcome> {
    const slots = this.#slots[node];
    if (await slots.tryTake(this.options.tryTimeoutMs ?? 10_000, request.signal)) {
      try {
        // The cluster may have forgotten the key during the wait.
        if (performance.now() <= safeUntil) return await tryOnce(request);
      } finally {
        slots.release();
      }
    }
    request.signal.throwIfAborted();
    return new TimeMachineError(`${this.#urls[node]} did not respond in time to ${String(repeatsMax)} other repeated requests.`);
  }

  async #initOf(request: Request): Promise<RequestInit> {
    const isChange = request.method !== 'GET';
    const headers = new Headers(request.headers);
    const { pathname } = new URL(request.url);
    const defaults = {
      ...defaultHeadersOf(this.options, pathname),
      'idempotency-key': isChange && crypto.randomUUID(),
      traceparent: this.options.traceparent?.(),
      tracestate: this.options.tracestate?.(),
    };
    for (const [name, value] of Object.entries(defaults)) {
      if (value && !headers.has(name)) headers.set(name, value);
    }
    return { method: request.method, headers, body: request.body ? await request.text() : null, redirect: 'manual' };
  }
}

function hasNoRoomForKey(error: TimeMachineError): boolean {
  return error.code === 'E009' && !error.mayHaveTakenEffect;
}

/** How much longer than usual a node may need for a change. */
function extraMsOf(template: string, init: RequestInit): number {
  const waits = template.endsWith('/pull') || template.startsWith('/watch/');
  if (waits) return Number(parse(init.body as string)?.wait_ms ?? 5_000);
  return /\/(batch|test|backfill)$/.test(template) ? 120_000 : /^\/job\/|\/(extend|settle)$/.test(template) ? 0 : 20_000;
}

export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await new Promise<void>((resolve) => {
    const end = () => (clearTimeout(timer), signal.removeEventListener('abort', end), resolve());
    const timer = setTimeout(end, Math.max(0, ms));
    signal.addEventListener('abort', end);
  });
  signal.throwIfAborted();
}
