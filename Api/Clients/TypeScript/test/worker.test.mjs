import assert from 'node:assert/strict';
import { beforeEach, test } from 'node:test';
import { Decline, Done, GiveUp, jobContext, Postpone, RetryLater } from '../dist/index.js';
import { FakeNode, forever, jobOf, mockClock, page, refusal, until, untilAborted } from './fake-node.mjs';

let advance;
beforeEach((t) => {
  advance = mockClock(t);
});

const errors = {
  fails: new Error('no address \ud800'),
  never: new GiveUp('gone'),
  later: new RetryLater(1e12, 'busy'),
  postponed: new Postpone(0),
  declined: new Decline('unknown type'),
};
const throwById = (job) => {
  if (errors[job.id]) throw errors[job.id];
};

test('each way in which a handler ends becomes a report', async (t) => {
  const node = new FakeNode();
  const ids = ['done', ...Object.keys(errors)];
  node.give(...ids.map((id) => jobOf(id)));
  node.start(t, throwById);
  const reports = await Promise.all(ids.map((id) => node.reportOf(id)));
  assert.deepEqual(reports.map((report) => [report.outcome, report.error_type, report.delay_ms]), [
    ['done', undefined, undefined],
    ['retry', 'Error', undefined],
    ['dead', 'GiveUp', undefined],
    ['retry', 'RetryLater', 86_400_000],
    ['postpone', undefined, 1_000],
    ['decline', undefined, undefined],
  ]);
  assert.match(reports[1].error_stack, /^at .*worker\.test\.mjs/);
  assert.doesNotMatch(reports[1].error_stack, /\/dist\/|node:async_hooks/);
  assert.match(node.bodies.settle[0].worker, new RegExp(`-${process.pid}$`));
});

test('a delay of more than a day is cut, and the log says so', async (t) => {
  const node = new FakeNode();
  const worker = node.start(t, (job) => Promise.reject(new Postpone(job.meta * 86_400_000)));
  node.give(jobOf('day', { meta: 1 }));
  await node.reportOf('day');
  assert.deepEqual(worker.lines, []);

  node.give(jobOf('week', { meta: 7 }));

  assert.equal((await node.reportOf('week')).delay_ms, 86_400_000);
  assert.match(worker.lines.join(), /c\/week runs again after a day/);
});

test('a handler is aborted after an extend that says cancelled, and the report says why', async (t) => {
  const node = Object.assign(new FakeNode(), { extended: 'cancelled' });
  node.give(jobOf('a'));
  node.start(t, (job, signal) => (advance(1_000), untilAborted(job, signal)));
  assert.match((await node.reportOf('a')).error, /a client has cancelled it/);
});

test('a job is postponed if no node confirms its lease after a stall', async (t) => {
  const node = Object.assign(new FakeNode(), { extended: 'unavailable' });
  node.give(jobOf('a'));
  node.start(t, (job, signal) => (advance(700_000), untilAborted(job, signal)));
  await until(() => node.bodies.extend.length > 0);
  assert.deepEqual(node.reports, []);

  await until(() => (advance(20), node.reports.length > 0));
  const report = await node.reportOf('a');
  assert.match(report.error, /its lease may have lapsed/);
  assert.equal(report.outcome, 'postpone');
});

for (const isConfirmed of [false, true]) {
  test(`a series of stalls ${isConfirmed ? 'keeps a job if a' : 'stops a job if no'} node confirms it`, async (t) => {
    const node = new FakeNode();
    for (let count = 0; count < 100; count++) {
      const result = isConfirmed && count % 5 === 0 ? { status: 'held', lease_ms: 2_000 } : { status: 'unavailable' };
      node.script.extend.push(Response.json({ results: [result] }));
    }
    node.give(jobOf('a', { lease_ms: 3_000 }));
    node.start(t, async (job, signal) => {
      for (let stall = 0; stall < 50; stall++) {
        const count = node.bodies.extend.length;
        advance(1_000);
        await until(() => (advance(1), signal.aborted || node.bodies.extend.length > count));
        signal.throwIfAborted();
      }
    });
    assert.equal((await node.reportOf('a')).outcome, isConfirmed ? 'done' : 'postpone');
  });
}

test('a job without a time limit outlasts a stall of a month', async (t) => {
  const node = new FakeNode();
  node.give(jobOf('a', { timeout_ms: 2 ** 31 - 1 }));
  node.start(t, async (job, signal) => {
    advance(30 * 86_400_000);
    await until(() => node.bodies.extend.length > 0);
    signal.throwIfAborted();
  });
  assert.equal((await node.reportOf('a')).outcome, 'done');
});

