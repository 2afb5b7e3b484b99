// A forced deletion of a route leaves its waiting jobs behind.
import { inBatches, readRoute } from "../../api/reads";
import type { Route, States } from "../../api/types";
import { link } from "../../state/address";
import { plural } from "../../text/numbers";
import { shortened } from "../../text/visible";
import type { Concern } from "./concerns";

const checkedCountMax = 20;

const waitingCountOf = (states?: States) => (states ? states.scheduled + states.retrying : 0);

/** Returns the routes that have waiting jobs, but are not in a complete list. */
export function unlistedRoutesOf(list?: { routes: Route[]; cursor?: string | null }, counts?: Map<string, States>) {
  if (!list || list.cursor || !counts) return [];
  const listed = new Set(list.routes.map(({ id }) => id));
  return [...counts.keys()].filter((id) => !listed.has(id) && waitingCountOf(counts.get(id))).slice(0, checkedCountMax);
}

/** Reads each route, because it may have been created after the list was read. */
export async function findDeleted(db: string, ids: string[], signal: AbortSignal) {
  const routes = await inBatches(ids, (id) => readRoute(db, id, signal));
  return ids.filter((_, index) => !routes[index]);
}

export const deletedRouteConcern = (id: string, states?: States): Concern => ({
  tone: "bad",
  title: `Route ${shortened(id)} does not exist, but has ${plural(waitingCountOf(states), "waiting job")}`,
  detail: "Each becomes dead when it is due, even if you create the route again. To rescue the jobs, create the route, "
    + "and then move or run them.",
  href: link("jobs", { route: id, state: "scheduled,retrying" }),
});
