/** JSON writes a number from here on with an exponent, and so does not claim that all its digits are exact. */
const exponentFrom = 1e21;

/**
 * Describes a value that JSON would destroy, with the remedy. Returns undefined for all other values.
 * @param value The value after its toJSON.
 * @param original The value before that.
 * @param isItem Whether it is in an array. Elsewhere, undefined is left out, and so is still undefined when it is read.
 */
export function lossOf(value: unknown, original: unknown, isItem: boolean): string | undefined {
  if (value === null) return original instanceof Date ? 'an invalid date' : undefined;
  if (value === undefined) return isItem ? 'undefined, which would arrive as null. Use null' : undefined;
  if (typeof value === 'number') return lossOfNumber(value);
  if (typeof value === 'object') return Array.isArray(value) ? undefined : lossOfObject(value);
  if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value}, which JSON cannot store`;
  return undefined;
}

/** Returns the entries of an object. It throws for one that has its data elsewhere, such as a Map. */
export function entriesOf<T>(name: string, value: Record<string, T>): [string, T][] {
  const loss = lossOfObject(value);
  if (loss) throw new TypeError(`${name} is ${loss}.`);
  return Object.entries(value);
}

function lossOfNumber(value: number): string | undefined {
  if (!Number.isFinite(value)) return `${String(value)}, which would arrive as null. Use a finite number, or a string`;
  const size = Math.abs(value);
  return size > Number.MAX_SAFE_INTEGER && size < exponentFrom
    ? 'beyond Number.MAX_SAFE_INTEGER, so it may be rounded. Use a bigint, or a string'
    : undefined;
}

/** JSON has only an object's own properties. Built-in types, such as Set and Error, have their data elsewhere. */
function lossOfObject(value: object): string | undefined {
  const remedy = 'Convert it to an array or a plain object';
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (kind !== 'Object') return `a ${kind}, which JSON cannot store. ${remedy}`;

  const inherited = findInherited(value);
  if (inherited === undefined) return undefined;
  return `an object that would lose '${inherited}', which is not its own property. ${remedy}, or add toJSON`;
}

/** Looks for a getter or a value in the object's classes. Methods without any own property imply private state. */
function findInherited(value: object): string | undefined {
  const isEmpty = () => Object.keys(value).length === 0;
  // The last prototype is that of Object, of any realm.
  for (let base = baseOf(value); base && baseOf(base); base = baseOf(base)) {
    const found = Object.entries(Object.getOwnPropertyDescriptors(base))
      .filter(([name]) => name !== 'constructor' && !Object.hasOwn(value, name))
      .find(([, property]) => typeof property.value !== 'function' || isEmpty());
    if (found) return found[0];
  }
  return undefined;
}

function baseOf(value: object): object | null {
  return Object.getPrototypeOf(value) as object | null;
}
