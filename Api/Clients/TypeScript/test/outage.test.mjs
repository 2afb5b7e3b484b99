import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RepeatSlots, repeatsMax } from '../dist/repeat-slots.js';
import { Retries } from '../dist/retries.js';

test('calls that wait in an outage open few requests, and all succeed afterwards', async () => {
  const callCount = 300;
  const tried = new Set();
  let openCount = 0;
  let openCountMax = 0;
  let recover;
  const recovered = new Promise((resolve) => (recover = resolve));
  const fetch = async (url) => {
    if (!tried.has(url)) {
      tried.add(url);
      throw new TypeError('fetch failed');
    }
    openCountMax = Math.max(openCountMax, ++openCount);
    // This timer ends after the pauses of all calls.
    if (openCount === repeatsMax) setTimeout(recover, 100);
    await recovered;
    openCount--;
    return new Response('{}');
  };
  const retries = new Retries({ urls: 'http://a', fetch, retryForMs: 600_000, tryTimeoutMs: 600_000 });

  await Promise.all(Array.from({ length: callCount }, (_, id) => retries.send(new Request(`http://a/${id}`), '/{id}')));

  assert.equal(openCountMax, repeatsMax);
});

test('a wait for a slot ends at its limit or its signal, and then takes no slot', async () => {
  const slots = new RepeatSlots();
  const never = new AbortController().signal;
  const aborted = new AbortController();
  for (let count = 0; count < repeatsMax; count++) await slots.tryTake(0, never);
  const waits = [slots.tryTake(600_000, aborted.signal), slots.tryTake(1, never), slots.tryTake(600_000, never)];

  aborted.abort();
  await waits[1];
  slots.release();

  assert.deepEqual(await Promise.all(waits), [false, false, true]);
});
