import type { Route, RouteActivity, States } from "../../api/types";
import type { Tone } from "../../parts/basics";
import { now } from "../../state/clock";
import { lockHome } from "../../text/names";
import { minute } from "../../text/times";

const recentMs = 10 * minute;

/** False while the activity is unknown. A closed route needs no worker, and nor does that of the locks. */
export const lacksWorker = (route?: Route | null, activity?: RouteActivity) =>
  route?.type === "pull" && route.open_now !== false && route.id !== lockHome
  && activity !== undefined && !activity.workers?.length;

/** Whether a route has workers, and none of them has room for another job. */
export const isBusy = (activity?: RouteActivity) =>
  !!activity?.busy_workers && activity.busy_workers.length === activity.workers?.length;

/** Sums up a route in one word. `rank` sorts the routes that need attention first. */
export function healthOf(route?: Route | null, activity?: RouteActivity): { word: string; tone: Tone; rank: number } {
  const { held, failed = 0, succeeded = 0, last_error: error } = activity ?? {};
  const hasFailedLately = error && error.at > now() - recentMs;
  if (route?.deleting) return { word: "being deleted", tone: "warn", rank: 2 };
  if (route?.id === lockHome) return { word: "stores locks", tone: "plain", rank: 6 };
  if (route?.paused) return { word: "paused", tone: "warn", rank: 2 };
  if (held) return { word: "held", tone: "bad", rank: 0 };

  // The figures cover an hour. A repaired route must not count as failing for that long.
  const isFailing = succeeded === 0 ? hasFailedLately : failed > succeeded && error && error.at > now() - minute;
  if (isFailing) return { word: "failing", tone: "bad", rank: 1 };
  if (route?.open_now === false) return { word: "closed", tone: "plain", rank: 4 };
  if (lacksWorker(route, activity)) return { word: "no worker", tone: "warn", rank: 2 };
  if (hasFailedLately) return { word: "recent errors", tone: "warn", rank: 3 };
  if (isBusy(activity)) return { word: "busy", tone: "plain", rank: 4 };
  if (succeeded > 0) return { word: "healthy", tone: "good", rank: 4 };
  return failed > 0 ? { word: "failed earlier", tone: "warn", rank: 3 } : { word: "idle", tone: "plain", rank: 5 };
}

export interface RouteRow {
  id: string;
  route?: Route;
  activity?: RouteActivity;
  states?: States;
}

/** Joins what is known about each route, with problems first. A failing route is there even if `routes` lacks it. */
export function routeRows(routes: Route[] = [], all: RouteActivity[] = [], counts?: Map<string, States>): RouteRow[] {
  const byId = new Map(routes.map((route) => [route.id, route]));
  const activities = new Map(all.map((activity) => [activity.id, activity]));
  const failing = all.filter((activity) => healthOf(undefined, activity).tone === "bad");
  const rank = (row: RouteRow) => healthOf(row.route, row.activity).rank;
  return [...new Set([...routes, ...failing].map(({ id }) => id))]
    .map((id) => ({ id, route: byId.get(id), activity: activities.get(id), states: counts?.get(id) }))
    .sort((a, b) => rank(a) - rank(b));
}
