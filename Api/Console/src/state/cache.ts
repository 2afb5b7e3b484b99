import { caller } from "./session";

const results = new Map<string, Promise<unknown>>();

export const clearCache = () => results.clear();

// Another key may not be allowed to read the same data.
caller.subscribe(clearCache);

/** Shares the result of an expensive read, by default for a minute. A failure is not kept. */
export function cached<T>(keys: unknown[], read: () => Promise<T>, ageMsMax = 60_000): Promise<T> {
  const key = JSON.stringify(keys);
  if (results.has(key)) return results.get(key) as Promise<T>;
  const result = read();
  const forget = () => results.get(key) === result && results.delete(key);
  results.set(key, result);
  result.then(() => setTimeout(forget, ageMsMax), forget);
  return result;
}
