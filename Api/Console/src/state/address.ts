// The page and all its filters are in the fragment of the address, so a view can be shared behind any proxy.
import { Store } from "./store";

export type Params = Record<string, string | undefined>;
type Values = Record<string, string | number | null | undefined>;

// A mapped console keeps its fragment in the query during the application's sign-in.
const carried = new URLSearchParams(location.search).get("at");
if (carried !== null) history.replaceState(null, "", `${location.href.split("?")[0]}#${carried}`);

export const address = new Store(parse());
addEventListener("hashchange", () => address.set(parse()));

/** Returns the link to a page, in the current database unless the values name another one. */
export function link(page: string, values: Values = {}): string {
  const query = Object.entries({ db: address.value.params.db, ...values })
    .filter(([, value]) => value != null && value !== "")
    .map(([name, value]) => `${name}=${encodeURIComponent(value!).replaceAll("%2C", ",")}`);
  return `#/${page}${query.length > 0 ? "?" : ""}${query.join("&")}`;
}

/** Returns the link to the current page with changed values. It leads to the first page of a list by default. */
export const linkHere = (values: Values) =>
  link(address.value.page, { ...address.value.params, cursor: undefined, ...values });

export const jobLink = (job: { db?: string; collection: string; id: string }) =>
  link("job", { ...(job.db && { db: job.db }), collection: job.collection, id: job.id });

export const scheduleLink = ({ collection, id }: { collection: string; id: string }) =>
  link("schedule", { collection, id });

export const routeLink = (id: string) => link("route", { id });

/** The list of workers has only the first 128 bytes of a name. */
export function workerLink(name: string): string {
  const { read } = new TextEncoder().encodeInto(name, new Uint8Array(128));
  return link("workers", { name: name.slice(0, read) });
}

export function go(href: string) {
  location.hash = href;
}

/** Changes the address without a new entry in the browser's history. */
export function replace(href: string) {
  history.replaceState(null, "", href);
  address.set(parse());
}

function parse(): { page: string; params: Params } {
  const [, page, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash)!;
  return { page: page || "now", params: Object.fromEntries(new URLSearchParams(query)) };
}