test('leases are extended to the renewal after a third of it', async (t) => {
  const node = new FakeNode();
  node.script.extend.push(Response.json({ results: [{ status: 'held', lease_ms: 6_000 }] }));
  node.give(jobOf('a'));
  node.start(t, async () => {
    advance(1_000);
    await until(() => node.bodies.extend.length === 1);
    advance(2_000);
    await until(() => node.bodies.extend.length === 2);
  }, { renewalMs: 6_000 });
  await node.reportOf('a');
  assert.deepEqual(node.bodies.extend.map((body) => body.lease_ms), [6_000, 6_000]);
});

test('a renewal outside its range is refused', async (t) => {
  for (const renewalMs of [999, 3_600_001, NaN]) {
    await assert.rejects(async () => new FakeNode().start(t, forever, { renewalMs }).ended, /renewalMs must be/);
  }
});

const loop = (signal) => until(() => signal.aborted);
const swallow = (job, next) => next().catch(() => undefined);
for (const [name, outcome, handlerOf, middleware] of [
  ['takes the signal', 'postpone', (finish) => (job, signal) => finish(job, signal)],
  ['hides the signal in a rest parameter', 'postpone', () => (...all) => loop(all[1])],
  ['gives the signal a default', 'postpone', () => (job, signal = null) => loop(AbortSignal.any([signal]))],
  ['has a middleware that drops errors', 'postpone', () => untilAborted, [swallow]],
  ['is skipped by its middleware', 'postpone', () => forever, [(job, next, signal) => loop(signal)]],
  ['returns Done', 'done', () => (job, signal) => loop(signal).then(() => Done)],
  ['returns Done inside a middleware', 'done', () => (job, signal) => loop(signal).then(() => Done), [swallow]],
  ['has a middleware that returns Done', 'done', () => untilAborted, [(job, next) => next().catch(() => Done)]],
  ['does not take the signal', 'done', (finish) => (job) => finish(job)],
  ['does not take the signal, unlike its middleware', 'done', (finish) => finish, [(job, next, signal) => next(signal)]],
]) {
  test(`after a stop, the return of a handler that ${name} is reported as ${outcome}`, async (t) => {
    const node = new FakeNode();
    const handler = handlerOf(() => node.reportOf('witness'));
    let begunCount = 0;
    const witness = (job, next, signal) => (begunCount++, job.id === 'a' ? next() : untilAborted(job, signal));
    node.give(jobOf('a'), jobOf('witness'));
    const worker = node.start(t, handler, { stopWithinMs: 0, middleware: [witness, ...middleware ?? []] });
    await until(() => begunCount === 2);

    worker.stop();

    assert.equal((await node.reportOf('a')).outcome, outcome);
  });
}

for (const extended of ['cancelled', 'timed_out', 'lost']) {
  test(`a handler that returns after the status ${extended} has failed, and the log names the remedy`, async (t) => {
    const node = Object.assign(new FakeNode(), { extended });
    node.give(jobOf('a'));
    const worker = node.start(t, (job, signal) => (advance(1_000), loop(signal)));
    assert.equal((await node.reportOf('a')).outcome, 'retry');
    await worker.logged(/c\/a has failed.*return Done/);
  });
}

test('an error during the time to finish costs no attempt, unless the handler gives up', async (t) => {
  const node = new FakeNode();
  const ids = ['fails', 'never', 'later'];
  let begunCount = 0;
  let isStopping = false;
  node.give(...ids.map((id) => jobOf(id)));
  const worker = node.start(t, (job) => (begunCount++, until(() => isStopping).then(() => throwById(job))));
  await until(() => begunCount === ids.length);

  worker.stop();
  isStopping = true;

  const reports = await Promise.all(ids.map((id) => node.reportOf(id)));
  assert.deepEqual(reports.map((report) => report.outcome), ['postpone', 'dead', 'postpone']);
  assert.match(reports[0].error, /the worker stops.*no address/);
});

