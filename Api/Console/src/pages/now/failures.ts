// Finds the failure that stands for a route on Now: its most frequent one, because the last one may be an outlier.
import { ok, okIfSupported, rest } from "../../api/client";
import { readPages } from "../../api/reads";
import type { Job } from "../../api/types";
import { type Filter, queryOf } from "../../text/filter";
import { atLeast } from "../../text/numbers";
import { healthOf, type RouteRow } from "../routes/health";

/** The nodes group only dead jobs by their reasons. The console compares so many retrying jobs itself. */
const sampleSize = 20;

export interface CommonFailure {
  job: Job;
  /** Says how many jobs have this failure, if the route has others too. */
  share?: string;
}

/** Retrying jobs show the current cause. So do the dead jobs of the last hour, if the route is failing. */
export function failureFilterOf({ id, route, activity, states }: RouteRow): Filter {
  if (states?.retrying) return { route: id, state: "retrying" };
  return { route: id, state: "dead", ...(healthOf(route, activity).tone === "bad" && { finished_from: "-1h" }) };
}

export const findCommonFailure = (db: string, filter: Filter, signal: AbortSignal) =>
  (filter.state === "dead" ? findAmongDead : findAmongRetrying)(db, filter, signal);

async function findAmongDead(db: string, filter: Filter, signal: AbortSignal): Promise<CommonFailure | undefined> {
  const params = { path: { db }, query: queryOf(filter) };
  const counts = await okIfSupported(rest.GET("/count/{db}/reasons", { params, signal }));
  const [first, second] = counts?.reasons ?? [];
  const [job] = await readJobs(db, { ...filter, ...(first && { reason: first.reason }) }, 1, signal);
  const share = second && `This is the most frequent reason, with ${atLeast(first!.total, counts!.exact)} of them.`;
  return job && { job, share };
}

async function findAmongRetrying(db: string, filter: Filter, signal: AbortSignal): Promise<CommonFailure | undefined> {
  const groups = new Map<string, Job[]>();
  for (const job of await readJobs(db, filter, sampleSize, signal)) {
    const { status, error, error_type, message } = job.attempts?.at(-1) ?? {};
    const cause = JSON.stringify([status, error, error_type, message?.replace(/\S*\d\S*/g, "*")]);
    groups.set(cause, [...groups.get(cause) ?? [], job]);
  }
  const job = [...groups.values()].sort((a, b) => b.length - a.length)[0]?.[0];
  return job && { job };
}

async function readJobs(db: string, filter: Filter, size: number, signal: AbortSignal): Promise<Job[]> {
  const { items } = await readPages(size, undefined, async (limit, cursor) => {
    const params = { path: { db }, query: { ...queryOf(filter), limit, cursor } };
    const page = await ok(rest.GET("/job/{db}", { params, signal }));
    return { items: page.jobs, cursor: page.cursor };
  });
  return items;
}
