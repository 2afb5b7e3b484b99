import type { components } from './schema.js';

type Schemas = components['schemas'];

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
