// Converts the filter in the address into the forms of the REST interface. The names are the same in all of them.
import type { JobQuery, JobState, OperationSpec } from "../api/types";
import type { Params } from "../state/address";
import { itemsOf } from "./forms";
import { restNameOf, stateWord } from "./states";
import { absolute } from "./times";
import { delayOf, parseTime } from "./typed";

export const timeNames = ["due_from", "due_to", "finished_from", "finished_to"] as const;
export const filterNames =
  ["id_prefix", "lane_id", "collection", "route", "tags", "reason", "state", ...timeNames] as const;

export type Filter = Partial<Record<(typeof filterNames)[number], string>>;

type FilterBody = NonNullable<OperationSpec["filter"]>;

export function filterOf(params: Params): Filter {
  const values: Params = { ...params, state: params.state?.split(",").map(restNameOf).join(",") };
  return Object.fromEntries(filterNames.filter((name) => values[name]).map((name) => [name, values[name]]));
}

export const statesOf = (filter: Filter) => (filter.state?.split(",") ?? []) as JobState[];

/** Resolves the relative times of a filter. */
const timesOf = (filter: Filter) =>
  timeNames.filter((name) => filter[name]).map((name) => [name, parseTime(filter[name]!)] as const);

export const queryOf = (filter: Filter): JobQuery => ({
  ...filter,
  ...Object.fromEntries(timesOf(filter).map(([name, at]) => [name, String(at)])),
});

export function bodyOf(filter: Filter): FilterBody {
  const { state, tags, ...others } = { ...filter, ...Object.fromEntries(timesOf(filter)) };
  return { ...others, ...(state && { states: statesOf(filter) }), ...(tags && { tags: exactTags(tags) }) };
}

export function filterOfBody({ states, tags, ...others }: FilterBody): Filter {
  const texts = Object.entries(others).map(([name, value]) => [name, value?.toString()]);
  return filterOf({ ...Object.fromEntries(texts), state: states?.join(","), tags: tagsText(tags) });
}

export const tagsText = (tags: Record<string, string> | null | undefined) =>
  Object.entries(tags ?? {}).map(([name, value]) => `${name}=${value}`).join(",");

/** Reads tags as the nodes do. It refuses other texts, because a dropped condition would widen an operation. */
function exactTags(text: string): Record<string, string> {
  const pairs = text.split(",").map((pair) => /^([\w.:/-]+)=(.+)$/.exec(pair)?.slice(1));
  if (pairs.includes(undefined) || new Set(pairs.map((pair) => pair![0])).size < pairs.length) {
    throw new Error(`'${text}' is not a list of different tags. Example: customer=7, region=eu. `
      + "Write a comma within a value as %2C.");
  }
  return Object.fromEntries(pairs as string[][]);
}

/** Reads typed tags, with any spaces around their parts. The tags in `shown` keep the spaces of their values. */
export function parseTags(text: string, shown = ""): Record<string, string> {
  const asShown = (pair: string) => shown.split(",").find((one) => one.trim() === pair);
  return exactTags(itemsOf(text, ",").map((pair) => asShown(pair) ?? pair.replace(/\s*=\s*/, "=")).join(","));
}

/** Returns the address for a text of the search field. A text that looks like tags may also be an id. */
export function searchOf(text: string): Params {
  try {
    return { tags: tagsText(parseTags(text)), or_id: text };
  } catch {
    return { id_prefix: text };
  }
}

const isTime = (name: keyof Filter) => timeNames.some((time) => time === name);

/** Returns a condition of the address as a form shows it. */
export function textOf(filter: Filter, name: keyof Filter): string {
  if (name === "state") return statesOf(filter).map(stateWord).join(", ");
  const value = filter[name] ?? "";
  return isTime(name) && /^\d{12,14}$/.test(value) ? absolute(Number(value)) : value;
}

/** Returns a typed condition for the address, where a time must not depend on the reader's zone. */
export function addressValue(name: keyof Filter, text: string, shown?: string): string {
  if (name === "tags") return tagsText(parseTags(text, shown));
  return isTime(name) && delayOf(text) === undefined ? String(parseTime(text)) : text;
}

export const filterLabels: Record<keyof Filter, string> = {
  id_prefix: "Id begins with",
  lane_id: "Id in any lane",
  collection: "Collection",
  route: "Route",
  tags: "Tags",
  reason: "Reason",
  state: "State",
  due_from: "Due from",
  due_to: "Due before",
  finished_from: "Finished from",
  finished_to: "Finished before",
};
