import assert from 'node:assert/strict';
import { EventEmitter, on } from 'node:events';
import { test } from 'node:test';
import { TimeMachine } from '../dist/index.js';

const jobOf = (id) => ({ lease: id, collection: 'c', id, meta: 1, lease_ms: 5_000, timeout_ms: 3_600_000 });

/** A running worker. The test answers each of its requests, and moves its clock. */
class Run {
  stop = new AbortController();
  #nowMs = 1;
  #events = new EventEmitter();
  #open = new Map(['pull', 'extend', 'settle', 'warning'].map((name) => [name, on(this.#events, name)]));

  constructor(t) {
    t.mock.method(performance, 'now', () => this.#nowMs);
    t.mock.method(process.hrtime, 'bigint', () => 0n);
    const fetch = (url, init) => this.#serve(new URL(url), init);
    const options = { slots: 2, signal: this.stop.signal, onError: (text) => this.#events.emit('warning', text) };
    const ended = new TimeMachine({ urls: 'http://a,http://b', fetch }).work('r', () => undefined, options);
    t.after(() => {
      this.stop.abort();
      return ended;
    });
  }

  async next(name) {
    return (await this.#open.get(name).next()).value[0];
  }

  give(ids, { awaitsReceipts = true, afterMs } = {}) {
    return this.#answer('pull', { jobs: ids.map(jobOf), awaits_receipts: awaitsReceipts }, afterMs);
  }

  confirm(statuses, afterMs) {
    return this.#answer('extend', { results: statuses.map((status) => ({ status, lease_ms: 5_000 })) }, afterMs);
  }

  async assertReported(lease, outcome) {
    const settle = await this.#answer('settle', { results: [{ status: 'settled' }] });
    assert.deepEqual(settle.body.jobs, [{ lease, outcome }]);
  }

  async #answer(action, body, afterMs = 0) {
    const request = await this.next(action);
    this.#nowMs += afterMs;
    request.respond(body);
    return request;
  }

  async #serve({ host, pathname }, init) {
    const action = pathname.split('/').at(-1);
    const header = init.headers.get('time-machine-receipts');
    if (action === 'pull' && this.stop.signal.aborted) return Response.json({ jobs: [] });
    return Response.json(await new Promise((respond, fail) => {
      if (action === 'pull') this.stop.signal.addEventListener('abort', () => respond({ jobs: [] }));
      this.#events.emit(action, { host, header, body: JSON.parse(init.body), respond, fail });
    }));
  }
}

for (const [status, outcome] of [['held', 'done'], ['cancelled', 'release'], ['timed_out', 'release']]) {
  test(`a job whose receipt says ${status} is reported as ${outcome}, and a lost one is dropped`, async (t) => {
    const run = new Run(t);
    const pull = await run.give(['lost', 'a']);
    const receipt = await run.confirm(['lost', status]);
    assert.deepEqual([pull.header, receipt.header, receipt.host], ['true', 'true', pull.host]);
    assert.equal(receipt.body.lease_ms, undefined);
    await run.assertReported('a', outcome);
  });
}

test('a held job runs while the receipt of another is repeated on the next node', async (t) => {
  const run = new Run(t);
  await run.give(['a', 'b']);
  const first = await run.confirm(['unavailable', 'held']);
  await run.assertReported('b', 'done');
  const second = await run.confirm(['held']);
  assert.notEqual(first.host, second.host);
  assert.deepEqual(second.body.leases, ['a']);
  await run.assertReported('a', 'done');
});

test('a receipt leaves a node that fails', async (t) => {
  const run = new Run(t);
  await run.give(['a']);
  const failed = await run.next('extend');
  failed.fail(new Error('no response'));
  assert.notEqual((await run.confirm(['held'])).host, failed.host);
  await run.assertReported('a', 'done');
});

test('a job does not begin on a response that has used up half of its lease', async (t) => {
  const run = new Run(t);
  await run.give(['a']);
  await run.confirm(['held'], 2_500);
  await run.confirm(['cancelled']);
  await run.assertReported('a', 'release');
});

test('a job whose receipt gets no result is released', async (t) => {
  const run = new Run(t);
  await run.give(['a']);
  await run.confirm(['unavailable'], 5_000);
  await run.assertReported('a', 'release');
});

test('a stop releases the jobs that wait for their receipt', async (t) => {
  const run = new Run(t);
  await run.give(['a']);
  const receipt = await run.next('extend');
  run.stop.abort();
  receipt.respond({ results: [{ status: 'held', lease_ms: 5_000 }] });
  await run.assertReported('a', 'release');
});

test('a worker whose receipts are too late pulls without them for a minute', async (t) => {
  const run = new Run(t);
  for (const id of ['a', 'b']) {
    assert.equal((await run.give([id])).header, 'true');
    await run.confirm(['lost']);
  }
  assert.match(await run.next('warning'), /without receipts/);
  await run.give([]);
  assert.equal((await run.give([], { afterMs: 60_000 })).header, null);
  assert.equal((await run.give([])).header, 'true');
});

test('the jobs of a slow plain pull are extended before they begin', async (t) => {
  const run = new Run(t);
  await run.give(['lost', 'a'], { awaitsReceipts: false, afterMs: 3_000 });
  await run.confirm(['lost', 'held']);
  await run.assertReported('a', 'done');
});
