/** Reports a job that an attempt has left dead or unknown. It goes to the `on_dead` route of the job's route. */
export interface DeadJobNotification {
  type: 'timemachine.job.dead' | 'timemachine.job.unknown';
  state: 'dead' | 'unknown';
  db: string;
  collection: string;
  /** The id of the job that has failed. */
  id: string;
  version: number;
  /** The route of the job that has failed. */
  route: string;
  trigger_time: number;
  attempt_count: number;
  /** The recipient's last HTTP status. Absent if there was no response. */
  last_status?: number;
  error: string;
}

/** Reports a schedule that has not succeeded in time, or its recovery. It goes to the route of the schedule's alert. */
export interface ScheduleAlert {
  type: 'timemachine.schedule.overdue' | 'timemachine.schedule.recovered';
  state: 'overdue' | 'recovered';
  db: string;
  collection: string;
  /** The id of the schedule. */
  schedule: string;
  /** The route of the schedule's jobs. */
  route: string;
  /** The time whose job has not succeeded in time. */
  nominal_time: number;
  overdue_since: number;
  /** Absent if the schedule has never succeeded. */
  last_success_at?: number;
}

/** A message of the cluster, which is never the data of a job. Times are in milliseconds since 1970. */
export type JobNotification = DeadJobNotification | ScheduleAlert;

/** Only the cluster can create a job with such an id. */
const reservedId = /^\{[^}]*\}@dead-/;

/** Returns a job's notification or alert; undefined for a job of the application. */
export function notificationOf({ id, meta }: { id: string; meta?: unknown }): JobNotification | undefined {
  if (!reservedId.test(id) || typeof meta !== 'object' || meta === null || !('state' in meta)) return undefined;
  // A notification that was stored below feature level 5 has no type.
  const type = `timemachine.${'schedule' in meta ? 'schedule' : 'job'}.${String(meta.state)}`;
  return { type, ...meta } as JobNotification;
}

export const unhandledText = 'A notification or alert has reached the handler of jobs. Its meta is not the data of a '
  + 'job. Pass { onJob, onNotification } as the handler to keep them apart.';

export const noJobHandlerText = 'The job is not a notification or alert, and the handler has no onJob.';

/** A handler for each kind of message. */
interface Handlers<OnJob, OnNotification> {
  onJob?: OnJob;
  onNotification?: OnNotification;
}

/** Also accepts a plain function as the handler of jobs. */
export function handlersOf<OnJob extends (...parameters: never[]) => unknown, OnNotification>(
  given: OnJob | Handlers<OnJob, OnNotification>,
): Handlers<OnJob, OnNotification> {
  const handlers = typeof given === 'function' ? { onJob: given } : given;
  if (!handlers?.onJob && !handlers?.onNotification) {
    throw new TypeError('The handler must be a function, or an object with onJob or onNotification.');
  }
  return handlers;
}
