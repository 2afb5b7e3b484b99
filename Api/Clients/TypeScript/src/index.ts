export { TimeMachine, type CancelOutcome, type Job, type JobChange, type JobFilter, type JobSpec } from './client.js';
export { BatchError, GiveUp, RetryLater, TimeMachineError, WebhookError } from './errors.js';
export type { Handler, WorkerJob, WorkOptions } from './handler.js';
export type { Options } from './retries.js';
export type { components, operations, paths } from './schema.js';
export { verifyWebhook, type Webhook } from './webhooks.js';