for (const [end, outcome] of [['its return', 'done'], ['its timeout', 'retry'], ['a stop', 'retry']]) {
  test(`a cancelled handler loses its slot after 5 s, but keeps its lease until ${end}`, async (t) => {
    const node = Object.assign(new FakeNode(), { extended: 'cancelled' });
    let finish;
    node.give(jobOf('a'), jobOf('good'));
    const handler = (job) => job.id === 'a' && new Promise((resolve) => (finish = resolve));
    const worker = node.start(t, handler, { slots: 1, stopWithinMs: 0 });
    await until(() => (advance(100), worker.lines.some((line) => /c\/a is abandoned/.test(line))));
    await node.reportOf('good');
    const extendCount = node.bodies.extend.length;
    advance(5_000);
    await until(() => node.bodies.extend.length > extendCount || node.reports.length > 1);
    assert.deepEqual(node.reports.map((report) => report.lease), ['good']);

    ({ 'its return': finish, 'its timeout': () => advance(3_600_000), 'a stop': worker.stop })[end]();

    assert.equal((await node.reportOf('a')).outcome, outcome);
  });
}

test('an error after a timeout is reported as the timeout', async (t) => {
  const node = new FakeNode();
  node.give(jobOf('a', { timeout_ms: 2_000 }));
  node.start(t, (job, signal) => (advance(2_000), untilAborted(job, signal).catch(() => Promise.reject('closed'))));
  const report = await node.reportOf('a');
  assert.equal(report.error, "The job had to stop, because the route's timeout is over; caused by string: closed");
  assert.equal(report.error_type, 'TimeoutError');
});

test('JSON of the wrong shape is no response, and a finished job whose lease was lost is logged', async (t) => {
  const node = new FakeNode();
  node.script.pull.push(Response.json({ jobs: 'none' }));
  node.script.settle.push(...[[], [{ status: 'unavailable' }], [{ status: 'lost' }]].map((results) => Response.json({ results })));
  node.give(jobOf('a'));
  await node.start(t, () => undefined).logged(/c\/a is done, but its lease was lost/);
  assert.equal(node.reports.length, 3);
});

test('large reports are split into requests that a node accepts', async (t) => {
  const node = new FakeNode();
  const sizes = [];
  const fetch = (url, init) => (sizes.push(Buffer.byteLength(init.body)), node.fetch(url, init));
  const ids = Array.from({ length: 200 }, (_, index) => `j${index}`);
  let begunCount = 0;
  const all = until(() => begunCount === ids.length);
  node.give(...ids.map((id) => jobOf(id)));
  const handler = () => (begunCount++, all.then(() => Promise.reject(new Error('\u0001'.repeat(2_000)))));
  node.start(t, handler, { slots: ids.length }, { urls: 'http://a', fetch });
  await until(() => node.reports.length === ids.length);
  assert.ok(Math.max(...sizes) < 512 * 1024);
});

test('a report is repeated after an error that only looks like a refusal', async (t) => {
  const node = new FakeNode();
  node.script.settle.push(refusal(403, 'firewall'), refusal(404, 'E010'));
  node.give(jobOf('a'));
  const worker = node.start(t, () => undefined);
  await worker.logged(/settles jobs again/);
  assert.equal(node.reports.length, 3);
});

test('a report that a proxy rejects is sent alone, and then without its texts', async (t) => {
  const node = new FakeNode();
  const fetch = (url, init) => (init.body.includes('no address') ? Promise.resolve(page(403)) : node.fetch(url, init));
  let begunCount = 0;
  const all = until(() => begunCount === 3);
  node.give(jobOf('done'), jobOf('fails'), jobOf('never'));
  node.start(t, (job) => (begunCount++, all.then(() => throwById(job))), {}, { urls: 'http://a', fetch });
  assert.deepEqual(await node.reportOf('fails'), { lease: 'fails', outcome: 'retry', error: 'A proxy has refused the error text.' });
  assert.equal((await node.reportOf('done')).outcome, 'done');
  assert.equal((await node.reportOf('never')).error, 'gone');
});

for (const action of ['pull', 'settle']) {
  test(`a worker is unhealthy when each ${action} has failed for 10 s`, async (t) => {
    const node = new FakeNode();
    let isDown = true;
    const fetch = (url, init) => (isDown && url.endsWith(action) ? Promise.resolve(page(502)) : node.fetch(url, init));
    node.give(jobOf('a'));
    const worker = node.start(t, () => undefined, {}, { urls: 'http://a', fetch });
    await until(() => worker.health().status === 'degraded');
    advance(10_000);
    const { status } = worker.health();
    isDown = false;
    assert.equal(status, 'unhealthy');
    await until(() => worker.health().status === 'healthy');
  });
}

