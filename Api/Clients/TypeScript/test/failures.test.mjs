import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describe } from '../dist/failures.js';

class CardError extends Error {}
const revoked = Proxy.revocable({}, {});
revoked.revoke();
const cycle = new Error('a', { cause: new Error('b') });
cycle.cause.cause = cycle;
const refused = Object.assign(new AggregateError([new Error('ECONNREFUSED ::1'), 'busy']), { code: 'ECONNREFUSED' });
const withGetter = Object.defineProperty(new TypeError(), 'message', { get: () => assert.fail() });

for (const [name, thrown, type, message] of [
  ['a subclass', new CardError('declined'), 'CardError', 'declined'],
  ['a plain object', { code: 402, name: 'Jane', message: 'card declined' }, 'Object', 'card declined'],
  ['an object without a prototype', Object.create(null), 'Object', 'Object'],
  ['an error whose message throws', withGetter, 'TypeError', 'TypeError'],
  ['an error without a stack', Object.assign(new Error(), { name: 'Odd', stack: undefined }), 'Odd', 'Odd'],
  ['a revoked proxy', revoked.proxy, 'Object', 'Object'],
  ['undefined', undefined, 'undefined', 'undefined'],
  ['a symbol', Symbol('s'), 'symbol', 'Symbol(s)'],
  ['a cycle', cycle, 'Error', 'a; caused by Error: b'],
  ['an aggregate', new AggregateError([new CardError()]), 'AggregateError', 'AggregateError; caused by CardError'],
  ['a failed fetch', new TypeError('fetch failed', { cause: refused }), 'TypeError',
    'fetch failed; caused by AggregateError: ECONNREFUSED; caused by Error: ECONNREFUSED ::1; caused by string: busy'],
  ['a long text', 'é'.repeat(1_000), 'string', 'é'.repeat(512)],
]) {
  test(`${name} has a type and a message`, () => {
    const failure = describe(thrown);
    assert.deepEqual([failure.type, failure.message], [type, message]);
  });
}

test('a stack has the first ten frames, and none of the message', () => {
  const frames = Array.from({ length: 12 }, (_, index) => `at f${index} (a.js:1:1)`);
  const message = 'Command failed\n    at child (b.js:1:1)';
  const stack = [`Error: ${message}`, ...frames].join('\n    ');
  assert.equal(describe(Object.assign(new Error(message), { stack })).stack, frames.slice(0, 10).join('\n'));
});
