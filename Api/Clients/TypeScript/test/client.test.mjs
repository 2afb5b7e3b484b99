import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchError, Postpone, RetryLater, TimeMachine } from '../dist/index.js';

const job = { route: 'hook', delay_ms: 0, meta: 1 };
const responds = (status, body, headers) => () => new Response(JSON.stringify(body), { status, headers });
const refuses = (status, code, headers) => responds(status, { error: 'No.', code, details: {} }, headers);
const fails = (code) => () => Promise.reject(new TypeError('fetch failed', { cause: { code } }));
const created = responds(201, { id: 'a', version: 1 });

/** Returns a client whose nodes give the prepared responses, and whose pauses take no real time. */
function connect(t, script, options = {}) {
  const seen = [];
  let now = 0;
  t.mock.method(performance, 'now', () => now);
  t.mock.method(globalThis, 'setTimeout', (run, ms) => ms < 10_000 && setImmediate(() => ((now += ms), run())) && 0);
  const fetch = async (url, init) => {
    seen.push({ url, body: init.body, host: new URL(url).host, key: init.headers.get('idempotency-key'), headers: init.headers, at: now });
    return script[Math.min(seen.length, script.length) - 1]();
  };
  return [new TimeMachine({ urls: 'http://a, http://b', fetch, ...options }), seen];
}

test('an unknown outcome is repeated on the other node with the same key', async (t) => {
  const script = [fails('ECONNRESET'), refuses(503, 'E017'), responds(504, 'proxy'), created];
  const [client, seen] = connect(t, script, { traceparent: () => 'the-trace' });
  await client.schedule('c', job);
  await client.schedule('c', job);
  assert.notEqual(seen[0].host, seen[1].host);
  assert.deepEqual(seen.map((request) => request.key === seen[0].key), [true, true, true, true, false]);
  assert.equal(seen[0].headers.get('traceparent'), 'the-trace');
});

test('a path with a slash in a name is repeated in a header, and the state of the trace is sent', async (t) => {
  const [client, seen] = connect(t, [created], { tracestate: () => 'a=1' });
  await client.schedule('y/../x', job);
  await client.schedule('x', job);
  assert.deepEqual(seen.map(({ headers }) => headers.get('time-machine-path')), ['/job/default/y%2F..%2Fx', null]);
  assert.equal(seen[0].headers.get('tracestate'), 'a=1');
});

test('an overloaded cluster gets no request before its Retry-After', async (t) => {
  const [client, seen] = connect(t, [refuses(429, 'E015', { 'retry-after': '7' }), created]);
  await client.schedule('c', job);
  assert.equal(Math.floor(seen[1].at / 1_000), 7);
});

test('a change that may have happened is not repeated after the cluster forgets its key', async (t) => {
  const [client, seen] = connect(t, [fails('ECONNRESET'), fails('ECONNREFUSED')], { retryForMs: 600_000 });
  await assert.rejects(client.schedule('c', job), { mayHaveTakenEffect: true });
  assert.ok(seen.at(-1).at > 40_000 && seen.at(-1).at <= 45_000);
});

test('a missing route after a lost response does not prove that nothing was changed', async (t) => {
  const [client] = connect(t, [fails('ECONNRESET'), refuses(404, 'E010')]);
  await assert.rejects(client.schedule('c', job), { code: 'E010', mayHaveTakenEffect: true });
});

test('a change that was never sent is reported as such', async (t) => {
  const [client] = connect(t, [fails('ECONNREFUSED')]);
  await assert.rejects(client.schedule('c', job), { name: 'TimeMachineError', mayHaveTakenEffect: false });
});

test('a node that hangs for the whole time does not keep the other one from being tried', async (t) => {
  const hangs = () => new Promise((resolve) => setTimeout(resolve, 9_000)).then(fails('UND_ERR_CONNECT_TIMEOUT'));
  const [client] = connect(t, [hangs, created], { retryForMs: 1_000 });
  assert.equal((await client.schedule('c', job)).id, 'a');
});

test('a key is not created twice', async (t) => {
  const [client, seen] = connect(t, [fails('ECONNREFUSED'), fails('ECONNRESET'), created]);
  await assert.rejects(client.api.POST('/key', { body: { name: 'a', scopes: [] } }), { mayHaveTakenEffect: true });
  assert.equal(seen.length, 2);
});

test('a response that is not from a node is never a result', async (t) => {
  const [client] = connect(t, [responds(404, 'not found'), responds(200, { status: 'ok' })]);
  await assert.rejects(client.cancel('c', 'a'), { status: 404, code: undefined });
  await assert.rejects(client.cancel('c', 'a'), { status: 200, mayHaveTakenEffect: true });
});

