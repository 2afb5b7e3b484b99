import { entriesOf } from './losses.js';
import type { components } from './schema.js';

export type Schemas = components['schemas'];

type TimeField = 'trigger_time' | 'after' | `${string}_${'at' | 'from' | 'to'}`;

/** A type of the REST interface in which each time may also be a Date. */
export type WithDates<T> = { [Field in keyof T]: Field extends TimeField ? T[Field] | Date : T[Field] };

/** Selects jobs. A job must meet each condition. A window of times includes its start, but not its end. */
export type JobSearch = Omit<WithDates<Schemas['FilterSpec']>, 'states'> & { states?: Schemas['JobState'][] };

/** Converts the dates, the fractional durations and the tags of a request to what the cluster accepts. */
export function toRest<T>(fields: WithDates<T>): T {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, valueOf(name, value)])) as T;
}

/** Converts a filter. A tag without a value is refused, because leaving it out would select more jobs. */
export function filterOf(search: JobSearch): Schemas['FilterSpec'] {
  for (const [name, value] of entriesOf('tags', search.tags ?? {})) {
    if (typeof value !== 'string') throw new TypeError(`The value of the tag '${name}' must be a string.`);
  }
  return toRest<Schemas['FilterSpec']>(search);
}

/** Converts a filter to the parameters of a query. */
export function queryOf(search: JobSearch): Record<string, string> {
  const { states, tags, ...others } = filterOf(search);
  const pairs = tags && Object.entries(tags).map(([name, value]) => `${name.replace(/[,=]/g, encodeURIComponent)}=${value}`);
  const given = Object.entries({ state: states, tags: pairs, ...others }).filter(([, value]) => value != null);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}

/** Returns a secret with its prefix and its padding; undefined if it is not the base64 of at least 24 bytes. */
export function normalizeSecret(secret: string): string | undefined {
  const digits = /^\s*(?:whsec_)?([A-Za-z0-9+/]{32,})={0,2}\s*$/.exec(secret)?.[1];
  return digits && digits.length % 4 !== 1 ? `whsec_${digits.padEnd(Math.ceil(digits.length / 4) * 4, '=')}` : undefined;
}

/** JSON would turn Infinity and NaN into null, which the cluster takes for an absent field. */
export function requireFinite(name: string, value: unknown): void {
  if (typeof value === 'number' && !Number.isFinite(value)) {
    throw new TypeError(`${name} must be a finite number, not ${value}.`);
  }
}

function valueOf(name: string, value: unknown): unknown {
  if (name === 'meta') return value;
  requireFinite(name, value);
  if (!value) return value;
  if (value instanceof Date) {
    if (Number.isNaN(value.getTime())) throw new TypeError(`${name} is an invalid date.`);
    return value.toISOString();
  }
  if (name === 'tags' && typeof value === 'object' && !Array.isArray(value)) {
    return Object.fromEntries(entriesOf(name, value as Record<string, unknown>).map(([tag, text]) => [tag, encodeTag(tag, text)]));
  }
  if (name === 'alert' && typeof value === 'object') return toRest<object>(value);
  if (name === 'secrets' && Array.isArray(value)) return value.map((secret) => normalizeSecret(secret) ?? secret);
  return name.endsWith('_ms') && typeof value === 'number' ? Math.ceil(value) : value;
}

/** The cluster refuses commas and control characters. Jobs and filters are encoded alike, so they match. */
function encodeTag(name: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  const escape = /%(2C|[01][0-9A-F]|7F|C2%[89][0-9A-F])/.exec(value)?.[0];
  if (escape) {
    throw new TypeError(`The tag '${name}' must not contain ${escape}, which is how a comma or a control character is stored. `
      + 'If you have read the value from a job, decode it. Otherwise use another value, such as an id.');
  }
  return value.replace(/[,\p{Cc}]/gu, encodeURIComponent);
}
