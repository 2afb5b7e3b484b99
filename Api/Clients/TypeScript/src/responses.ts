import { TimeMachineError } from './errors.js';

/** The client throws each error, so a call that ends always has data. */
type Call<T> = Promise<{ data?: T }>;

export async function dataOf<T>(call: Call<T>): Promise<T> {
  return (await call).data!;
}

/** Returns undefined if the call fails with the given code. */
export async function dataUnless<T>(code: string, call: Call<T>): Promise<T | undefined> {
  try {
    return await dataOf(call);
  } catch (error) {
    if (error instanceof TimeMachineError && error.code === code) return undefined;
    throw error;
  }
}

/** Reads the pages of a list as the caller proceeds. An empty page need not be the last one. */
export async function* itemsOf<Page extends { cursor?: string | null }, Item>(
  read: (page: { limit: number; cursor?: string }) => Call<Page>,
  items: (page: Page) => Item[],
): AsyncGenerator<Item> {
  let cursor: string | undefined;
  let limit = 50; // Many callers stop after a few items, so pages begin short.
  do {
    const page = await dataOf(read({ limit, cursor }));
    limit = Math.min(5 * limit, 1_000);
    yield* items(page);
    cursor = page.cursor ?? undefined;
  } while (cursor);
}
