import { readActivity, readRoute } from "../../api/reads";
import type { Job } from "../../api/types";
import { Note, stateTones, Time } from "../../parts/basics";
import { MentionedJob } from "../../parts/JobName";
import { routeLink } from "../../state/address";
import { now } from "../../state/clock";
import { useLive } from "../../state/live";
import { plural } from "../../text/numbers";
import { longReason } from "../../text/reasons";
import { absolute, exactDuration, lateMs, minute } from "../../text/times";
import { isBusy, lacksWorker } from "../routes/health";
import { ResponseText } from "../routes/Keeping";
import { isOverdue } from "./pace";
import { Elapsed, runTimeOf } from "./RunTime";

const blockedText = "It had no attempt. Its trigger time may have been in the past, its route may have been "
  + "paused, held or at its limit, or the cluster may have been down. The nodes log each pause of a route.";

/** Says whether the job has succeeded, and if not, why. It follows docs/troubleshooting.md. */
export function Diagnosis({ job }: { job: Job }) {
  const isLate = isOverdue(job);
  const obstacle = useObstacle(job, isLate);
  const last = job.attempts?.at(-1);
  const hasFailed = last?.error != null;
  const wasBlocked = job.state === "expired" && job.attempt_count === 0;
  const namesRoute = hasFailed || obstacle || wasBlocked || job.waits_for_opening;
  return (
    <Note tone={isLate || obstacle ? "warn" : stateTones[job.state]}>
      <strong>{headline(job, isLate)}</strong> {hasFailed && longReason(last)} {obstacle}{" "}
      {wasBlocked && blockedText} <FlowReasons job={job} />{" "}
      {namesRoute && <a href={routeLink(job.route)}>Show the route</a>}
      {hasFailed && <ResponseText db={job.db} route={job.route} outcome={last} />}
    </Note>
  );
}

function FlowReasons({ job }: { job: Job }) {
  const { collection, blocked_by: id, lane } = job;
  const blocker = id && <MentionedJob job={{ collection, id, lane }} />;
  return (
    <>
      {job.waits_in_lane && <>It waits in its lane{blocker && <>, behind {blocker}</>}. </>}
      {job.waits_for_opening && `Its route is closed. It opens at ${absolute(job.next_attempt_at!)}. `}
      {job.successor && "A newer version replaces it when it is finished, or when that version is due."}
    </>
  );
}

function headline(job: Job, isLate: boolean) {
  const due = <Time at={job.next_attempt_at ?? job.trigger_time} />;
  const attempts = plural(job.attempt_count, "attempt");
  switch (job.state) {
    case "scheduled":
      if (job.waits_in_lane || job.waits_for_opening) return "Not started yet.";
      return job.trigger_time < now() - lateMs && (isLate || !job.lane)
        ? <>Not started, although it was due <Time at={job.trigger_time} />.</>
        : <>Not started yet: it is due {due}.</>;
    case "claimed":
      return job.started_at ? <>Running for <Elapsed since={job.started_at} />.</> : "Running.";
    case "retrying":
      if (job.waits_in_lane) return "Not finished yet.";
      return <>Not finished yet. The next attempt {isLate ? "was" : "is"} due {due}.</>;
    case "delivered":
      return successText(job);
    case "dead":
      return `Failed. It was given up${job.attempt_count > 0 ? ` after ${attempts}` : ""}.`;
    case "unknown":
      return "It may or may not have run. Its mode is at most once, so it is not repeated.";
    case "cancelled":
      return job.attempt_count > 0 ? `Cancelled after ${attempts}.` : "Cancelled before it started.";
    case "expired":
      return `Expired. It did not succeed within ${exactDuration(job.expire_after_ms ?? 0)} of its trigger time.`;
  }
}

function successText(job: Job): string {
  const runTime = runTimeOf(job);
  const start = runTime ? `Succeeded in ${runTime}.` : "Succeeded.";
  return job.last_status ? `${start} The recipient responded with status ${job.last_status}.` : start;
}

/** Returns why the job's route does not start it. The job itself does not record that. */
function useObstacle(job: Job, isLate: boolean): string | undefined {
  const { db, route: id, next_attempt_at, attempts } = job;
  const isWaiting = next_attempt_at != null;
  const isDistant = isWaiting && next_attempt_at > now() + minute;
  const { value, error } = useLive(async (signal) => {
    if (!isWaiting) return null;
    const [route, { routes }] = await Promise.all([readRoute(db, id, signal), readActivity(db, signal)]);
    return { route, activity: routes.find((found) => found.id === id) };
  }, [db, id, isWaiting], isDistant ? 30_000 : 5_000);
  if (!value) return error && `Its route could not be checked: ${error.message}`;
  const { route, activity } = value;
  if (!route) {
    return "Its route does not exist, so the job will become dead. To rescue it, create the route, and then move or "
      + "run the job.";
  }
  if (route.paused) return "Its route is paused. The job waits until the route is resumed.";
  if (job.lane_waits_until) {
    return `The recipient has refused a job of its lane, so the lane waits until ${absolute(job.lane_waits_until)}. `
      + "To end the wait, pause and resume the route.";
  }
  if (isLate && route.concurrency && (activity?.open ?? 0) >= route.concurrency) {
    const limit = plural(route.concurrency, route.type === "pull" ? "running job" : "open request");
    return `Its route is at its limit of ${limit}. The job waits until one ends, or you raise the route's concurrency.`;
  }
  if (activity?.held) {
    const reason = attempts?.length ? "" : longReason(activity.last_error ?? {});
    return `${reason} Its route is held, and resumes by itself once the recipient accepts a request.`;
  }
  if (!isLate) return undefined;
  if (lacksWorker(route, activity)) return "No worker is connected to its route.";
  if (isBusy(activity)) return "All workers of its route are busy. Their logs name the jobs that they wait for.";
  if (route.type === "pull") {
    return "Its workers may be busy, a job of its exclusive group may be running, or its route may be at its limit.";
  }
  if (route.concurrency && job.lane && job.attempt_count > 0) {
    return `Lanes whose last attempt has failed share half of the route's concurrency of ${route.concurrency}.`;
  }
  return route.concurrency || route.rate_per_s
    ? "Its route may be at its limit of open requests or of requests a second."
    : "Its recipient may be too slow for the number of due jobs, or a node may have a problem.";
}