test('an abandoned job whose workers have died leaves its turn to another', async (t) => {
  const node = new FakeNode();
  node.give(jobOf('a', { timeout_ms: 2_000, suspect: true }), jobOf('b', { suspect: true }));
  node.start(t, (job, signal) => job.id === 'a' && new Promise(() => {
    signal.addEventListener('abort', () => advance(5_000));
    advance(2_000);
  }), { slots: 1 });
  assert.equal((await node.reportOf('b')).outcome, 'done');
});

test('a worker whose key is refused rejects, and stays unhealthy', async (t) => {
  const node = new FakeNode();
  node.script.pull.push(refusal(401, 'E024'));
  const worker = node.start(t, () => undefined);
  await assert.rejects(worker.ended, { name: 'TimeMachineError', code: 'E024' });
  assert.equal(worker.health().status, 'unhealthy');
});

test('an embedded worker is degraded by a failure, unhealthy after a refusal, and then recovers', async (t) => {
  const node = new FakeNode();
  const statuses = [];
  node.script.pull.push(refusal(404, 'E010'), refusal(403, 'E025'));
  const worker = node.start(t, forever, { embedded: true, onError: () => statuses.push(worker.health().status) });
  await until(() => statuses.length === 3);
  assert.deepEqual(statuses, ['degraded', 'unhealthy', 'healthy']);
});

test('a handler that hangs is abandoned, its job is declined, and its late success still counts', async (t) => {
  const node = new FakeNode();
  let finish;
  node.give(jobOf('a', { timeout_ms: 2_000 }), jobOf('again', { webhook_id: 'a' }), jobOf('good'));
  const worker = node.start(t, (job, signal) => job.id === 'a' && new Promise((resolve) => {
    finish = () => resolve(Done);
    signal.addEventListener('abort', () => advance(5_000));
    advance(2_000);
  }), { slots: 1 });

  assert.match((await node.reportOf('a')).error, /timeout is over/);
  assert.equal((await node.reportOf('again')).outcome, 'decline');
  assert.equal((await node.reportOf('good')).outcome, 'done');
  assert.match(worker.lines[0], /c\/a is abandoned/);
  assert.equal(worker.health().status, 'unhealthy');

  finish();
  assert.equal((await node.reportOf('a', 1)).outcome, 'done');
  assert.equal(worker.health().status, 'healthy');
});

test('a process runs only one job at a time that the node suspects', async (t) => {
  const [first, second] = [new FakeNode(), new FakeNode()];
  const handler = (job) => {
    if (job.id !== 'a') return undefined;
    second.give(jobOf('b', { suspect: true }), jobOf('c', { lapses: 3 }));
    return second.reportOf('c');
  };
  first.give(jobOf('a', { suspect: true }));
  for (const node of [first, second]) node.start(t, handler);
  await first.reportOf('a');
  second.give(jobOf('d', { suspect: true }));
  await second.reportOf('d');
  assert.deepEqual(second.reports.map((report) => report.outcome), ['decline', 'done', 'done']);
});

test('a suspect job is postponed as soon as its worker stops', async (t) => {
  const node = new FakeNode();
  let hasBegun = false;
  node.give(jobOf('a', { suspect: true }));
  const handler = (_job, signal) => ((hasBegun = true), until(() => signal.aborted));
  const worker = node.start(t, handler, { stopWithinMs: 3_600_000 });
  await until(() => hasBegun);

  worker.stop();

  assert.equal((await node.reportOf('a')).outcome, 'postpone');
});

test('a second suspect job is declined without a receipt, and each lapse is logged', async (t) => {
  const node = new FakeNode();
  const jobs = ['a', 'b'].map((id) => jobOf(id, { suspect: true, lapses: 2 }));
  node.script.pull.push(Response.json({ jobs, awaits_receipts: true }));
  const worker = node.start(t, () => undefined);
  assert.deepEqual([(await node.reportOf('a')).outcome, (await node.reportOf('b')).outcome], ['done', 'decline']);
  assert.deepEqual(node.bodies.extend.map((body) => body.leases), [['a']]);
  assert.match(worker.lines[0], /c\/a was running when its worker was lost, 2 times in a row/);
});

