// Finds the failure that stands for a route on Now: its most frequent one, because the last one may be an outlier.
import { ok, rest } from "../../api/client";
import { readJobs } from "../../api/reads";
import type { Job } from "../../api/types";
import { type Filter, queryOf } from "../../text/filter";
import { atLeast } from "../../text/numbers";
import { healthOf, type RouteRow } from "../routes/health";
import { errorKeyOf } from "./causes";

/** The nodes group only dead jobs by their reasons. The console compares so many retrying jobs itself. */
const sampleSize = 20;

export interface CommonFailure {
  job: Job;
  /** Says how many jobs have this failure, if the route has others too. */
  share?: string;
  /** The number of dead jobs with the same reason as `job`. */
  deadCount?: number;
}

/** Retrying jobs show the current cause. So do the dead jobs of the last hour, if the route is failing. */
export function failureFilterOf({ id, route, activity, states }: RouteRow): Filter {
  if (states?.retrying) return { route: id, state: "retrying" };
  return { route: id, state: "dead", ...(healthOf(route, activity).tone === "bad" && { finished_from: "-1h" }) };
}

export const findCommonFailure = (db: string, filter: Filter, signal: AbortSignal) =>
  (filter.state === "dead" ? findAmongDead : findAmongRetrying)(db, filter, signal);

/** Returns the number of dead jobs of the whole database by their reasons. It is empty unless it is exact. */
export async function countDeadByReason(db: string, signal: AbortSignal): Promise<Map<string, number>> {
  const params = { path: { db }, query: { state: "dead" } };
  const { reasons, exact } = await ok(rest.GET("/count/{db}/reasons", { params, signal }));
  return new Map(exact ? reasons.map(({ reason, total }) => [reason, total]) : []);
}

async function findAmongDead(db: string, filter: Filter, signal: AbortSignal): Promise<CommonFailure | undefined> {
  const params = { path: { db }, query: queryOf(filter) };
  const counts = await ok(rest.GET("/count/{db}/reasons", { params, signal }));
  const [first, second] = counts.reasons;
  const { items: [job] } = await readJobs(db, { ...filter, ...(first && { reason: first.reason }) }, 1, signal);
  const share = second && `This is the most frequent reason, with ${atLeast(first!.total, counts.exact)} of them.`;
  return job && { job, share, deadCount: first?.total };
}

async function findAmongRetrying(db: string, filter: Filter, signal: AbortSignal): Promise<CommonFailure | undefined> {
  const groups = new Map<string, Job[]>();
  for (const job of (await readJobs(db, filter, sampleSize, signal)).items) {
    const last = job.attempts?.at(-1);
    const cause = `${last?.error_type} ${errorKeyOf(last ?? {})}`;
    groups.set(cause, [...groups.get(cause) ?? [], job]);
  }
  const job = [...groups.values()].sort((a, b) => b.length - a.length)[0]?.[0];
  return job && { job };
}
