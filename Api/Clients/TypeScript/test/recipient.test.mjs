import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { mock, test } from 'node:test';
import { GiveUp, handleWebhook, RetryLater, verifyWebhook } from '../dist/index.js';

const key = Buffer.from('a key of twenty-five byte');
const secret = `whsec_${key.toString('base64')}`;
const body = '{"order":1,"order":9007199254740993,"price":1.5,"text":"9007199254740993"}';
const signature = createHmac('sha256', key).update(`id.1893456000.${body}`).digest('base64');
const headers = { 'webhook-id': 'id', 'webhook-timestamp': '1893456000', 'webhook-signature': `v1,${signature}` };
const replyAfter = (error, sent = body) => handleWebhook(secret, headers, sent, () => Promise.reject(error), mock.fn());
mock.method(Date, 'now', () => 1_893_456_000_000);

test('a secret needs neither its prefix nor its padding, but must not be short', () => {
  assert.equal(verifyWebhook(secret.slice(6, -2), headers, body).id, 'id');
  for (const wrong of ['whsec_c2hvcnQ=', undefined, []]) assert.throws(() => verifyWebhook(wrong, headers, body), TypeError);
});

test('verifyWebhook returns a large integer as a bigint, and also the text', () => {
  const exact = { order: 9007199254740993n, price: 1.5, text: '9007199254740993' };
  assert.deepEqual(verifyWebhook(secret, headers, body).meta, exact);
  const { meta, rawMeta } = verifyWebhook(secret, headers, new TextEncoder().encode(body).buffer);
  assert.deepEqual([meta, rawMeta], [exact, body]);
});

test('a parsed body is an error that names the remedy', async () => {
  for (const parsed of [JSON.parse(body), null]) await assert.rejects(replyAfter('no', parsed), /raw body/);
});

test('only a verified request gets the reason, which is cut between characters', async () => {
  assert.deepEqual(await replyAfter(new Error('private'), '{}'), { status: 401, headers: {} });
  const replies = await Promise.all([new Error('No.'), new GiveUp('€'.repeat(400)), new RetryLater(1_500, 'Busy.')].map((error) => replyAfter(error)));
  assert.deepEqual(
    replies.map((reply) => [reply.status, reply.body, reply.headers['retry-after']]),
    [[500, 'No.', undefined], [410, '€'.repeat(341), undefined], [409, 'Busy.', '2']],
  );
});

test('a reason has the inner errors, and an error without a text gives its type', async () => {
  const errors = [new Error('No.', { cause: new RangeError('Too far.') }), Object.assign(new TypeError(), { message: {} })];
  const replies = await Promise.all(errors.map((error) => replyAfter(error)));
  assert.deepEqual(replies.map((reply) => reply.body), ['No; caused by RangeError: Too far.', 'TypeError']);
});
