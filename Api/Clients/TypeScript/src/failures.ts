import { Postpone, RetryLater } from './errors.js';

/** A thrown value as the cluster stores it. Each text is well-formed, and cut to the bytes that a job keeps. */
export interface Failure {
  type: string;
  /** The message, followed by those of the inner errors. */
  message: string;
  /** The frames, one a line, from the innermost cause outwards; undefined if the value has none. */
  stack?: string;
}

const typeBytesMax = 128;
const messageBytesMax = 1_024;
const stackBytesMax = 2_048;
const linesMax = 10;
/** The outermost frames show the line of the handler, however deep in a library the error arose. */
const outerCount = 2;
const innerErrorsMax = 10;
/** This package's folder. It is unknown in a bundle, whose folder has the application's frames too. */
const ownFolder = /^file:\/\/(.*\/)failures\.js$/.exec(import.meta.url)?.[1];
const runtimeFrame = /node:(async_hooks|internal\/(process\/task_queues|async_local_storage))/;

/** Describes any thrown value. It never throws. */
export function describe(error: unknown): Failure {
  const type = typeOf(error);
  const causes = innerErrorsOf(error).map((inner) => [typeOf(inner), textOf(inner)].filter(Boolean).join(': '));
  const message = [textOf(error) || type, ...causes]
    .reduce((text, cause) => `${text.replace(/\.$/, '')}; caused by ${cause}`);
  const stack = cut(shorten(framesOfChain(error)), stackBytesMax);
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

/** Follows the first cause of each error. A stack reaches up to the handler, so a cause repeats its wrapper's end. */
function framesOfChain(error: unknown): string[] {
  const chain = new Set([error]);
  let frames: string[] = [];
  for (const outer of chain) {
    const known = new Set(frames);
    frames = [...framesOf(outer).filter((frame) => !known.has(frame)), ...frames];
    if (isObject(outer) && chain.size <= innerErrorsMax) chain.add(firstCauseOf(outer));
  }
  return frames;
}

function firstCauseOf(error: Record<string, unknown>): unknown {
  return tryRead((): unknown => error.cause ?? (Array.isArray(error.errors) ? error.errors[0] : undefined));
}

/** Leaves out frames in the middle, until the text fits. */
function shorten(frames: string[]): string {
  let lines = frames;
  const fits = (): boolean => lines.length <= linesMax && bytesOf(lines.join('\n')) <= stackBytesMax;
  for (let count = Math.min(frames.length, linesMax + 1) - outerCount - 2; count > 0 && !fits(); count--) {
    const gap = `... ${frames.length - count - outerCount} more frames`;
    lines = [...frames.slice(0, count), gap, ...frames.slice(-outerCount)];
  }
  return lines.join('\n');
}

function isOfApplication(frame: string): boolean {
  return !runtimeFrame.test(frame) && (ownFolder === undefined || !frame.includes(ownFolder));
}

function framesOf(error: unknown): string[] {
  if (!isObject(error)) return [];
  // The message may have frames too, such as the output of a child process.
  const stack = stringOf(() => error.stack);
  const message = stringOf(() => error.message);
  const rest = message.includes('\n') ? stack.replace(message, '') : stack;
  return rest.split('\n').filter((line) => /^\s+at /.test(line)).map((line) => line.trim()).filter(isOfApplication);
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

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}

/** This also replaces half a surrogate pair, which the cluster refuses. */
function cut(text: string, bytesMax: number): string {
  const bytes = new Uint8Array(bytesMax);
  const { written } = new TextEncoder().encodeInto(text, bytes);
  return new TextDecoder().decode(bytes.subarray(0, written));
}
