import { Webhook as Verifier, WebhookVerificationError } from 'standardwebhooks';
import { WebhookError } from './errors.js';

/** A verified webhook. The signature covers only `id` and `meta`. */
export interface Webhook<Meta> {
  /** The same for all attempts of one version of a job. Store it to drop duplicates. */
  id: string;
  meta: Meta;
  collection: string;
  jobId: string;
  /** The number of the attempt, from 1. */
  attempt: number;
}

/**
 * Verifies the signature and the age of a webhook, and parses it.
 * @param secrets The route's secret; two while you replace one.
 * @param body The exact body that was received, not a parsed one.
 * @throws WebhookError if the request is not genuine.
 */
export function verifyWebhook<Meta = unknown>(
  secrets: string | string[],
  headers: Headers | Record<string, string | string[] | undefined>,
  body: string | Uint8Array,
): Webhook<Meta> {
  const all = [secrets].flat();
  if (all.length === 0 || !all.every((secret) => /^whsec_[A-Za-z0-9+/=]{32,}$/.test(secret))) {
    throw new TypeError('A webhook secret must be whsec_ and the base64 of at least 24 bytes.');
  }

  const named: Record<string, string> = {};
  if (headers instanceof Headers) headers.forEach((value, name) => (named[name] = value));
  else Object.entries(headers).forEach(([name, value]) => (named[name.toLowerCase()] = `${value ?? ''}`));
  const text = typeof body === 'string' ? body : new TextDecoder().decode(body);
  let reason = '';
  for (const secret of all) {
    try {
      const meta = new Verifier(secret).verify(text, named) as Meta;
      const [collection, jobId] = ['collection', 'job'].map((name) => decodeURIComponent(named[`time-machine-${name}`] ?? ''));
      return { id: named['webhook-id'], meta, collection, jobId, attempt: Number(named['time-machine-attempt']) };
    } catch (error) {
      if (!(error instanceof WebhookVerificationError || error instanceof URIError)) throw error;
      reason = error.message;
    }
  }
  throw new WebhookError(reason);
}