test('a suspect job keeps its place until the cluster has its report', async (t) => {
  const node = new FakeNode();
  let isDown = true;
  let rejectedCount = 0;
  const isRejected = (url, init) => isDown && url.endsWith('settle') && init.body.includes('"done"') && ++rejectedCount;
  const fetch = (url, init) => (isRejected(url, init) ? Promise.resolve(page(502)) : node.fetch(url, init));
  node.give(jobOf('a', { suspect: true }));
  const worker = node.start(t, () => undefined, {}, { urls: 'http://a', fetch });
  await until(() => rejectedCount > 0);

  let hasBegun = false;
  const other = new FakeNode();
  other.give(jobOf('b', { suspect: true }));
  other.start(t, () => (hasBegun = true));
  await other.reportOf('b');
  isDown = false;

  await worker.logged(/settles jobs again/);
  assert.equal(hasBegun, false);
});

test('a job whose next crash is its last waits for the running jobs, and runs alone', async (t) => {
  const [node, other] = [new FakeNode(), new FakeNode()];
  const events = [];
  const handler = async (job) => {
    events.push(`${job.id} begins`);
    if (job.id === 'running') await node.reportOf('last');
    if (job.id === 'last') other.give(jobOf('later'));
    await new Promise((resolve) => setImmediate(resolve));
    events.push(`${job.id} ends`);
  };
  const pulled = () => Response.json({ jobs: [jobOf('new'), jobOf('last', { suspect: true, lapses: 3 })] });
  other.give(jobOf('running'));
  other.start(t, handler);
  await until(() => events.length > 0);

  node.script.pull.push(pulled(), pulled());
  node.start(t, handler);

  assert.equal((await node.reportOf('last')).outcome, 'release');
  await other.reportOf('later');
  assert.deepEqual(events, ['running', 'last', 'later'].flatMap((id) => [`${id} begins`, `${id} ends`]));
});

test('a worker without a free slot says that it is busy, and later names the jobs', { timeout: 60_000 }, async (t) => {
  const node = new FakeNode();
  const finishes = [];
  const handler = (job) => job.id !== 'child' && new Promise((resolve) => finishes.push(resolve));
  node.give(jobOf('a'), jobOf('b'));
  const worker = node.start(t, handler, { slots: 2, name: 'web-1', stopWithinMs: 0 });
  await until(() => finishes.length === 2);

  advance(5_000);
  await until(() => node.watches.length > 0);
  assert.deepEqual(node.watches, [{ body: { routes: ['r'], wait_ms: 1_000, worker: 'web-1' }, busy: 'true' }]);
  await until(() => (advance(5_000), worker.lines.length > 0));
  assert.deepEqual(worker.lines, ['The worker has been busy for 60 s. Its 2 slots are held by the jobs c/a, c/b.']);
  assert.equal(worker.health().status, 'healthy');

  node.give(jobOf('child'));
  await until(() => (advance(500), worker.lines.length > 1));
  assert.match(worker.lines[1], /c\/a, c\/b\. Due jobs wait\.$/);
  assert.equal(worker.health().status, 'degraded');
  for (const finish of finishes) finish();
  await node.reportOf('child');
  assert.equal(worker.health().status, 'healthy');
});

for (const [blockMs, begunCount] of [[10, 200], [400, 3]]) {
  test(`of 200 jobs whose handlers block for ${blockMs} ms, ${begunCount} begin and any others are released`, async (t) => {
    const node = new FakeNode();
    node.give(...Array.from({ length: 200 }, (_, index) => jobOf(`j${index}`)));
    node.start(t, () => advance(blockMs), { slots: 200 });
    await until(() => node.reports.length === 200);
    const countOf = (outcome) => node.reports.filter((report) => report.outcome === outcome).length;
    assert.deepEqual([countOf('done'), countOf('release')], [begunCount, 200 - begunCount]);
  });
}

test('a stop postpones the jobs that it cuts off, with their progress', async (t) => {
  const node = new FakeNode();
  const signals = [];
  node.give(jobOf('obeys'), jobOf('hangs'));
  const worker = node.start(t, (job, signal) => {
    signals.push(signal);
    job.reportProgress({ row: job.id });
    return job.id === 'obeys' ? untilAborted(job, signal) : forever();
  }, { stopWithinMs: 0 });
  await until(() => signals.length === 2);

  worker.stop();
  await node.reportOf('obeys');
  advance(5_000);
  await worker.ended;

  const reports = node.reports.map((report) => [report.outcome, report.progress.row]);
  assert.deepEqual(reports, [['postpone', 'obeys'], ['postpone', 'hangs']]);
});

