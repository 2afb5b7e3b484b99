import { Webhook as Verifier, WebhookVerificationError } from 'standardwebhooks';
import { WebhookError } from './errors.js';
import { parseExact } from './json.js';
import { notificationOf, type JobNotification } from './notifications.js';
import { normalizeSecret } from './values.js';

/** A verified webhook. The signature covers only `id` and `meta`. */
export interface Webhook<Meta> {
  /** The same for all attempts of one version of a job. Store it to drop duplicates. */
  id: string;
  meta: Meta;
  collection: string;
  jobId: string;
  /** The number of the attempt, from 1; 0 if the request does not have it. */
  attempt: number;
  /** When the job was due, in milliseconds since 1970. */
  triggerTime?: number;
  /** Of two overlapping attempts, the later one has the higher number. */
  fence?: number;
  /** The id of the schedule that created the job, if one did. */
  schedule?: string;
  /** The time for which a schedule created the job, in milliseconds since 1970. */
  nominalTime?: number;
  /** The JSON text of the meta, with all digits of its numbers. */
  rawMeta?: string;
  /** Set if the job is a notification or an alert of the cluster. Its meta is then not a `Meta`. */
  notification?: JobNotification;
}

export type WebhookHeaders = Headers | Record<string, string | string[] | undefined>;

/**
 * Verifies the signature and the age of a webhook, and parses it. An integer beyond Number.MAX_SAFE_INTEGER is a bigint.
 * @param secrets The route's secret; two while you replace one.
 * @param body The exact body that was received, not a parsed one.
 * @throws WebhookError if the request is not genuine.
 */
export function verifyWebhook<Meta = unknown>(
  secrets: string | string[],
  headers: WebhookHeaders,
  body: string | Uint8Array | ArrayBuffer,
): Webhook<Meta> {
  const all = [secrets].flat().map(normalizeSecret);
  if (all.length === 0 || !all.every((secret) => secret !== undefined)) {
    throw new TypeError('A webhook secret must be whsec_ and the base64 of at least 24 bytes.');
  }
  if (typeof body !== 'string' && typeof body?.byteLength !== 'number') {
    throw new TypeError("The signature needs the raw body, not a parsed one. In Express, use express.raw({ type: '*/*', limit: '256kb' }).");
  }

  const named: Record<string, string> = {};
  if (headers instanceof Headers) headers.forEach((value, name) => (named[name] = value));
  else Object.entries(headers).forEach(([name, value]) => (named[name.toLowerCase()] = `${value ?? ''}`));
  const text = typeof body === 'string' ? body : new TextDecoder().decode(body);
  let reason = '';
  for (const secret of all) {
    try {
      new Verifier(secret).verify(text, named);
      const meta = (text ? parseExact(text) : undefined) as Meta;
      const webhook = { id: named['webhook-id'], meta, rawMeta: text, ...contextOf(named) };
      const notification = notificationOf({ id: webhook.jobId, meta });
      return notification ? { ...webhook, notification } : webhook;
    } catch (error) {
      if (!(error instanceof WebhookVerificationError || error instanceof URIError)) throw error;
      reason = error.message;
    }
  }
  throw new WebhookError(reason);
}

function contextOf(headers: Record<string, string | undefined>) {
  const textOf = (name: string) => decodeURIComponent(headers[`time-machine-${name}`] ?? '');
  const numberOf = (name: string) => (/^\d+$/.test(textOf(name)) ? Number(textOf(name)) : undefined);
  return {
    collection: textOf('collection'),
    jobId: textOf('job'),
    attempt: numberOf('attempt') ?? 0,
    triggerTime: numberOf('trigger-time'),
    fence: numberOf('fence'),
    schedule: textOf('schedule') || undefined,
    nominalTime: numberOf('nominal-time'),
  };
}
