import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';
import { TimeMachine } from '../dist/index.js';
import { TokenCache, tryWithToken } from '../dist/tokens.js';
import { forever, mockClock, refusal } from './fake-node.mjs';

function jwtOf(name, secondsLeft) {
  const claims = Buffer.from(JSON.stringify({ exp: Date.now() / 1_000 + secondsLeft }));
  return `eyJhbGciOiJub25lIn0.${claims.toString('base64url')}.${name}`;
}

/** Returns a call to a node that accepts only the token "good", and the headers that the node has seen. */
function connect(tokenProvider, apiKey) {
  const seen = [];
  const fetch = async (url, { headers }) => {
    seen.push(headers);
    return headers.get('authorization') === 'Bearer good' ? refusal(404, 'E002') : refusal(401, 'E024');
  };
  const client = new TimeMachine({ urls: 'http://a', fetch, tokenProvider, apiKey, retryForMs: 0 });
  return { call: () => client.cancel('c', { id: 'a', lane: null }), seen };
}

test('concurrent calls share one renewal, and each is repeated with its idempotency key', async () => {
  const tokens = ['old', '\uFEFFBearer good\r\n', 'unused'];
  const { call, seen } = connect(() => tokens.shift());
  await Promise.all(Array.from({ length: 20 }, call));
  assert.deepEqual(tokens, ['unused']);
  assert.equal(new Set(seen.map((headers) => headers.get('idempotency-key'))).size, 20);
});

test('a second refusal is final, unless the token is near its end', async () => {
  const tokens = ['a', 'b', 'good'];
  await assert.rejects(connect(() => tokens.shift()).call(), { code: 'E024', isTransient: false });
  await assert.rejects(connect(() => jwtOf('a', 59)).call(), { message: /was refused/, isTransient: true });
});

test('a refusal after a success is transient', async () => {
  const refused = await connect(() => 'a').call().catch((failure) => failure);
  const tokens = new TokenCache(() => 'a');
  await tryWithToken(tokens, async () => new Response());
  assert.equal((await tryWithToken(tokens, async () => refused)).isTransient, true);
});

test('a key takes precedence', async () => {
  assert.equal(await connect(() => 'bad', 'good').call(), 'not_found');
});

test('a failing provider is a transient error that shows no token', async () => {
  const secret = jwtOf('secret', 600);
  const texts = [undefined, '', { token: secret }, `"${secret}"`, `${secret}\n${secret}`, 'a'.repeat(16_385)];
  for (const provider of [() => Promise.reject(new Error(secret)), ...texts.map((text) => () => text)]) {
    const { call, seen } = connect(provider);
    const error = await call().catch((failure) => failure);
    assert.deepEqual([error.isTransient, error.mayHaveTakenEffect, seen], [true, false, []]);
    assert.doesNotMatch(inspect(error), /eyJ/);
  }
});

test('a token is renewed after half of its time, and lasts while the provider fails', async (t) => {
  const advance = mockClock(t);
  const token = jwtOf('a', 3_600);
  const provider = t.mock.fn(() => Promise.reject(new Error('down')), () => token, { times: 1 });
  const tokens = new TokenCache(provider);
  for (const [seconds, callCount] of [[0, 1], [1_500, 1], [301, 2], [0, 2], [1, 3]]) {
    advance(seconds * 1_000);
    assert.deepEqual(await tokens.get(), { token });
    await setImmediate();
    assert.equal(provider.mock.callCount(), callCount);
  }
  advance(1_800_000);
  assert.deepEqual(await tokens.get(), { problem: 'down' });
});

test('a provider that hangs ends the wait, and is later called again', async (t) => {
  const advance = mockClock(t);
  const limit = new AbortController();
  t.mock.method(AbortSignal, 'timeout', () => limit.signal, { times: 1 });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const tokens = new TokenCache(t.mock.fn(() => 'good', forever, { times: 1 }));
  const first = tokens.get();
  t.mock.timers.tick(5_000);
  assert.match((await first).problem, /within 5 s/);
  limit.abort();
  assert.match((await tokens.get()).problem, /within 30 s/);
  advance(1_000);
  assert.deepEqual(await tokens.get(), { token: 'good' });
});
