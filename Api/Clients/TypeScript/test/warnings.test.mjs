import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TimeMachine } from '../dist/index.js';

const job = { id: 'a', route: 'hook', delay_ms: 5 };

/** Returns a client whose node warns of each request with the last part of its path, and the logged warnings. */
function connect(options) {
  const logged = [];
  const fetch = async (url, { body }) => {
    const warning = url.split('/').at(-1);
    const line = (_, index) => `${JSON.stringify({ index, status: 201, body: { warning } })}\n`;
    if (warning === 'gather') return new Response(JSON.parse(body).map(line).join(''));
    if (warning === 'batch') return Response.json({ results: [{}, { warning }, { warning }] });
    return Response.json({ version: 1, state: 'done', times: [], warning });
  };
  return [new TimeMachine({ urls: 'http://a', fetch, onWarning: (text) => logged.push(text), ...options }), logged];
}

test('the warning of each kind of change is logged once', async () => {
  const [client, logged] = connect({ gather: true });
  for (let round = 0; round < 2; round++) {
    await Promise.all([1, 2, 3].map(() => client.schedule('c', job)));
    await client.scheduleMany('c', [job, job, job]);
    await client.set('c', job);
    await client.run('c', 'a');
    await client.putRoute('hook', { type: 'pull' });
    await client.schedules('c').put('nightly', { cron: '@daily', route: 'hook' });
    await client.operations().start({ action: 'run', all: true });
    await client.operations().wait('operation-1');
  }

  assert.deepEqual(logged, ['c', 'gather', 'batch', 'a', 'run', 'hook', 'nightly', 'default', 'operation-1']);
});

test('a read and a preview only return their warning', async () => {
  const [client, logged] = connect();
  assert.equal((await client.schedules('c').get('nightly')).warning, 'nightly');
  assert.equal((await client.schedules('c').explain({ cron: '@daily' })).warning, 'preview');
  assert.deepEqual(logged, []);
});

test('a client remembers only the newest thousand warnings', async () => {
  const [client, logged] = connect();
  for (let number = 0; number <= 1_000; number++) await client.replace('c', { ...job, id: `${number}` });
  for (const id of ['1000', '0']) await client.replace('c', { ...job, id });

  assert.deepEqual(logged.slice(1_000), ['1000', '0']);
});

test('a logger that throws does not fail the change', async (t) => {
  const printed = t.mock.method(console, 'warn', () => undefined);
  const [client] = connect({ onWarning: () => assert.fail('The logger is broken.') });

  assert.equal((await client.replace('c', job)).version, 1);
  assert.match(printed.mock.calls[0].arguments[1], /onWarning has failed/);
});