test('the response of another operation or service is no result', async (t) => {
  const [client] = connect(t, [responds(200, { id: 'a' }), responds(200, { cursor: null }), responds(200, { status: 'UP' })]);
  await assert.rejects(client.schedule('c', job), { status: 200 });
  await assert.rejects(client.schedule('c', job), { status: 200 });
  await assert.rejects(client.api.POST('/cluster/join', { body: { node_id: 'a' } }), { status: 200 });
});

test('a change with an internal error may have happened, and is not repeated', async (t) => {
  const [client] = connect(t, [refuses(500, 'E017'), created]);
  await assert.rejects(client.schedule('c', job), { status: 500, mayHaveTakenEffect: true });
});

test('a cancel that is too late has an outcome', async (t) => {
  const late = responds(409, { error: 'No.', code: 'E006', details: { state: 'delivered' } });
  const [client] = connect(t, [late, refuses(404, 'E002')]);
  assert.deepEqual([await client.cancel('c', 'a'), await client.cancel('c', 'a')], ['delivered', 'not_found']);
});

test('a refused job of a batch is an error', async (t) => {
  const [client] = connect(t, [responds(200, { results: [{ status: 201 }, { status: 400, code: 'E001' }] })]);
  await assert.rejects(client.scheduleMany('c', [job, job]), (error) => error instanceof BatchError && error.mayHaveTakenEffect);
});

test('an id that would change the path is refused', async (t) => {
  const [client, seen] = connect(t, [created]);
  for (const id of ['', '.', '..', undefined]) await assert.rejects(client.cancel('c', id), TypeError);
  assert.equal(seen.length, 0);
});

const conflict = (status, code, state) => responds(status, { error: 'No.', code, details: { version: 7, state } }, { 'retry-after': '60' });
const [full, mismatch] = [conflict(429, 'E009', 'scheduled'), conflict(412, 'E004', 'scheduled')];
const timer = { ...job, id: 'a' };
const guardsOf = (seen) => seen.map(({ key, headers }) => (key ? 'key' : headers.get('if-match')));

test('a job without room for a key is changed at its version at once, and a lost request is repeated', async (t) => {
  const [client, seen] = connect(t, [full, fails('ECONNRESET'), created], { retryForMs: 600_000 });
  await client.set('c', timer);
  assert.deepEqual(guardsOf(seen), ['key', '"7"', '"7"']);
});

for (const [name, script, guards] of [
  ['a mismatch after a lost response', [full, fails('ECONNRESET'), mismatch], ['key', '"7"', '"7"']],
  ['a lost response after a mismatch', [full, mismatch, fails('ECONNRESET')], ['key', '"7"', null]],
  ['a full job after a lost response', [fails('ECONNRESET'), full], ['key', 'key']],
]) {
  test(`${name} leaves the outcome of a set unknown`, async (t) => {
    const [client, seen] = connect(t, [...script, created]);
    await assert.rejects(client.set('c', timer), { mayHaveTakenEffect: true, isTransient: true });
    assert.deepEqual(guardsOf(seen), guards);
  });
}

test('a schedule without room for a key is changed without one', async (t) => {
  const refusal = responds(429, { error: 'No.', code: 'E009' }, { 'retry-after': '60' });
  const [client, seen] = connect(t, [refusal, responds(200, { status: 'ok', id: 'a' })]);
  assert.equal(await client.schedules('c').delete('a'), true);
  assert.deepEqual(guardsOf(seen), ['key', null]);
});

test('the key of a caller is never dropped', async (t) => {
  const [client] = connect(t, [full, created]);
  const params = { path: { db: 'd', collection: 'c', id: 'a' }, header: { 'Idempotency-Key': 'mine' } };
  await assert.rejects(client.api.PUT('/job/{db}/{collection}/{id}', { params, body: job }), { code: 'E009' });
});

test('a set gives up if others keep changing the job', async (t) => {
  const [client, seen] = connect(t, [conflict(409, 'E005', 'retrying')]);
  await assert.rejects(client.set('c', timer), { code: 'E005' });
  assert.equal(seen.length, 8);
});

test('everyday values are converted, and those that would select more jobs are refused', async (t) => {
  const [client, seen] = connect(t, [created]);
  await client.schedule('c', { route: 'r', delay_ms: 0.5, meta: { id: 2n ** 63n, tags: { a: ',' } } });
  assert.equal(seen[0].body, '{"route":"r","delay_ms":1,"meta":{"id":9223372036854775808,"tags":{"a":","}}}');
  await assert.rejects(client.cancelAll('customer', undefined), TypeError);
  await assert.rejects(client.operations().start({ action: 'delete', filter: { route: 'r', due_to: new Date(NaN) } }), TypeError);
});

