import { GiveUp, Postpone, RetryLater, WebhookError } from './errors.js';
import { describe, isA } from './failures.js';
import { verifyWebhook, type Webhook, type WebhookHeaders } from './webhooks.js';

/** The response to a webhook. It also fits `new Response(reply.body, reply)`. */
export interface WebhookReply {
  status: number;
  headers: Record<string, string>;
  body?: string;
}

/**
 * Verifies a webhook, runs the handler, and returns the response to send. If the handler throws, the response has the
 * error's message: see also GiveUp and RetryLater. An integer beyond Number.MAX_SAFE_INTEGER in the meta is a bigint.
 * @param secrets The route's secret; two while you replace one.
 * @param body The exact body that was received, not a parsed one.
 * @param onError Receives each refused request and each error of the handler.
 * @throws TypeError if a secret is malformed, or if the body is parsed.
 */
export async function handleWebhook<Meta = unknown>(
  secrets: string | string[],
  headers: WebhookHeaders,
  body: string | Uint8Array | ArrayBuffer,
  handler: (webhook: Webhook<Meta>) => unknown,
  onError: (text: string, error: unknown) => void = console.error,
): Promise<WebhookReply> {
  let webhook: Webhook<Meta>;
  try {
    webhook = verifyWebhook<Meta>(secrets, headers, body, { bigints: true });
  } catch (error) {
    if (!(error instanceof WebhookError)) throw error;
    onError("A webhook was refused. Check the route's secrets and the clock.", error);
    return { status: 401, headers: {} };
  }

  try {
    // The id of a route's test has 4096 in the place of the vnode's number, which no vnode has.
    if (webhook.id.split('_').at(-3) !== '4096') await handler(webhook);
    return { status: 204, headers: {} };
  } catch (error) {
    onError(`The job ${webhook.collection}/${webhook.jobId} has failed.`, error);
    return replyOf(error);
  }
}

function replyOf(error: unknown): WebhookReply {
  const body = describe(error).message;
  const headers = { 'content-type': 'text/plain; charset=utf-8' };
  // The usual statuses for a retry, 429 and 503, would hold all jobs of the route.
  return isA(error, RetryLater) || isA(error, Postpone)
    ? { status: 409, headers: { ...headers, 'retry-after': `${Math.ceil(error.delayMs / 1_000)}` }, body }
    : { status: isA(error, GiveUp) ? 410 : 500, headers, body };
}
