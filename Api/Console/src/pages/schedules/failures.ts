import { readJob } from "../../api/reads";
import type { Job, JobState, Schedule } from "../../api/types";

/** One check reads the jobs of at most this many schedules. It judges the others by their own history. */
const readCountMax = 20;

interface Failure {
  text: string;
  /** The job is absent if it was never created, has been removed, or was not read. */
  job?: Job;
  /** True if the schedule could not create a job. */
  isSkip?: boolean;
}

export interface CheckedSchedule extends Schedule {
  failure?: Failure;
}

const skipCauses: Record<string, string> = {
  route_deleted: "its route was deleted",
  limit: "the database or the vnode was full",
};

const routeWaits: Record<string, string> = {
  route: "Its route is paused, so none of its jobs runs.",
  route_deleted: "Its route was deleted, so it skips all its times. Create the route, and save the schedule again.",
};

/** Returns why the schedule's route keeps it from running, or "". */
export const waitText = ({ waiting_for }: Pick<Schedule, "waiting_for">): string => routeWaits[waiting_for ?? ""] ?? "";

export const failureWord = ({ waiting_for }: Schedule): string =>
  (waiting_for === "route_deleted" ? "cut off" : "failing");

const isLost = (state: JobState) => state === "dead" || state === "unknown" || state === "expired";

const lostJobOf = ({ finished_jobs }: Schedule) => finished_jobs.slice(-1).find(({ state }) => isLost(state));

const lostText = (state: JobState) => `Its last job has finished as ${state}.`;

/** Marks the schedules that are failing. The check is partial if it could not read the jobs of all suspects. */
export async function checkSchedules(schedules: Schedule[], signal: AbortSignal) {
  const suspects = schedules.filter((schedule) => lostJobOf(schedule) || schedule.open_jobs.length > 0)
    .sort((a, b) => b.open_jobs.length - a.open_jobs.length);
  const chosen = new Set(suspects.slice(0, readCountMax));
  const items: CheckedSchedule[] = await Promise.all(schedules.map(async (schedule) => ({
    ...schedule,
    failure: skipOf(schedule) ?? (chosen.has(schedule) ? await readFailure(schedule, signal) : lossOf(schedule)),
  })));
  return { items, isPartial: suspects.length > readCountMax };
}

/** A skip that no policy has asked for is a failure, until that time or a later one gets a job. */
function skipOf({ skipped, filled, waiting_for }: Schedule): Failure | undefined {
  if (waiting_for === "route_deleted") return { text: waitText({ waiting_for }), isSkip: true };
  const skip = skipped.at(-1);
  const cause = skip && filled.every(({ last_at }) => last_at < skip.last_at) && skipCauses[skip.reason];
  if (!cause) return undefined;
  const text = `Its last time was skipped, because ${cause}. This notice stays until its next time gets a job.`;
  return { text, isSkip: true };
}

function lossOf(schedule: Schedule): Failure | undefined {
  const lost = lostJobOf(schedule);
  return lost && { text: lostText(lost.state) };
}

/** Reads the jobs, because only a job has the reason for its failure and shows whether it was redriven. */
async function readFailure(schedule: Schedule, signal: AbortSignal): Promise<Failure | undefined> {
  const lost = lostJobOf(schedule);
  for (const id of [lost?.id, schedule.open_jobs[0]].filter((id) => id !== undefined)) {
    const job = await readJob(schedule.db, schedule.collection, id, signal);
    if (!job && id === lost?.id) return { text: `${lostText(lost.state)} That job is no longer stored.` };
    if (job && isLost(job.state)) return { text: lostText(job.state), job };
    if (job && !job.finished_at && job.attempts?.some(({ error }) => error)) {
      return { text: "One of its jobs has failed, and is being retried.", job };
    }
  }
  return undefined;
}
