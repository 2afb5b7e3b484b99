/** A change of one job or schedule, as a call of a gathering. */
export interface GatheredCall {
  /** The path of the gathering. */
  path: string;
  json: string;
  isOfSchedule: boolean;
}

/** A flag or an integer is written alike in a query and in JSON. */
const plainValue = /^(true|false|\d{1,15})$/;
const oneVersion = /^"(\d{1,15})"$/;

/**
 * Derives the call from the method and the path, so a new operation needs no code here. Returns undefined if the
 * request must be sent alone.
 */
export function callOf({ pathname, searchParams }: URL, init: RequestInit): GatheredCall | undefined {
  const headers = init.headers as Headers;
  const version = oneVersion.exec(headers.get('if-match') ?? '')?.[1];
  if ((headers.has('if-match') && !version) || headers.has('if-none-match')) return undefined;

  const segments = pathname.split('/');
  const target = { path: `${segments.slice(0, 4).join('/')}/gather`, isOfSchedule: segments[1] === 'schedule' };
  const fields: Record<string, unknown> = {
    idempotency_key: headers.get('idempotency-key') ?? undefined,
    if_version: version && Number(version),
  };
  // A schedule keeps no trace.
  for (const name of target.isOfSchedule ? [] : ['traceparent', 'tracestate']) fields[name] = headers.get(name) ?? undefined;
  for (const [name, value] of searchParams) {
    if (!plainValue.test(value)) return undefined;
    fields[name] = /\d/.test(value) ? Number(value) : value === 'true';
  }
  if (segments.length === 4) return { ...target, json: jsonOf(fields, 'create', init) };

  const id = decodeURIComponent(segments[4]);
  if (init.method === 'DELETE' && !target.isOfSchedule) return { ...target, json: JSON.stringify({ cancel: id, ...fields }) };

  const action = init.method === 'POST' ? segments[5] : init.method?.toLowerCase();
  return { ...target, json: jsonOf({ action, id, ...fields }, 'body', init) };
}

/** The body is inserted as text, so that its numbers stay exact. */
function jsonOf(fields: Record<string, unknown>, bodyName: string, { body }: RequestInit): string {
  const json = JSON.stringify(fields);
  return body ? `{"${bodyName}":${body as string},${json.slice(1)}` : json;
}
