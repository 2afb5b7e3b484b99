import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeNode, jobOf, until } from './fake-node.mjs';

/** Returns the versions that a worker sends with its first pull and its receipt. */
async function sentVersions(t, options, packageVersion) {
  const { env } = process;
  t.after(() => (process.env = env));
  process.env = { ...env, npm_package_version: packageVersion };
  const node = new FakeNode();
  const versions = {};
  const fetch = (url, init) => {
    versions[url.split('/').at(-1)] = init.headers.get('time-machine-worker-version');
    return node.fetch(url, init);
  };
  node.script.pull.push(Response.json({ jobs: [jobOf('a')], awaits_receipts: true }));
  node.start(t, () => undefined, options, { urls: 'http://a', fetch });
  await until(() => 'extend' in versions);
  return [versions.pull, versions.extend];
}

test('pulls and extends carry the version', async (t) => {
  assert.deepEqual(await sentVersions(t, { version: '2.4.1' }, '1.0.0'), ['2.4.1', '2.4.1']);
});

test('the default version is that of the package that npm runs', async (t) => {
  assert.deepEqual(await sentVersions(t, {}, '1.0.0'), ['1.0.0', '1.0.0']);
});

test('a default version that fits no header is left out', async (t) => {
  assert.deepEqual(await sentVersions(t, {}, 'β'), [null, null]);
});

test('a chosen version that fits no header is refused', async (t) => {
  for (const version of ['', '1\n', 'β', '1'.repeat(129)]) {
    await assert.rejects(new FakeNode().start(t, () => undefined, { version }).ended, /version must be/);
  }
});
