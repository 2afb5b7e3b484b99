/** A change of one job, as a call of a gathering. */
export interface GatheredCall {
  /** The path of the gathering. */
  path: string;
  json: string;
}

/** A flag or an integer is written alike in a query and in JSON. */
const plainValue = /^(true|false|\d{1,15})$/;

/**
 * Derives the call from the method and the path, so a new operation needs no code here. Returns undefined if the
 * request must be sent alone.
 */
export function callOf({ pathname, searchParams }: URL, init: RequestInit): GatheredCall | undefined {
  const headers = init.headers as Headers;
  if (headers.has('if-match') || headers.has('if-none-match')) return undefined;

  const segments = pathname.split('/');
  const path = `${segments.slice(0, 4).join('/')}/gather`;
  const fields: Record<string, unknown> = {
    idempotency_key: headers.get('idempotency-key') ?? undefined,
    traceparent: headers.get('traceparent') ?? undefined,
    tracestate: headers.get('tracestate') ?? undefined,
  };
  if (segments.length === 4) return { path, json: jsonOf(fields, 'create', init) };

  const id = decodeURIComponent(segments[4]);
  if (init.method === 'DELETE') return { path, json: JSON.stringify({ cancel: id, ...fields }) };

  for (const [name, value] of searchParams) {
    if (!plainValue.test(value)) return undefined;
    fields[name] = /\d/.test(value) ? Number(value) : value === 'true';
  }
  const action = init.method === 'PUT' ? 'put' : segments[5];
  return { path, json: jsonOf({ action, id, ...fields }, 'body', init) };
}

/** The body is inserted as text, so that its numbers stay exact. */
function jsonOf(fields: Record<string, unknown>, bodyName: string, { body }: RequestInit): string {
  const json = JSON.stringify(fields);
  return body ? `{"${bodyName}":${body as string},${json.slice(1)}` : json;
}
