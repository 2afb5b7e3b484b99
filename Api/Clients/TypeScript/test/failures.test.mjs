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

test('a stack has its first and last frames, and none of the message', () => {
  const frames = Array.from({ length: 12 }, (_, index) => `at f${index} (a.js:1:1)`);
  const message = 'Command failed\n    at child (b.js:1:1)';
  const stack = [`Error: ${message}`, ...frames].join('\n    ');
  const kept = [...frames.slice(0, 7), '... 3 more frames', ...frames.slice(10)];
  assert.equal(describe(Object.assign(new Error(message), { stack })).stack, kept.join('\n'));
});

function withFrames(error, ...names) {
  return Object.assign(error, { stack: ['Error', ...names.map((name) => `at ${name}`)].join('\n    ') });
}

test('a stack begins in the innermost cause, and has shared frames once', () => {
  const inner = withFrames(new Error('refused'), 'connect', 'save', 'handler');
  const group = withFrames(new AggregateError([inner, withFrames(new Error(), 'other')]), 'all', 'handler');
  const outer = withFrames(new Error('Not saved.', { cause: group }), 'wrap', 'handler');
  assert.equal(describe(outer).stack, 'at connect\nat save\nat all\nat wrap\nat handler');
});

test('long frames do not push the handler out of the stack', () => {
  const error = withFrames(new Error(), ...Array.from({ length: 8 }, (_, n) => `${n}`.repeat(400)), 'handler');
  assert.match(describe(error).stack, /^at 0+\nat 1+\nat 2+\nat 3+\n\.\.\. 3 more frames\nat 7+\nat handler$/);
});
