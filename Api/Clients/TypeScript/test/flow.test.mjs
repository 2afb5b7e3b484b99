import assert from 'node:assert/strict';
import { test } from 'node:test';
import { laneId, TimeMachine } from '../dist/index.js';

const job = { route: 'hook', delay_ms: 5 };

/** Returns a client whose node accepts everything, and the requests that it has sent. */
function connect(options) {
  const seen = [];
  const fetch = async (url, { method, headers, body }) => {
    seen.push({ line: `${method} ${decodeURIComponent(url.slice('http://a'.length))}`, headers, body: JSON.parse(body) });
    if (!url.endsWith('/gather')) return Response.json({ version: 1, results: [], lanes: [], key: 'k', schedules: [], routes: [] });
    return new Response(JSON.parse(body).map((_, index) => `{"index":${index},"status":201,"body":{}}\n`).join(''));
  };
  return [new TimeMachine({ urls: 'http://a', fetch, ...options }), seen];
}

test('an id gets the key of its lane, unless its first braces have one', () => {
  const ids = ['a', '{k}a', 'a{k}', '{other}a', '{}a{k}', 'a{', '}a{', ''];
  assert.deepEqual(
    ids.map((id) => laneId('k', id)),
    ['{k}a', '{k}a', 'a{k}', '{other}a', '{k}{}a{k}', '{k}a{', '{k}}a{', '']);
});

test('each way to write a job takes the key as one argument', async () => {
  const [client, seen] = connect();
  const given = { ...job, id: 'a', lane: 'k' };
  await client.schedule('c', given);
  await client.scheduleMany('c', [given]);
  for (const method of ['set', 'replace', 'debounce', 'throttle']) await client[method]('c', given);

  assert.deepEqual(seen.flatMap(({ body }) => body), Array(6).fill({ ...job, id: '{k}a', lane: { key: 'k' } }));
  assert.deepEqual(seen.slice(2).map(({ line }) => line), [
    'PUT /job/default/c/{k}a',
    'PUT /job/default/c/{k}a',
    'PUT /job/default/c/{k}a?debounce=true',
    'PUT /job/default/c/{k}a?debounce=true&wait_max_ms=5',
  ]);
});

test('each operation on a job takes its id with the key of its lane', async () => {
  const [client, seen] = connect();
  for (const given of [{ ...job, id: 'a', lane: 'k' }, { id: '{k}a', lane: { key: 'k' } }, { id: '{k}a' }, '{k}a']) {
    for (const method of ['get', 'cancel', 'run', 'giveUp', 'redrive', 'replay']) await client[method]('c', given);
    await client.move('c', given, { delay_ms: 1 });
  }

  assert.deepEqual(seen.map(({ line }) => line.split('/')[4]), Array(28).fill('{k}a'));
});

test('a lane that the id contradicts is refused before any request', async () => {
  const [client, seen] = connect();
  for (const given of [{ id: '{other}a', lane: 'k' }, { id: 'a', lane: '' }, { id: 'a', lane: 'k}' }]) {
    await assert.rejects(client.cancel('c', given), /cannot be in the lane/);
    await assert.rejects(client.get('c', given), /cannot be in the lane/);
  }
  assert.deepEqual(seen, []);
});

test('a tag that looks encoded is refused, because it would be another one', async () => {
  const [client, seen] = connect();
  for (const value of ['a%2Cb', '%0A', '%7F', '%C2%85']) {
    await assert.rejects(client.schedule('c', { ...job, tags: { t: value } }), /must not contain/);
    await assert.rejects(client.cancelAll('t', value), /must not contain/);
  }

  await client.schedule('c', { ...job, tags: { t: '5%,%20%2c' } });

  assert.deepEqual(seen.map(({ body }) => body.tags), [{ t: '5%%2C%20%2c' }]);
});

test('each write keeps the limits of its lane, also if it is gathered', async () => {
  const [client, seen] = connect({ gather: true });
  const given = { ...job, id: 'a', lane: 'k' };
  await Promise.all([1, 2, 3].map(() => client.schedule('c', given)));
  await client.scheduleMany('c', [given]);
  for (const method of ['set', 'replace', 'debounce', 'throttle']) await client[method]('c', given);

  assert.ok(seen.some(({ line }) => line.endsWith('/gather')));
  assert.doesNotMatch(JSON.stringify(seen.map(({ body }) => body)), /concurrency|gap_ms/);
});

test('gathered calls keep their lanes', async () => {
  const [client, seen] = connect({ gather: true });
  await Promise.all(['x', 'y', 'z'].map((lane) => client.schedule('c', { ...job, id: 'a', lane })));

  const sent = seen.flatMap(({ body }) => body).map((call) => call.create ?? call);
  assert.deepEqual(sent.map(({ id, lane }) => `${id} ${lane.key}`).sort(), ['{x}a x', '{y}a y', '{z}a z']);
  assert.ok(seen.some(({ line }) => line.endsWith('/gather')));
});

test('a lane keeps its limits, an empty key is left to the node, and no lane means no field', async () => {
  const [client, seen] = connect();
  await client.scheduleMany('c', [{ key: 'k', gap_ms: 0.5 }, { concurrency: 2 }, '', null].map((lane) => ({ ...job, lane })));

  assert.deepEqual(
    seen[0].body.map(({ lane }) => lane), [{ key: 'k', gap_ms: 1 }, { concurrency: 2 }, { key: '' }, undefined]);
});

test('a key that is a number and a throttle without a delay are refused before any request', async () => {
  const [client, seen] = connect();
  await assert.rejects(client.schedule('c', { ...job, lane: 7 }), /key of a lane/);
  await assert.rejects(client.throttle('c', { id: 'a', route: 'hook', trigger_time: 1 }), /delay_ms/);
  assert.deepEqual(seen, []);
});

test('the limits of a lane are set, read and removed', async () => {
  const [client, seen] = connect();
  await client.setLaneLimits('c', 'k', { gap_ms: 0.5 });
  await client.getLane('c', 'k');
  await client.removeLaneLimits('c', 'k');

  assert.deepEqual(seen.map(({ line }) => line), ['PUT', 'GET', 'DELETE'].map((method) => `${method} /lane/default/c/k`));
  assert.deepEqual(seen[0].body, { gap_ms: 1 });
});

test('a schedule runs only if it is idle on request', async () => {
  const [client, seen] = connect();
  await client.schedules('c').run('s');
  await client.schedules('c').run('s', { ifIdle: true });
  await client.schedules('c').run('s', { ifIdle: false });

  assert.deepEqual(seen.map(({ line }) => line.split('/').at(-1)), ['run', 'run?if_idle=true', 'run?if_idle=false']);
});

test('the other operations of flow control send their parameters in whole milliseconds', async () => {
  const [client, seen] = connect();
  await client.debounce('c', { ...job, id: 'a' }, 0);
  await client.giveUp('c', 'a');
  await client.listLanes(3);
  await client.getForecast({ window_ms: 1_000.5, route: 'hook' });
  await client.listOverdueSchedules().next();
  await client.schedules('c').patch('s', { alert: { after_ms: 1_000.5, route: 'hook' } });

  assert.deepEqual(seen.slice(0, -1).map(({ line }) => line), [
    'PUT /job/default/c/a?debounce=true&wait_max_ms=0',
    'POST /job/default/c/a/give-up',
    'GET /count/default/lanes?limit=3',
    'GET /count/default/forecast?window_ms=1001&route=hook',
    'GET /schedule/default?limit=50&overdue=true',
  ]);
  assert.deepEqual(seen.at(-1).body, { alert: { after_ms: 1_001, route: 'hook' } });
});