test('a search continues after an empty page', async (t) => {
  const [client, seen] = connect(t, [responds(200, { jobs: [], cursor: 'next' }), responds(200, { jobs: [timer], cursor: null })]);
  assert.deepEqual((await client.search({ route: 'r' }).next()).value, timer);
  assert.equal(new URL(seen[1].url).search, '?route=r&limit=250&cursor=next');
});

test('events report a gap, and no cursor skips an event', async (t) => {
  const [client] = connect(t, [responds(200, { events: [], gap: true, cursor: '1' }), responds(200, { events: [job, job], cursor: '2' })]);
  const events = [];
  for await (const event of client.events({}, '0')) if (events.push(event) === 3) break;
  assert.deepEqual(events, [{ cursor: '1' }, { job, cursor: '1' }, { job, cursor: '2' }]);
});

for (const [method, ...args] of [['move', 'a', { delay_ms: 1 }], ['replace', timer]]) {
  test(`a plain ${method} without a key gets no If-Match, and is not repeated`, async (t) => {
    const [client, seen] = connect(t, [full, fails('ECONNRESET'), created]);
    await assert.rejects(client[method]('c', ...args), { mayHaveTakenEffect: true });
    assert.deepEqual(guardsOf(seen), ['key', null]);
  });
}

test('a bulk operation refuses a condition without a value', async (t) => {
  const [client] = connect(t, [created]);
  for (const route of [undefined, null]) {
    await assert.rejects(client.operations().start({ action: 'delete', filter: { collection: 'c', route } }), /'route' has no value/);
  }
});

test('a cancel by tag is direct until a try may have taken effect, and needs no read once it is done', async (t) => {
  const direct = [];
  const script = [fails('ECONNREFUSED'), refuses(503, 'E017'), responds(200, { action: 'cancel', state: 'done', changed: 5 })];
  const [client, seen] = connect(t, script.map((step) => () => (direct.push(seen.at(-1).headers.get('time-machine-direct')), step())));
  assert.equal((await client.cancelAll('customer', '7')).changed, 5);
  assert.deepEqual(direct, ['true', 'true', 'repeat']);
});

test('a cancel by tag keeps the warning of its start', async (t) => {
  const [client] = connect(t, [responds(201, { id: 'a', state: 'running', warning: 'low' }), responds(200, { id: 'a', state: 'done' })]);
  assert.equal((await client.cancelAll('customer', '7')).warning, 'low');
});

test('a cancel by tag fails if its operation is stopped', async (t) => {
  const [client] = connect(t, [responds(200, { id: 'a', action: 'cancel', state: 'stopped' })]);
  await assert.rejects(client.cancelAll('customer', '7'), { details: { operation: 'a' }, mayHaveTakenEffect: true, isTransient: false });
});

test('a set while the old job runs becomes a debounce, and says so', async (t) => {
  const [client, seen] = connect(t, [conflict(409, 'E005', 'retrying'), conflict(409, 'E005', 'claimed'), created]);
  assert.equal(await client.set('c', timer), 'replaced_while_running');
  assert.deepEqual([new URL(seen[2].url).search, seen[2].headers.get('if-match')], ['?debounce=true', null]);
});

test('the wait for an operation that is not done throws', async (t) => {
  const [client] = connect(t, [responds(200, { id: 'a', action: 'cancel', state: 'incomplete' })]);
  await assert.rejects(client.operations().wait('a'), { message: /a is incomplete/, details: { operation: 'a' } });
});

test('a time or a duration that is not finite is refused', async (t) => {
  const [client, seen] = connect(t, [created]);
  for (const value of [Infinity, -Infinity, NaN]) {
    for (const fields of [{ delay_ms: value }, { trigger_time: value }, { expire_after_ms: value }, { lane: { key: 'k', gap_ms: value } }]) {
      await assert.rejects(client.set('c', { ...timer, ...fields }), /must be a finite number/);
    }
    await assert.rejects(client.move('c', 'a', { delay_ms: value }), /delay_ms must be a finite number/);
    await assert.rejects(client.debounce('c', timer, value), /wait_max_ms must be a finite number/);
    await assert.rejects(client.operations().start({ action: 'move', all: true, by_ms: value }), /by_ms must be a finite number/);
    assert.throws(() => new RetryLater(value), /must be a finite number/);
    assert.throws(() => new Postpone(value), /must be a finite number/);
  }
  assert.equal(seen.length, 0);
});

const missing = refuses(404, 'E002');
const counts = (total, exact = true) => responds(200, { total, states: {}, exact });

