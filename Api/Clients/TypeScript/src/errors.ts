import type { components } from './schema.js';
import { requireFinite } from './values.js';

type Schemas = components['schemas'];

/** The longest delay that a node accepts from a handler. */
const delayMsMax = 86_400_000;

/** The cluster refused a request, or did not respond in time. */
export class TimeMachineError extends Error {
  override name = 'TimeMachineError';
  /** The HTTP status; undefined if no response arrived. */
  status?: number;
  /** The stable code, such as E003; undefined if the error did not come from a node. */
  code?: string;
  /** More about the error, such as the job's state or version. */
  details: Schemas['ErrorDetails'] & Record<string, unknown> = {};
  /** How long the cluster asked the client to wait. */
  retryAfterMs = 0;
  /** True if the change may have been made, or may still be made. False if it certainly was not. */
  mayHaveTakenEffect = false;

  /** Whether the same request may succeed later. */
  get isTransient(): boolean {
    return [undefined, 408, 429, 502, 503, 504].includes(this.status) || this.code === 'E011';
  }
}

/** Some jobs of a batch were not created. */
export class BatchError extends TimeMachineError {
  override name = 'BatchError';

  /** @param results One result for each job, in order. Those that failed have a code. */
  constructor(readonly results: Schemas['BatchResult'][]) {
    const failed = results.filter((result) => result.code);
    super(`${failed.length} of ${results.length} jobs have failed. The first error: ${failed[0].error}`);
    this.status = failed[0].status;
    this.code = failed[0].code ?? undefined;
    this.mayHaveTakenEffect = true; // Other jobs were created, or an earlier try may have created these.
  }
}

/** A webhook is forged, changed or more than five minutes old. Respond with 401. */
export class WebhookError extends Error {
  override name = 'WebhookError';
}

/** A handler throws it if its job can never succeed. The job becomes dead. */
export class GiveUp extends Error {
  override name = 'GiveUp';
}

/** A handler throws it to choose the delay before the next attempt. More than a day is cut, and logged. */
export class RetryLater extends Error {
  override name = 'RetryLater';
  readonly delayMs: number;
  /** Whether the handler has asked for a longer delay than `delayMs`. */
  readonly isDelayCut: boolean;

  constructor(delayMs: number, message = 'The handler has asked for a retry.') {
    super(message);
    requireFinite('delayMs', delayMs);
    this.delayMs = Math.min(Math.max(Math.ceil(delayMs) || 0, 0), delayMsMax);
    this.isDelayCut = delayMs > delayMsMax;
  }
}

/**
 * A worker's handler throws it to continue its job after a delay of at least 1 s. That does not count as a failure. A
 * delay of over a day is shortened to a day, and the worker logs that.
 */
export class Postpone extends Error {
  override name = 'Postpone';
  readonly delayMs: number;
  /** Whether the handler has asked for a longer delay than `delayMs`. */
  readonly isDelayCut: boolean;

  constructor(delayMs = 1_000) {
    super('The handler has postponed the job.');
    requireFinite('delayMs', delayMs);
    this.delayMs = Math.min(Math.max(Math.ceil(delayMs) || 0, 1_000), delayMsMax);
    this.isDelayCut = delayMs > delayMsMax;
  }
}

/** A worker's handler throws it, before it has any effect, to leave its job to another worker. That is no failure. */
export class Decline extends Error {
  override name = 'Decline';

  constructor(message = 'The handler has declined the job.') {
    super(message);
  }
}
