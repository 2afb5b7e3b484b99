import { lossOf } from './losses.js';

const metaBytesMax = 256 * 1_024;

/** An object or an array that is being written, and its name in the one around it. */
interface Level {
  holder: unknown;
  name: string;
}

/** Parses JSON. An integer beyond Number.MAX_SAFE_INTEGER becomes a bigint, so that it keeps its digits. */
export function parseExact(text: string): unknown {
  // Parsing without a reviver is faster, and exact for shorter integers.
  if (!/(?:^|[:,[])\s*-?\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value, { source }) => (typeof value === 'number' ? numberOf(source!) : value));
}

/**
 * Works like the built-in serializer, but writes a bigint as a number.
 * @throws TypeError if JSON would destroy a value.
 * @throws RangeError as soon as a job's meta is certain to be too large.
 */
export function stringifyExact(value: unknown): string | undefined {
  const levels: Level[] = [];
  let metaBytesMin = 0;
  return JSON.stringify(value, function (this: Record<string, unknown>, key: string, part: unknown): unknown {
    while (levels.length > 0 && levels.at(-1)?.holder !== this) levels.pop();
    const isItem = Array.isArray(this);
    const name = isItem ? `[${key}]` : `.${key}`;
    const loss = lossOf(part, this[key], isItem);
    if (loss) throw new TypeError(`${pathOf(levels, name)} is ${loss}.`);

    const metaDepth = Array.isArray(value) ? 2 : 1;
    const isInMeta = levels.at(metaDepth)?.name === '.meta';
    metaBytesMin = isInMeta ? metaBytesMin + bytesMinOf(isItem ? '' : key, part) : 0;
    if (metaBytesMin > metaBytesMax) {
      throw new RangeError('meta is larger than 256 KiB as JSON. Store the data elsewhere, and give the job its id.');
    }

    if (typeof part === 'object' && part !== null) levels.push({ holder: part, name });
    return typeof part === 'bigint' ? JSON.rawJSON(part.toString()) : part;
  });
}

/** Returns a copy of a response whose method json() keeps the digits of large integers. */
export async function withExactJson(response: Response): Promise<Response> {
  const body = await response.arrayBuffer();
  const copy = new Response(body, response);
  // Without this header, openapi-fetch parses the text itself.
  copy.headers.set('content-length', `${body.byteLength}`);
  return Object.assign(copy, { json: async () => parseExact(await copy.text()) });
}

/** A decimal type of another language may write an integer with zeros after its point. */
function numberOf(text: string): number | bigint {
  const digits = /^(-?\d+)(\.0+)?$/.exec(text)?.[1];
  return digits === undefined || Number.isSafeInteger(Number(digits)) ? Number(text) : BigInt(digits);
}

function bytesMinOf(key: string, part: unknown): number {
  return part === undefined ? 0 : key.length + (typeof part === 'string' ? part.length : 0) + 1;
}

/** The outermost level has no name. */
function pathOf(levels: Level[], name: string): string {
  const names = [...levels.map((level) => level.name), name].slice(1);
  return names.join('').replace(/^\./, '') || 'The value';
}
