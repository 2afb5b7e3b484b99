import type { JobContext } from './job-context.js';
import type { JobNotification } from './notifications.js';
import type { components } from './schema.js';

/** A due job that a worker holds. An integer beyond Number.MAX_SAFE_INTEGER in its meta is a bigint. */
export type WorkerJob<Meta = unknown> = Omit<components['schemas']['PulledJob'], 'meta'> & { meta: Meta };

/** A handler returns it to say that its work is finished, although its signal may have been aborted. */
export const Done: unique symbol = Symbol.for('time-machine-client.Done');

/**
 * Does one job. If it throws, the attempt fails with the error's message: see also GiveUp, RetryLater, Postpone and
 * Decline. The signal is aborted when the job is cancelled or times out, when its lease may have lapsed, and when the
 * worker cannot wait any longer to stop. If the handler takes the signal, it then succeeds only by returning `Done`.
 */
export type Handler<Meta = unknown> = (job: WorkerJob<Meta>, signal: AbortSignal) => unknown;

/** A job while its handler runs. */
export type RunningJob<Meta = unknown> = WorkerJob<Meta> & {
  /** Set if the job is a notification or an alert of the cluster. Its meta is then not a `Meta`. */
  notification?: JobNotification;
  /**
   * Stores how far the job is. Operators see the value, and the next attempt gets it as `progress`. It returns at once,
   * and the newest value is sent at most once a second.
   * @throws TypeError if the value is null or has no JSON, and RangeError above 1,024 bytes of JSON or 64 levels.
   */
  reportProgress(value: unknown): void;
};

/** A Handler that can report progress. */
export type RunningHandler<Meta = unknown> = (job: RunningJob<Meta>, signal: AbortSignal) => unknown;

/** The handlers of a route that gets notifications or alerts. Each ends like a Handler. */
export interface WorkerHandlers<Meta = unknown> {
  /** Runs the application's jobs. Without it, they are declined. */
  onJob?: RunningHandler<Meta>;
  /** Gets the notifications about dead jobs, and the alerts of schedules. */
  onNotification?: (notification: JobNotification, job: RunningJob, signal: AbortSignal) => unknown;
}

/** Runs around a handler, and ends like one. `next` runs the remaining middleware and the handler. */
export type Middleware<Meta = unknown> =
  (job: RunningJob<Meta>, next: () => Promise<unknown>, signal: AbortSignal) => unknown;

/** The settings of a worker. */
export interface WorkOptions<Meta = unknown> {
  /** How many jobs run at once: 1 to 10,000. Default: 16. */
  slots?: number;
  /** The name under which operators see the worker. Default: the machine's name and the process id. */
  name?: string;
  /**
   * The version that the list of workers shows: 1 to 128 printable ASCII characters.
   * Default: the version of your package, if npm has started the process.
   */
  version?: string;
  /** Stops the worker. Default: SIGTERM or SIGINT. */
  signal?: AbortSignal;
  /** How long a stopping worker lets its jobs run before it aborts them. Default: 20,000. */
  stopWithinMs?: number;
  /**
   * The length to which the leases of running jobs are extended: 1,000 to 3,600,000. The jobs of a killed worker return
   * after this time, and running jobs survive an outage of two thirds of it. Default: 30,000.
   */
  renewalMs?: number;
  /**
   * Receives the failures that the worker survives, and its recoveries. A repeated failure comes at most every 30 s.
   * Default: the standard error.
   */
  onError?: (text: string, error?: unknown, job?: JobContext) => void;
  /** Set it inside an application. Where the worker would reject, it turns unhealthy and goes on. Default: false. */
  embedded?: boolean;
  /** Runs around each handler. The first is the outermost. */
  middleware?: readonly Middleware<Meta>[];
}
