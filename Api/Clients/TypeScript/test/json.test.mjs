import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TimeMachine } from '../dist/index.js';
import { FakeNode, jobOf } from './fake-node.mjs';

const jobWith = (meta) => ({ id: 'a', route: 'r', delay_ms: 0, meta });

/** Returns a client whose node always gives the same response, and the bodies that the node has got. */
function connect(response = '{"id":"a","version":1,"results":[{"id":"a"}]}') {
  const bodies = [];
  const fetch = async (_, init) => (bodies.push(init.body), new Response(response));
  return [new TimeMachine({ urls: 'http://a', fetch, retryForMs: 0, tryTimeoutMs: 300_000 }), bodies];
}

class Money {
  #cents = 1_999;
  currency = 'EUR';
  get cents() {
    return this.#cents;
  }
}

class OrderId {
  #id = 42;
  toString() {
    return `${this.#id}`;
  }
}

class Order {
  id = 42;
  describe() {
    return `order ${this.id}`;
  }
}

const destroyed = {
  'a Set': new Set(['ada']),
  'a Map': new Map([['a', 1]]),
  'NaN': NaN,
  'an infinity': -Infinity,
  'undefined in an array': [undefined],
  'a hole in an array': new Array(1),
  'a function': () => 1,
  'a symbol': Symbol('a'),
  'an invalid date': new Date(NaN),
  'an error': new Error('No.'),
  'a regular expression': /a/,
  'a promise': Promise.resolve(1),
  'bytes': new Uint8Array(1),
  'an iterator': [1].values(),
  'an object with private state': new Money(),
  'an object with only private state': new OrderId(),
  'an inherited property': Object.create({ cents: 1_999 }),
  'a number that may be rounded': 2 ** 60,
  'the result of toJSON': { toJSON: () => new Set() },
};

for (const [name, value] of Object.entries(destroyed)) {
  test(`${name} is refused, and the error names its place`, async () => {
    const [client, bodies] = connect();
    const job = jobWith({ id: 1n, list: [{ to: value }] });
    const refusal = { name: 'TypeError', message: /meta\.list\[0\]\.to\b/ };
    await assert.rejects(client.schedule('c', job), refusal);
    await assert.rejects(client.scheduleMany('c', [job]), refusal);
    await assert.rejects(client.set('c', job), refusal);
    await assert.rejects(client.schedules('c').put('s', { route: 'r', cron: '@daily', meta: job.meta }), refusal);
    assert.deepEqual(bodies, []);
  });
}

test('values that JSON keeps are written as ever, also beside a bigint', async () => {
  const [client, bodies] = connect();
  const bare = Object.assign(Object.create(null), { a: null });
  const meta = [new Date(0), new URL('http://a/'), new Order(), bare, bare, { a: undefined }, 1e21, 2 ** 53 - 1, '漢😀'];
  await client.schedule('c', jobWith([...meta, -(2n ** 70n)]));
  assert.ok(bodies[0].includes(`${JSON.stringify(meta).slice(0, -1)},-1180591620717411303424]`), bodies[0]);
});

test('text has the full limit, and serializing stops there', async () => {
  const [client, bodies] = connect();
  const tree = Array.from({ length: 20 }).reduce((inner) => [inner, inner], 1);
  const full = jobWith('a'.repeat(262_142));
  await client.scheduleMany('c', [full, full]).catch(() => undefined);
  assert.equal(JSON.parse(bodies[0]).length, 2);
  await assert.rejects(client.schedule('c', jobWith(tree)), { name: 'RangeError', message: /256 KiB/ });
});

test('each read keeps the digits of an integer', async () => {
  const job = '{"id":"a","version":1,"meta":{"order":1234567890123456789,"cents":1234567890123456789.00,"price":1.5}}';
  const exact = { order: 1234567890123456789n, cents: 1234567890123456789n, price: 1.5 };
  const [pages] = connect(`{"jobs":[${job}],"cursor":null}`);
  assert.deepEqual((await connect(job)[0].get('c', 'a')).meta, exact);
  assert.deepEqual((await pages.list('c').next()).value.meta, exact);
  assert.deepEqual((await pages.search({}).next()).value.meta, exact);
});

test('a repeated key has its last value, and a string of digits stays a string', async () => {
  const meta = '{"order":1,"order":1234567890123456789,"text":"1234567890123456789"}';
  const [client] = connect(`{"id":"a","version":1,"meta":${meta}}`);
  assert.deepEqual((await client.get('c', 'a')).meta, { order: 1234567890123456789n, text: '1234567890123456789' });
});

test('a worker gets the digits of an integer, and cannot report a progress that JSON would destroy', async (t) => {
  const node = new FakeNode();
  const jobs = JSON.stringify({ jobs: [jobOf('a', { meta: 'id' })] });
  node.script.pull.push(new Response(jobs.replace('"meta":"id"', '"meta":1234567890123456789')));
  const job = await new Promise((resolve) => node.start(t, resolve));
  assert.equal(job.meta, 1234567890123456789n);
  assert.throws(() => job.reportProgress({ seen: new Set([1]) }), { name: 'TypeError', message: /seen is a Set/ });
});

test('tags in a Map are refused, because a filter without them would select more jobs', async () => {
  const [client, bodies] = connect();
  const tags = new Map([['customer', 'ada']]);
  await assert.rejects(client.schedule('c', { ...jobWith(1), tags }), TypeError);
  await assert.rejects(client.count({ tags }), TypeError);
  await assert.rejects(client.operations().start({ action: 'cancel', filter: { route: 'r', tags } }), TypeError);
  assert.deepEqual(bodies, []);
});
