export { TimeMachine, type CancelOutcome, type Job, type JobChange, type JobFilter, type JobSpec } from './client.js';
export type { ForecastOptions, SetOutcome } from './client.js';
export { BatchError, Decline, GiveUp, Postpone, RetryLater, TimeMachineError, WebhookError } from './errors.js';
export type { ChangeEvent, EventFilter } from './events.js';
export { Done } from './handler.js';
export type {
  Handler, Middleware, RunningHandler, RunningJob, WorkerHandlers, WorkerJob, WorkOptions,
} from './handler.js';
export type { Health, HealthStatus, WorkerHealth } from './health.js';
export { jobContext, type JobContext } from './job-context.js';
export { laneId, type JobId, type LaneLimits, type NewJob } from './lanes.js';
export { notificationOf, type DeadJobNotification, type JobNotification, type ScheduleAlert } from './notifications.js';
export type { BulkChange, Operations } from './operations.js';
export { handleWebhook, type WebhookHandlers, type WebhookReply } from './recipient.js';
export type { Options } from './retries.js';
export type { Routes } from './routes.js';
export type { Schedules } from './schedules.js';
export type { components, operations, paths } from './schema.js';
export type { TokenProvider } from './tokens.js';
export type { JobSearch, WithDates } from './values.js';
export { verifyWebhook, type Webhook } from './webhooks.js';
