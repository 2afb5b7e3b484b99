import { TimeMachineError } from './errors.js';
import { tryWithToken, type TokenCache } from './tokens.js';
import type { Warnings } from './warnings.js';

const unsentCodes = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'];

/** A successful response, or an error. */
export type Outcome = Response | TimeMachineError;

/** One request to one node. */
export interface Try {
  url: string;
  init: RequestInit;
  timeoutMs: number;
  /** A node's response has one of these fields. An operation that is newer than this client has no marks. */
  marks?: readonly string[];
  signal?: AbortSignal;
  fetch?: typeof fetch;
  tokens?: TokenCache;
  /** Gets the body of a successful response. */
  warnings?: Warnings;
  /** Reads the body of a successful response while it arrives. */
  readBody?: (response: Response) => Promise<void>;
}

/** Sends a request. It throws only if its signal is aborted. */
export function tryOnce(request: Try): Promise<Outcome> {
  const { tokens, init, signal } = request;
  if (!tokens || new Headers(init.headers).has('authorization')) return send(request);
  return tryWithToken(tokens, (token) => {
    const headers = new Headers(init.headers);
    headers.set('authorization', `Bearer ${token}`);
    return send({ ...request, init: { ...init, headers } });
  }, signal);
}

async function send(request: Try): Promise<Outcome> {
  const { url, init, timeoutMs, marks } = request;
  const timeout = new AbortController();
  const timer = setTimeout(() => {
    timeout.abort(new Error(`timed out after ${String(timeoutMs)} ms`));
  }, timeoutMs);
  try {
    const signal = request.signal ? AbortSignal.any([request.signal, timeout.signal]) : timeout.signal;
    const response = await (request.fetch ?? fetch)(url, { ...init, signal });
    if (response.ok && request.readBody) {
      await request.readBody(response);
      return response;
    }
    const text = await response.text();
    const json = parse(text);
    const isOfNode = json && (marks?.some((mark) => (mark === 'status' ? json.status === 'ok' : mark in json)) ?? true);
    if (!response.ok || !isOfNode) return errorOf(url, response, json);
    request.warnings?.note(json);
    return new Response(text, response);
  } catch (cause) {
    request.signal?.throwIfAborted();
    const { message, code = '' } = ((cause as Error).cause ?? cause) as Error & { code?: string };
    const error = new TimeMachineError(`${url} did not respond: ${message || code}`, { cause });
    error.mayHaveTakenEffect = !unsentCodes.includes(code);
    return error;
  } finally {
    clearTimeout(timer);
  }
}

/** A response without a code comes from a proxy, which may have passed the request on. */
export function errorOf(url: string, response: Response, json: Record<string, unknown> = {}): TimeMachineError {
  const code = typeof json.code === 'string' && typeof json.error === 'string' ? json.code : undefined;
  const ofProxy = `${url} returned the status ${String(response.status)}, but not a response of a node.`;
  const error = new TimeMachineError(
    code ? `${String(json.error)} (${code})` : `${ofProxy} Check the address and any proxy.`,
  );
  const retryAfter = response.headers.get('retry-after') ?? '0';
  error.retryAfterMs = Math.max(0, Number(retryAfter) * 1_000 || Date.parse(retryAfter) - Date.now() || 0);
  error.status = response.status;
  error.code = code;
  if (code && json.details) error.details = json.details as TimeMachineError['details'];
  error.mayHaveTakenEffect = code ? code === 'E017' : response.ok || response.status >= 500;
  return error;
}

export function parse(text: string): Record<string, unknown> | undefined {
  try {
    const json: unknown = JSON.parse(text);
    return typeof json === 'object' && json !== null ? (json as Record<string, unknown>) : undefined;
  } catch {
    return undefined; // The caller reports that the response is not from a node.
  }
}
