import { countJobs } from "../../api/reads";
import { queryOf } from "../../text/filter";
import { sum } from "../../text/numbers";
import { lateMs, second } from "../../text/times";
import type { RouteRow } from "../routes/health";

/** Each closed route needs its own count. */
const closedCountMax = 20;

export const overdueFilter = { state: "scheduled,retrying", due_to: `-${lateMs / second}s` };

export const closedRoutesOf = (rows: RouteRow[]) => rows
  .filter(({ route, states }) => route?.open_now === false && (states?.scheduled || states?.retrying))
  .map(({ id }) => id).sort();

/** Counts the late jobs, without those of closed routes. Returns null if it cannot tell them apart. */
export async function countLate(db: string, closedRoutes: string[], signal: AbortSignal) {
  const query = queryOf(overdueFilter);
  const { total, exact } = await countJobs(db, query, signal);
  if (total === 0) return { total, exact };
  if (closedRoutes.length > closedCountMax) return null;
  const closed = await Promise.all(closedRoutes.map((route) => countJobs(db, { ...query, route }, signal)));
  if (closed.some((count) => !count.exact)) return null;
  return { total: Math.max(0, total - sum(closed.map((count) => count.total))), exact };
}
