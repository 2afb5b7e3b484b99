import { Decline, GiveUp } from '../errors.js';
import type { RunningHandler, WorkerHandlers } from '../handler.js';
import { handlersOf, noJobHandlerText, unhandledText } from '../notifications.js';
import type { Log } from './log.js';

const ownRouteText = 'The alert is about the jobs of this route, so their handler must not run it. '
  + 'Give the worker onNotification, or the alert another route.';

/** Returns a handler that passes each job to the application's handler for its kind. */
export function dispatch<Meta>(
  given: RunningHandler<Meta> | WorkerHandlers<Meta>,
  route: string,
  log: Log,
): RunningHandler<Meta> {
  const { onJob, onNotification } = handlersOf(given);
  let hasWarned = false;
  return (job, signal) => {
    const { notification } = job;
    if (notification && onNotification) return onNotification(notification, job, signal);
    if (!onJob) throw new Decline(noJobHandlerText);
    if (notification?.route === route) throw new GiveUp(ownRouteText);
    // The route may have nothing but notifications, so its only handler gets them.
    if (notification && !hasWarned) {
      hasWarned = true;
      log.write(unhandledText);
    }
    return onJob(job, signal);
  };
}
