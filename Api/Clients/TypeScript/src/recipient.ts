import { GiveUp, Postpone, RetryLater, WebhookError } from './errors.js';
import { cutDelayText, describe, isA, isDelayCut } from './failures.js';
import { handlersOf, noJobHandlerText, unhandledText, type JobNotification } from './notifications.js';
import { verifyWebhook, type Webhook, type WebhookHeaders } from './webhooks.js';

/** The response to a webhook. It also fits `new Response(reply.body, reply)`. */
export interface WebhookReply {
  status: number;
  headers: Record<string, string>;
  body?: string;
}

/** The handlers of an address that gets notifications or alerts. */
export interface WebhookHandlers<Meta = unknown> {
  /** Runs the application's jobs. Without it, they fail. */
  onJob?: (webhook: Webhook<Meta>) => unknown;
  /** Gets the notifications about dead jobs, and the alerts of schedules. */
  onNotification?: (notification: JobNotification, webhook: Webhook<unknown>) => unknown;
}

let hasWarnedOfNotification = false;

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
  handler: ((webhook: Webhook<Meta>) => unknown) | WebhookHandlers<Meta>,
  onError: (text: string, error: unknown) => void = console.error,
): Promise<WebhookReply> {
  const handlers = handlersOf(handler);
  let webhook: Webhook<Meta>;
  try {
    webhook = verifyWebhook<Meta>(secrets, headers, body);
  } catch (error) {
    if (!(error instanceof WebhookError)) throw error;
    onError("A webhook was refused. Check the route's secrets and the clock.", error);
    return { status: 401, headers: {} };
  }

  try {
    // The id of a route's test has 4096 in the place of the vnode's number, which no vnode has.
    if (webhook.id.split('_').at(-3) !== '4096') await dispatch(webhook, handlers, onError);
    return { status: 204, headers: {} };
  } catch (error) {
    const outcome = isDelayCut(error) ? `has failed, and ${cutDelayText}` : 'has failed.';
    onError(`The job ${webhook.collection}/${webhook.jobId} ${outcome}`, error);
    return replyOf(error);
  }
}

function dispatch<Meta>(
  webhook: Webhook<Meta>,
  { onJob, onNotification }: WebhookHandlers<Meta>,
  onError: (text: string, error: unknown) => void,
): unknown {
  const { notification } = webhook;
  if (notification && onNotification) return onNotification(notification, webhook);
  if (!onJob) throw new Error(noJobHandlerText);
  // The address may get nothing but notifications, so its only handler gets them.
  if (notification && !hasWarnedOfNotification) {
    hasWarnedOfNotification = true;
    onError(unhandledText, new TypeError('The handler has no onNotification.'));
  }
  return onJob(webhook);
}

function replyOf(error: unknown): WebhookReply {
  const body = describe(error).message;
  const headers = { 'content-type': 'text/plain; charset=utf-8' };
  // The usual statuses for a retry, 429 and 503, would hold all jobs of the route.
  return isA(error, RetryLater) || isA(error, Postpone)
    ? { status: 409, headers: { ...headers, 'retry-after': `${Math.ceil(error.delayMs / 1_000)}` }, body }
    : { status: isA(error, GiveUp) ? 410 : 500, headers, body };
}
