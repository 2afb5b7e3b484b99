import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { GiveUp, RetryLater, TimeMachine } from '../dist/index.js';

const jobOf = (id, fields) => ({ lease: id, collection: 'c', id, meta: 1, lease_ms: 600_000, timeout_ms: 3_600_000, ...fields });

/** Runs a worker against a node that has the jobs, until all of them are settled. Returns what the node has seen. */
async function work(jobs, handler, { extended = 'held', settled = [], ...options } = {}) {
  const seen = { maxes: [], settlements: [], errors: [] };
  const stop = new AbortController();
  let leftCount = jobs.length;
  const fetch = async (url, init) => {
    const body = JSON.parse(init.body);
    if (url.endsWith('/extend')) return Response.json({ results: body.leases.map(() => ({ status: extended })) });
    if (url.endsWith('/settle')) {
      const status = settled.shift() ?? 'settled';
      seen.settlements.push(...body.jobs);
      leftCount -= status === 'unavailable' ? 0 : body.jobs.length;
      if (leftCount === 0) stop.abort();
      return Response.json({ results: body.jobs.map(() => ({ status })) });
    }
    seen.maxes.push(body.max);
    if (jobs.length === 0 && !stop.signal.aborted) await once(stop.signal, 'abort');
    return Response.json({ jobs: jobs.splice(0, body.max) });
  };
  const onError = (text) => seen.errors.push(text);
  await new TimeMachine({ urls: 'http://a', fetch })
    .work('r', (job, signal) => handler(job, signal, stop), { signal: stop.signal, onError, ...options });
  return seen;
}

const untilAborted = (job, signal) => once(signal, 'abort').then(() => signal.throwIfAborted());

test('each way in which a handler ends becomes a report', async () => {
  const errors = { fails: new Error('no address \ud800'), never: new GiveUp('gone'), later: new RetryLater(1e12, 'busy') };
  const { settlements } = await work(['done', 'fails', 'never', 'later'].map((id) => jobOf(id)), (job) => {
    if (errors[job.id]) throw errors[job.id];
  });
  assert.deepEqual(settlements.sort((a, b) => a.lease.localeCompare(b.lease)), [
    { lease: 'done', outcome: 'done' },
    { lease: 'fails', outcome: 'retry', error: 'no address \ufffd' },
    { lease: 'later', outcome: 'retry', error: 'busy', delay_ms: 86_400_000 },
    { lease: 'never', outcome: 'dead', error: 'gone' },
  ]);
});

test('a worker asks only for its free slots', async () => {
  const last = new AbortController();
  const handler = (job) => (job.id === 'slow' ? once(last.signal, 'abort') : job.id === 'last' && last.abort());
  const { maxes } = await work(['slow', 'a', 'b', 'last'].map((id) => jobOf(id)), handler, { slots: 2 });
  assert.deepEqual(maxes.slice(0, 3), [2, 1, 1]);
});

test('a cancel aborts the handler, and the report says why', async () => {
  const { settlements } = await work([jobOf('a')], untilAborted, { extended: 'cancelled' });
  assert.match(settlements[0].error, /a client has cancelled it/);
});

test('a handler is aborted when its lease cannot be extended', async () => {
  const { settlements } = await work([jobOf('a', { lease_ms: 1 })], untilAborted, { extended: 'unavailable' });
  assert.match(settlements[0].error, /its lease may have lapsed/);
});

test('a report is repeated until the cluster has it', async () => {
  const { settlements, errors } = await work([jobOf('a')], () => undefined, { settled: ['unavailable', 'lost'] });
  assert.equal(settlements.length, 2);
  assert.match(errors[0], /c\/a is done, but its lease was lost/);
});

test('a stopping worker aborts the jobs that outlast its patience, and reports them', async () => {
  const handler = (job, signal, stop) => (stop.abort(), untilAborted(job, signal));
  const { settlements } = await work([jobOf('a')], handler, { stopWithinMs: 0 });
  assert.match(settlements[0].error, /the worker stops/);
});

test('a worker whose key is refused ends with the error', async () => {
  const fetch = async () => Response.json({ error: 'No.', code: 'E013' }, { status: 403 });
  await assert.rejects(new TimeMachine({ urls: 'http://a', fetch }).work('r', () => undefined), { code: 'E013' });
});

test('a lease is extended while its handler blocks the event loop', async (t) => {
  const extended = new Int32Array(new SharedArrayBuffer(4));
  const node = new Worker(`
    const { parentPort, workerData: { extended, job } } = require('node:worker_threads');
    const jobs = [job];
    const server = require('node:http').createServer((request, response) => {
      if (request.url.endsWith('/extend')) Atomics.store(extended, 0, 1), Atomics.notify(extended, 0);
      response.end(JSON.stringify({ jobs: jobs.splice(0), results: [{ status: 'held', lease_ms: 600000 }] }));
    }).listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));
  `, { eval: true, workerData: { extended, job: jobOf('a') } });
  t.after(() => node.terminate());
  const [port] = await once(node, 'message');
  const stop = new AbortController();
  const handler = () => (Atomics.wait(extended, 0, 0, 120_000), stop.abort());
  await new TimeMachine({ urls: `http://127.0.0.1:${port}` }).work('r', handler, { signal: stop.signal });
  assert.equal(extended[0], 1);
});
