import { Decline, GiveUp } from '../errors.js';
import type { RunningHandler, RunningJob, WorkerHandlers } from '../handler.js';
import { handlersOf, noJobHandlerText, unhandledText } from '../notifications.js';
import type { Log } from './log.js';
import type { StopSignal } from './stop-signal.js';

/** The application's handler, with or without its middleware. */
export type Call<Meta> = (job: RunningJob<Meta>, stop: StopSignal) => Promise<unknown>;

const ownRouteText = 'The alert is about the jobs of this route, so their handler must not run it. '
  + 'Give the worker onNotification, or the alert another route.';

/** Returns a handler that passes each job to the application's handler for its kind. */
export function dispatch<Meta>(
  given: RunningHandler<Meta> | WorkerHandlers<Meta>,
  route: string,
  log: Log,
): Call<Meta> {
  const { onJob, onNotification } = handlersOf(given);
  let hasWarned = false;
  return async (job, stop) => {
    const { notification } = job;
    if (notification && onNotification) {
      return stop.checkHandler(await onNotification(notification, job, stop.signal), onNotification.length > 2);
    }
    if (!onJob) throw new Decline(noJobHandlerText);
    if (notification?.route === route) throw new GiveUp(ownRouteText);
    // The route may have nothing but notifications, so its only handler gets them.
    if (notification && !hasWarned) {
      hasWarned = true;
      log.write(unhandledText);
    }
    return stop.checkHandler(await onJob(job, stop.signal), onJob.length > 1);
  };
}
