import { Postpone, RetryLater } from './errors.js';

/** A thrown value as the cluster stores it. Each text is well-formed, and cut to the bytes that a job keeps. */
export interface Failure {
  type: string;
  /** The message, followed by those of the inner errors. */
  message: string;
  /** The first frames, one a line; undefined if the value has none. */
  stack?: string;
}

const typeBytesMax = 128;
const messageBytesMax = 1_024;
const stackBytesMax = 2_048;
const framesMax = 10;
const innerErrorsMax = 10;

/** Describes any thrown value. It never throws. */
export function describe(error: unknown): Failure {
  const type = typeOf(error);
  const causes = innerErrorsOf(error).map((inner) => [typeOf(inner), textOf(inner)].filter(Boolean).join(': '));
  const message = [textOf(error) || type, ...causes].join('; caused by ');
  const stack = cut(framesOf(error).join('\n'), stackBytesMax);
  return { type: cut(type, typeBytesMax), message: cut(message, messageBytesMax), stack: stack || undefined };
}

/** Like instanceof, which throws for a revoked Proxy. */
export function isA<T>(error: unknown, type: new (...parameters: never[]) => T): error is T {
  return tryRead(() => error instanceof type) ?? false;
}

export const cutDelayText = 'runs again after a day, because a handler cannot choose a longer delay. '
  + 'To wait longer, schedule a new job.';

export function isDelayCut(error: unknown): boolean {
  return (isA(error, Postpone) || isA(error, RetryLater)) && error.isDelayCut;
}

function typeOf(error: unknown): string {
  if (!isObject(error)) return error === null ? 'null' : typeof error;
  const name = stringOf(() => error.name);
  // A subclass inherits the name 'Error', and the name of a plain object is its data.
  const isTelling = name && name !== 'Error' && (isA(error, Error) || stringOf(() => error.stack));
  return isTelling ? name : stringOf(() => error.constructor.name) || name || 'Object';
}

function textOf(error: unknown): string {
  if (!isObject(error)) return stringOf(() => String(error ?? ''));
  return stringOf(() => error.message) || stringOf(() => error.code);
}

/** Follows `cause` and the `errors` of an AggregateError. An error that recurs is listed once. */
function innerErrorsOf(error: unknown): unknown[] {
  const found = new Set([error]);
  for (const outer of found) {
    if (!isObject(outer)) continue;
    const listed = tryRead(() => (Array.isArray(outer.errors) ? [...outer.errors.slice(0, innerErrorsMax)] : [])) ?? [];
    for (const inner of [tryRead(() => outer.cause), ...listed]) {
      if (inner != null && found.size <= innerErrorsMax) found.add(inner);
    }
  }
  return [...found].slice(1);
}

function framesOf(error: unknown): string[] {
  if (!isObject(error)) return [];
  // The message may have frames too, such as the output of a child process.
  const stack = stringOf(() => error.stack);
  const message = stringOf(() => error.message);
  const rest = message.includes('\n') ? stack.replace(message, '') : stack;
  return rest.split('\n').filter((line) => /^\s+at /.test(line)).slice(0, framesMax).map((line) => line.trim());
}

function isObject(value: unknown): value is Record<string, unknown> {
  return Object(value) === value;
}

function stringOf(read: () => unknown): string {
  const value = tryRead(read);
  return typeof value === 'string' && value.trim() ? value : '';
}

function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined; // A getter of the thrown value has failed, so the description does without that part.
  }
}

/** This also replaces half a surrogate pair, which the cluster refuses. */
function cut(text: string, bytesMax: number): string {
  const bytes = new Uint8Array(bytesMax);
  const { written } = new TextEncoder().encodeInto(text, bytes);
  return new TextDecoder().decode(bytes.subarray(0, written));
}