for (const [method, ...args] of [['get'], ['cancel'], ['run'], ['giveUp'], ['redrive'], ['replay'], ['move', { delay_ms: 1 }]]) {
  test(`a ${method} without the key of the job's lane throws`, async (t) => {
    const [client, seen] = connect(t, [created, missing, counts(1)]);
    await client.schedule('c', { ...timer, lane: 'k' });
    await assert.rejects(client[method]('c', 'a', ...args), /Pass the lane's key/);
    assert.equal(new URL(seen[2].url).search, '?collection=c&id_prefix=%7B&lane_id=a');
  });
}

test('a job is missing only if no lane can have it', async (t) => {
  const script = [created, missing, counts(0), missing, missing, missing, counts(0), missing, counts(0, false), missing, refuses(403, 'E025')];
  const [client] = connect(t, script);
  await client.set('c', { ...timer, lane: 'k' });
  for (const [collection, id] of [['other', 'a'], ['c', '{k}b'], ['c', { id: 'a', lane: null }], ['c', 'b']]) {
    assert.equal(await client.cancel(collection, id), 'not_found');
  }
  await assert.rejects(client.cancel('c', 'b'), /Pass the lane's key/);
  await assert.rejects(client.cancel('c', 'b'), /Pass the lane's key/);
});

test('a miss looks once for lanes that another process has written', async (t) => {
  const [client] = connect(t, [missing, counts(1), missing, counts(0), missing]);
  await assert.rejects(client.cancel('c', 'a'), /Pass the lane's key/);
  assert.equal(await client.cancel('other', 'a'), 'not_found');
  assert.equal(await client.cancel('other', 'b'), 'not_found');
});

test('a finished job does not hide one with the same id in a lane', async (t) => {
  const [client] = connect(t, [created, conflict(409, 'E006', 'delivered'), counts(1)]);
  await client.set('c', { ...timer, lane: 'k' });
  await assert.rejects(client.cancel('c', 'a'), /Pass the lane's key/);
});

/** Returns a client whose node accepts batches until it has `storedMax` jobs, and the jobs of each request. */
function connectForBatches(storedMax = Infinity) {
  const sizes = [];
  const fetch = async (url, init) => {
    if (sizes.reduce((sum, size) => sum + size, 0) >= storedMax) return refuses(403, 'E025')();
    const results = JSON.parse(init.body).map(({ id }, index) => ({ index, status: 201, id }));
    sizes.push(results.length);
    return responds(200, { results })();
  };
  return [new TimeMachine({ urls: 'http://a', fetch }), sizes];
}

function* jobsOf(count, fieldsOf = () => ({})) {
  for (let number = 0; number < count; number++) yield { ...job, id: `${number}`, ...fieldsOf(number) };
}

test('a long batch is read and sent a page at a time', async () => {
  const [client, sizes] = connectForBatches();
  const sentCounts = new Set();
  const results = await client.scheduleMany('c', jobsOf(25_000, () => void sentCounts.add(sizes.length)));
  assert.deepEqual([sizes, [...sentCounts]], [[10_000, 10_000, 5_000], [0, 1, 2]]);
  assert.ok(results.length === 25_000 && results.every(({ index, id }, position) => index === position && +id === position));
});

test('large jobs make the pages shorter', async () => {
  const [client, sizes] = connectForBatches();
  await client.scheduleMany('c', [...jobsOf(100, () => ({ meta: 'é'.repeat(100_000) }))]);
  assert.deepEqual(sizes, [83, 17]);
});

for (const [name, storedMax, fieldsOf, count, code] of [
  ['a job that cannot be built', Infinity, (number) => (number === 11_000 ? { delay_ms: NaN } : {}), 25_000, 'E001'],
  ['a sequence that throws', Infinity, (number) => assert.notEqual(number, 11_000), 11_001, 'E001'],
  ['a request that fails', 10_000, undefined, 25_000, 'E025'],
]) {
  test(`${name} halfway ends a batch with a result for each job`, async () => {
    const [client, sizes] = connectForBatches(storedMax);
    const error = await client.scheduleMany('c', jobsOf(25_000, fieldsOf)).catch((failure) => failure);
    assert.ok(error instanceof BatchError && error.cause instanceof Error);
    assert.deepEqual([sizes, error.results.length], [[10_000], count]);
    assert.ok(error.results.every((result, index) => result.index === index && result.code === (index < 10_000 ? undefined : code)));
  });
}

test('a timer that is set by its full id stays in its lane', async (t) => {
  const [client, seen] = connect(t, [responds(200, { id: '{k}a', lane: { key: 'k', concurrency: 4 } }), created, missing, created]);
  for (const id of ['{k}a', '{k}b']) await client.set('c', { ...timer, id });
  assert.deepEqual([seen[1], seen[3]].map((request) => request && JSON.parse(request.body).lane), [{ key: 'k' }, undefined]);
});