test('a stopping worker listens for a repeat of SIGINT for a second, and for one of SIGTERM until it ends', async (t) => {
  const node = new FakeNode();
  const listenerCounts = () => ['SIGINT', 'SIGTERM'].map((name) => process.listenerCount(name));
  const [interruptCount, terminateCount] = listenerCounts();
  let finish;
  node.give(jobOf('a'));
  const worker = node.start(t, () => new Promise((resolve) => (finish = resolve)), { signal: undefined });
  await until(() => finish);

  process.listeners('SIGINT').at(-1)();
  assert.deepEqual(listenerCounts(), [interruptCount + 1, terminateCount + 1]);
  await until(() => listenerCounts()[0] === interruptCount);
  assert.equal(listenerCounts()[1], terminateCount + 1);

  finish();
  await worker.ended;
  assert.deepEqual(listenerCounts(), [interruptCount, terminateCount]);
});

test('only the newest progress is sent, once a second, until it is stored', async (t) => {
  const node = new FakeNode();
  const sent = () => node.bodies.extend.map((body) => body.progress);
  let running;
  node.script.extend.push(page(502));
  node.give(jobOf('a', { progress: 7 }));
  const worker = node.start(t, (job, signal) => {
    running = job;
    [1, 2].forEach((step) => job.reportProgress(job.progress + step));
    return untilAborted(job, signal);
  }, { stopWithinMs: 0 });

  await worker.logged(/could not be extended/);
  advance(1_000);
  await worker.logged(/extends leases again/);
  await until(() => sent().length === 3);
  await until(() => advance(100) && sent().length === 4);

  const progress = [{ lease: 'a', sequence: 2, value: 9 }];
  assert.deepEqual(sent(), [progress, undefined, progress, undefined]);
  assert.equal(structuredClone(running).progress, 7);
  for (const value of [null, undefined, NaN]) assert.throws(() => running.reportProgress(value), TypeError);
  for (const value of ['é'.repeat(512), JSON.parse('['.repeat(65) + ']'.repeat(65))]) {
    assert.throws(() => running.reportProgress(value), RangeError);
  }
});

test('half a surrogate pair in a progress is replaced', async (t) => {
  const node = new FakeNode();
  node.give(jobOf('fails'));
  node.start(t, (job) => (job.reportProgress({ '\udc00': '😀\ud83d \\ud800' }), throwById(job)));
  assert.deepEqual((await node.reportOf('fails')).progress, { '\ufffd': '😀\ufffd \\ud800' });
});

test('middleware runs in order and in the context of its job, and may replace an error', async (t) => {
  const node = new FakeNode();
  const steps = [];
  const outer = async (job, next) => {
    steps.push('outer');
    await next().catch(() => Promise.reject(new GiveUp('replaced')));
  };
  const inner = (job, next) => (steps.push(jobContext()), next());
  const onError = (text, error, job) => steps.push(job);
  node.give(jobOf('fails'));
  node.start(t, throwById, { middleware: [outer, inner], onError });
  assert.equal((await node.reportOf('fails')).outcome, 'dead');
  const context = { route: 'r', collection: 'c', jobId: 'fails', attempt: 1 };
  assert.deepEqual([...steps, jobContext()], ['outer', context, context, undefined]);
});

for (const [name, middleware, outcome] of [
  ['forgets to await it', (job, next) => void next(), 'retry'],
  ['catches the error', (job, next) => next().catch(() => undefined), 'done'],
]) {
  test(`if a handler fails and its middleware ${name}, the outcome is ${outcome}`, async (t) => {
    const node = new FakeNode();
    node.give(jobOf('fails'));
    node.start(t, throwById, { middleware: [middleware] });
    assert.equal((await node.reportOf('fails')).outcome, outcome);
  });
}

test('an error without a text, and an onError that throws, fail only their attempt', async (t) => {
  const printed = t.mock.method(console, 'error', () => undefined);
  const node = new FakeNode();
  node.give(jobOf('odd'), jobOf('good'));
  const odd = Object.assign(new RangeError('x'), { message: { text: 'declined' } });
  node.start(t, (job) => job.id === 'odd' && Promise.reject(odd), { slots: 1, onError: () => assert.fail('no log') });
  assert.equal((await node.reportOf('good')).outcome, 'done');
  assert.equal(node.reports[0].error, 'RangeError');
  assert.match(printed.mock.calls[0].arguments[1], /c\/odd has failed.*no log\n +at /);
});
