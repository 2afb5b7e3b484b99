// The worker runs in another process, so that its handlers can block.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { FakeNode, jobOf, refusal, until } from './fake-node.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Runs code that has `jobs`, and `block`, which blocks the event loop until the test writes a byte. */
async function run(t, node, code, directory = root) {
  const child = spawn(process.execPath, ['--input-type=module', '--eval', `
    import { readSync } from 'node:fs';
    import { TimeMachine } from '${pathToFileURL(join(directory, 'dist/index.js'))}';
    const jobs = new TimeMachine({ urls: '${await node.listen()}' });
    const block = (job) => (console.error('began ' + job.id), void readSync(0, Buffer.alloc(1)));
    ${code}`]);
  let log = '';
  child.stderr.on('data', (data) => (log += data));
  t.after(() => child.kill('SIGKILL'));
  return { child, log: () => log, logged: (pattern) => until(() => pattern.test(log)) };
}

/** Gives a job again whenever it is released, as on a slow machine. */
function giveUntilBegun(node, worker, job) {
  let count = -1;
  const releasesLast = ({ lease, outcome }) => lease === `${job.id}-${count}` && outcome === 'release';
  return until(() => {
    if (count < 0 || node.reports.some(releasesLast)) {
      node.give({ ...job, lease: `${job.id}-${++count}` });
    }
    return worker.log().includes(`began ${job.id}`) && `${job.id}-${count}`;
  });
}

test('a handler that blocks beyond its timeout is reported and logged meanwhile', async (t) => {
  const node = new FakeNode();
  const worker = await run(t, node, "await jobs.work('r', block);");
  const lease = await giveUntilBegun(node, worker, jobOf('a', { timeout_ms: 1_000 }));
  assert.match((await node.reportOf(lease)).error, /timeout is over/);
  await worker.logged(/c\/a is abandoned, and the event loop is blocked/);
  worker.child.stdin.write('x');
  assert.equal((await node.reportOf(lease, 1)).outcome, 'done');
});

test("the worker's thread keeps its token while a handler blocks the provider", async (t) => {
  const node = new FakeNode();
  const seen = new Set();
  const serve = node.serve;
  node.serve = (request, response) => (seen.add(request.headers.authorization), serve(request, response));
  node.script.pull.push(refusal(401, 'E024'));
  const worker = await run(t, node, `
    const tokens = ['first', 'second'];
    await new TimeMachine({ urls: '${await node.listen()}', tokenProvider: () => tokens.shift() }).work('r', block);`);
  const lease = await giveUntilBegun(node, worker, jobOf('a', { timeout_ms: 1_000 }));
  assert.match((await node.reportOf(lease)).error, /timeout is over/);
  assert.deepEqual([...seen].filter(Boolean), ['Bearer first', 'Bearer second']);
});

test('a worker runs without its thread and without OpenTelemetry', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'bundle-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const name of ['dist', 'package.json']) cpSync(join(root, name), join(directory, name), { recursive: true });
  rmSync(join(directory, 'dist/lease-thread.js'));
  mkdirSync(join(directory, 'node_modules'));
  for (const name of ['openapi-fetch', 'standardwebhooks']) {
    symlinkSync(join(root, 'node_modules', name), join(directory, 'node_modules', name), 'junction');
  }
  const node = new FakeNode();
  const worker = await run(t, node, "await jobs.work('r', (job) => console.error('began ' + job.id));", directory);
  assert.equal((await node.reportOf(await giveUntilBegun(node, worker, jobOf('a')))).outcome, 'done');
  assert.match(worker.log(), /thread cannot start/);
});
