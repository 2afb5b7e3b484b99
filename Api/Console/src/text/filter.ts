// Converts the filter in the address into the forms of the REST interface. The names are the same in all of them.
import type { JobQuery, JobState, OperationSpec } from "../api/types";
import type { Params } from "../state/address";
import { stateWord } from "./states";
import { absolute, isRelative, parseTime } from "./times";

export const timeNames = ["due_from", "due_to", "finished_from", "finished_to"] as const;
export const filterNames =
  ["id_prefix", "lane_id", "collection", "route", "tags", "reason", "state", ...timeNames] as const;

export type Filter = Partial<Record<(typeof filterNames)[number], string>>;

type FilterBody = NonNullable<OperationSpec["filter"]>;

export const filterOf = (params: Params): Filter =>
  Object.fromEntries(filterNames.filter((name) => params[name]).map((name) => [name, params[name]]));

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
  return { ...others, ...(state && { states: statesOf(filter) }), ...(tags && { tags: parseTags(tags) }) };
}

export function filterOfBody({ states, tags, ...others }: FilterBody): Filter {
  const texts = Object.entries(others).map(([name, value]) => [name, value?.toString()]);
  return filterOf({ ...Object.fromEntries(texts), state: states?.join(","), tags: tagsText(tags) });
}

export const tagsText = (tags: Record<string, string> | null | undefined) =>
  Object.entries(tags ?? {}).map(([name, value]) => `${name}=${value}`).join(",");

/** Refuses what it cannot read, because a dropped condition would widen an operation. */
export function parseTags(text: string): Record<string, string> {
  const pairs = text.split(",").map((pair) => /^([^=]+)=(.*)$/.exec(pair)?.slice(1));
  if (pairs.includes(undefined) || new Set(pairs.map((pair) => pair![0])).size < pairs.length) {
    throw new Error(`'${text}' is not a list of different tags. Example: customer=7,region=eu. `
      + "Write a comma within a value as %2C.");
  }
  return Object.fromEntries(pairs as string[][]);
}

export const isTime = (name: keyof Filter) => timeNames.some((time) => time === name);

/** Returns a condition of the address as a form shows it. */
export function textOf(filter: Filter, name: keyof Filter): string {
  if (name === "state") return statesOf(filter).map(stateWord).join(", ");
  const value = filter[name] ?? "";
  return isTime(name) && /^\d{12,14}$/.test(value) ? absolute(Number(value)) : value;
}

/** Returns a typed time for the address, where it must not depend on the reader's zone. */
export function timeValue(text: string): string {
  const at = text && parseTime(text);
  return isRelative(text) ? text : String(at);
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
