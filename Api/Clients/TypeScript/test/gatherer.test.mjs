import assert from 'node:assert/strict';
import { test } from 'node:test';
import { callOf } from '../dist/gathered-call.js';
import { TimeMachine } from '../dist/index.js';
import { responseMarks } from '../dist/marks.js';

const jobOf = (id, meta = 1) => ({ id, route: 'hook', delay_ms: 0, meta });
const lineOf = (call, index) => `${JSON.stringify({ index, status: 201, body: { id: call.create.id } })},\n`;
const succeeds = (calls) => new Response(calls.map(lineOf).join(''));
const created = (id) => new Response(JSON.stringify({ id, version: 1 }), { status: 201 });

/** Schedules jobs at once. No timer and no response can come between these calls. */
function scheduleAll(jobs, respond, options = {}) {
  const seen = { gatherings: [], keys: [] };
  const fetch = async (url, init) => {
    await new Promise(setImmediate);
    const body = JSON.parse(init.body);
    if (url.endsWith('/gather')) {
      seen.gatherings.push(body);
      return respond(body);
    }
    seen.keys.push(init.headers.get('idempotency-key'));
    return created(body?.id);
  };
  const limits = { tryTimeoutMs: 300_000, retryForMs: 300_000 };
  const client = new TimeMachine({ urls: 'http://a', fetch, gather: true, ...limits, ...options });
  return { ...seen, client, ids: jobs.map(async (job) => (await client.schedule('c', job)).id) };
}

const three = ['a', 'b', 'c'].map((id) => jobOf(id));

test('the first call goes alone, and the others share a request with their own traces', async () => {
  let count = 0;
  const { ids, gatherings } = scheduleAll(three, succeeds, { traceparent: () => `trace-${count++}` });
  assert.deepEqual(await Promise.all(ids), ['a', 'b', 'c']);
  assert.deepEqual(gatherings.map((calls) => calls.map((call) => call.traceparent)), [['trace-1', 'trace-2']]);
});

test('a gathering has a limited size, and gathering can be turned off', async () => {
  const cases = [[300, 1, true, [256, 43]], [11, 8_000, true, [8, 2]], [3, 9_000, true, []], [3, 1, false, []]];
  for (const [length, metaBytes, gather, sizes] of cases) {
    const jobs = Array.from({ length }, () => jobOf('a', 'x'.repeat(metaBytes)));
    const { ids, gatherings } = scheduleAll(jobs, succeeds, { gather });
    await Promise.all(ids);
    assert.deepEqual(gatherings.map((calls) => calls.length), sizes);
  }
});

test('after a lost response, each call is repeated alone with its key', async () => {
  for (const status of [200, 504]) {
    const { ids, gatherings, keys } = scheduleAll(three, () => new Response('{"index":0,"sta', { status }));
    assert.deepEqual(await Promise.all(ids), ['a', 'b', 'c']);
    assert.deepEqual(keys.slice(1).sort(), gatherings[0].map((call) => call.idempotency_key).sort());
  }
});

test('an address that refuses gatherings gets single calls, even without retries', async (t) => {
  t.mock.method(performance, 'now', () => 0);
  const { ids, gatherings, client } = scheduleAll(three, () => new Response('', { status: 405 }), { retryForMs: 0 });
  await Promise.all(ids);
  await Promise.all(three.map((job) => client.schedule('c', job)));
  assert.equal(gatherings.length, 1);
});

test('a slow call holds up neither its neighbour nor later calls', async () => {
  const { readable, writable } = new TextEncoderStream();
  const body = writable.getWriter();
  const { ids, client } = scheduleAll(three, (calls) => (calls.length === 2 ? new Response(readable) : succeeds(calls)));
  await body.write(lineOf({ create: three[2] }, 1));
  assert.equal(await ids[2], 'c');
  assert.equal((await client.schedule('c', jobOf('d'))).id, 'd');
  await body.abort(new Error('The connection broke.'));
  assert.equal(await ids[1], 'b');
});

const changes = (calls) => new Response(calls.map((_, index) => lineOf({ create: { id: 'x' } }, index)).join(''));

test('each operation that changes one job is gathered', async () => {
  const actions = Object.keys(responseMarks).flatMap((key) => /^POST \/job\/.*{id}\/(.+)/.exec(key)?.[1] ?? []);
  const methodOf = (action) => action.replace(/-(.)/g, (_, letter) => letter.toUpperCase());
  const { client, gatherings } = scheduleAll([jobOf('first')], changes);
  await Promise.all([
    client.debounce('c', jobOf('a/?'), 5),
    client.set('c', jobOf('a/?')),
    client.replace('c', jobOf('a/?')),
    // A call without a body overtakes the others. So this one is sent alone, and they wait for it.
    client.cancel('c', 'a'),
    ...actions.map((action) => client[methodOf(action)]('c', 'a/?', { delay_ms: 1 })),
  ]);
  const calls = gatherings.flat().filter((call) => call.id === 'a/?');
  assert.deepEqual(calls.map((call) => call.action).sort(), ['put', 'put', 'put', ...actions].sort());
  assert.deepEqual(calls.find((call) => call.action === 'move').body, { delay_ms: 1 });
  assert.equal(calls.find((call) => call.debounce === true).wait_max_ms, 5);
});

test('a change that requires one version is gathered, and one with another condition is sent alone', () => {
  const callWith = (headers) => callOf(new URL('http://a/job/db/c/a'), { method: 'PUT', body: '{}', headers: new Headers(headers) });
  assert.equal(JSON.parse(callWith({ 'if-match': '"65536"' }).json).if_version, 65_536);
  assert.equal(callWith({ 'if-match': '"1", "2"' }), undefined);
  assert.equal(callWith({ 'if-none-match': '*' }), undefined);
});

test('changes of schedules share a request, and one whose response is left out gets it alone', async () => {
  const lines = '{"index":0,"status":201,"body":{"id":"b"}},\n{"index":1,"status":303,"body":{}}\n';
  const options = { traceparent: () => 'trace', retryForMs: 0 };
  const { client, gatherings, keys } = scheduleAll([], () => new Response(lines), options);
  const puts = ['a', 'b', 'c'].map((id) => client.schedules('c').put(id, { id, cron: '@daily', route: 'hook', meta: 1 }));
  assert.deepEqual((await Promise.all(puts)).map((schedule) => schedule.id), ['a', 'b', 'c']);
  const [[first, second]] = gatherings;
  assert.deepEqual(Object.keys(first).sort(), ['action', 'body', 'id', 'idempotency_key']);
  assert.deepEqual(keys.slice(1), [second.idempotency_key]);

  const { json } = callOf(new URL('http://a/schedule/db/c/a'), { method: 'DELETE', headers: new Headers() });
  assert.deepEqual(JSON.parse(json), { action: 'delete', id: 'a' });
});
