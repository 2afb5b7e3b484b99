import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { beforeEach, mock, test } from 'node:test';
import { handleWebhook, notificationOf, TimeMachine } from '../dist/index.js';
import { FakeNode, jobOf, mockClock } from './fake-node.mjs';

const id = '{job-7}@dead-5f0c2a91d3b47e68';
const dead = { db: 'shop', collection: 'c', id: 'job-7', route: 'purges', state: 'dead', error: 'worker' };
const overdue = { db: 'shop', collection: 'c', schedule: 'nightly', route: 'purges', state: 'overdue' };
const key = Buffer.from('a key of twenty-five byte');

mock.method(Date, 'now', () => 1_893_456_000_000);
beforeEach((t) => {
  mockClock(t);
});

function receive(jobId, meta, handler, onError = mock.fn()) {
  const body = JSON.stringify(meta);
  const headers = {
    'webhook-id': 'id',
    'webhook-timestamp': '1893456000',
    'webhook-signature': `v1,${createHmac('sha256', key).update(`id.1893456000.${body}`).digest('base64')}`,
    'time-machine-job': encodeURIComponent(jobId),
  };
  return handleWebhook(key.toString('base64'), headers, body, handler, onError);
}

const firstArgumentsOf = (handler) => handler.mock.calls.map((call) => call.arguments[0]);

test('a notification has its type, even if the node sends none', () => {
  const metas = [dead, { ...dead, state: 'unknown' }, overdue, { ...overdue, state: 'recovered' }, { ...dead, type: 'new' }];
  assert.deepEqual(metas.map((meta) => notificationOf({ id, meta }).type), [
    'timemachine.job.dead', 'timemachine.job.unknown', 'timemachine.schedule.overdue', 'timemachine.schedule.recovered', 'new',
  ]);
});

test('a job of the application is no notification, whatever its meta says', () => {
  const meta = { type: 'timemachine.job.dead', ...dead };
  for (const own of ['job-7', 'a@dead-1', 'a{k}@dead-1', '{k}a@dead-1', '{k}@run-1']) {
    assert.equal(notificationOf({ id: own, meta }), undefined);
  }
});

test('a worker passes jobs and notifications to their own handlers', async (t) => {
  const node = new FakeNode();
  const handlers = { onJob: mock.fn(), onNotification: mock.fn() };
  node.give(jobOf('a'), jobOf(id, { meta: dead }));
  const worker = node.start(t, handlers);
  await Promise.all([node.reportOf('a'), node.reportOf(id)]);

  assert.deepEqual(firstArgumentsOf(handlers.onJob).map((job) => job.id), ['a']);
  assert.deepEqual(firstArgumentsOf(handlers.onNotification), [{ type: 'timemachine.job.dead', ...dead }]);
  assert.deepEqual(worker.lines, []);
});

test('a worker for notifications alone declines a job', async (t) => {
  const node = new FakeNode();
  node.give(jobOf('a'));
  node.start(t, { onNotification: mock.fn() });
  assert.equal((await node.reportOf('a')).outcome, 'decline');
});

test("the only handler of a notification's route keeps getting it, with one warning", async (t) => {
  const node = new FakeNode();
  const handler = mock.fn();
  node.give(jobOf(id, { meta: dead }), jobOf(`${id}2`, { meta: overdue }));
  const worker = node.start(t, handler);
  await Promise.all([node.reportOf(id), node.reportOf(`${id}2`)]);

  assert.deepEqual(firstArgumentsOf(handler).map((job) => [job.meta, job.notification.state]), [[dead, 'dead'], [overdue, 'overdue']]);
  assert.equal(worker.lines.filter((line) => line.includes('onNotification')).length, 1);
});

test('an alert never runs the handler of the jobs that it is about', async (t) => {
  const node = new FakeNode();
  const handler = mock.fn();
  node.give(jobOf(id, { meta: { ...overdue, route: 'r' } }));
  node.start(t, handler);
  const report = await node.reportOf(id);

  assert.deepEqual([report.outcome, handler.mock.callCount()], ['dead', 0]);
  assert.match(report.error, /onNotification/);
});

test('a recipient passes jobs and notifications to their own handlers', async () => {
  const handlers = { onJob: mock.fn(), onNotification: mock.fn() };
  await receive('a', dead, handlers);
  await receive(id, overdue, handlers);

  assert.deepEqual(firstArgumentsOf(handlers.onJob).map((webhook) => webhook.jobId), ['a']);
  assert.deepEqual(firstArgumentsOf(handlers.onNotification), [{ type: 'timemachine.schedule.overdue', ...overdue }]);
  assert.equal((await receive('a', 1, { onNotification: handlers.onNotification })).status, 500);
});

test('the only handler of a recipient keeps getting notifications, with one warning', async () => {
  const handler = mock.fn();
  const onError = mock.fn();
  await receive(id, dead, handler, onError);
  await receive(id, dead, handler, onError);

  assert.deepEqual(firstArgumentsOf(handler).map((webhook) => webhook.notification.id), ['job-7', 'job-7']);
  assert.equal(onError.mock.callCount(), 1);
});

test('an object without a handler is refused at once', async () => {
  const client = new TimeMachine({ urls: 'http://a', fetch: new FakeNode().fetch });
  await assert.rejects(client.work('r', { onDead: mock.fn() }), /onJob or onNotification/);
  await assert.rejects(receive('a', 1, undefined), /onJob or onNotification/);
});
