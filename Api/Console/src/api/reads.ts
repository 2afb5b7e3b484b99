// The reads that several pages share.
import { cached } from "../state/cache";
import { type Filter, queryOf } from "../text/filter";
import { rawField } from "../text/json";
import { ok, okOrNull, rest } from "./client";
import type { ClusterHealth, Job, JobQuery, Schedule, States } from "./types";

const pageSizeMax = 1_000;

/** One call of readPages sends at most this many requests. It then returns what it has, and a cursor. */
const pageCountMax = 8;

/** A browser opens six connections to a node. A long series of reads must leave some of them to the page. */
const batchSize = 3;

/** A search by name reads at most this many schedules, because the nodes cannot filter them. */
const searchedCountMax = pageCountMax * pageSizeMax;

/** The searches made while one word is typed share a read. A later search must find what was created meanwhile. */
const typingMs = 3_000;

export type HistoryRange = "hour" | "day" | "week";

export const readHistory = (db: string, range: HistoryRange, route: string | undefined, signal: AbortSignal) =>
  ok(rest.GET("/activity/{db}/history", { params: { path: { db }, query: { range, route } }, signal }));

interface ScheduleQuery {
  id_prefix?: string;
  skip_collection_prefix?: string;
}

export const readSchedules = (db: string, size: number, signal?: AbortSignal, start?: string, only?: ScheduleQuery) =>
  readPages(size, start, async (limit, cursor) => {
    const params = { path: { db }, query: { ...only, limit: Math.min(limit, pageSizeMax), cursor } };
    const page = await ok(rest.GET("/schedule/{db}", { params, signal }));
    return { items: page.schedules, cursor: page.cursor };
  });

/** All searches in a database share this read, so none of them may abort it. */
export const readSearchedSchedules = (db: string, start?: string, only?: ScheduleQuery) =>
  cached(["schedules", db, start, only], () => readSchedules(db, searchedCountMax, undefined, start, only), typingMs);

export const readOverdueSchedules = (db: string, signal: AbortSignal) =>
  readPages(pageSizeMax, undefined, async (limit, cursor) => {
    const params = { path: { db }, query: { overdue: true, limit, cursor } };
    const page = await ok(rest.GET("/schedule/{db}", { params, signal }));
    return { items: page.schedules, cursor: page.cursor };
  });

/** The lanes whose jobs have waited longest come first. */
export const readLanes = (db: string, limit: number, signal: AbortSignal) =>
  ok(rest.GET("/count/{db}/lanes", { params: { path: { db }, query: { limit } }, signal }));

export const readActivity = (db: string, signal: AbortSignal) =>
  ok(rest.GET("/activity/{db}", { params: { path: { db } }, signal }));

export const readWorkers = (db: string, signal: AbortSignal) =>
  ok(rest.GET("/activity/{db}/workers", { params: { path: { db } }, signal }));

/** All pages share this read, so none of them may abort it. */
export const readLinkTemplates = (db: string) =>
  cached(["links", db], () => ok(rest.GET("/activity/{db}/links", { params: { path: { db } } })));

export const readCluster = (signal: AbortSignal) => ok(rest.GET("/cluster", { signal }));

export const readHealth = (signal: AbortSignal): Promise<ClusterHealth> => ok(rest.GET("/cluster/health", { signal }));

export const readRoute = (db: string, id: string, signal?: AbortSignal) =>
  okOrNull(rest.GET("/route/{db}/{id}", { params: { path: { db, id } }, signal }));

export const readRoutes = (db: string, signal: AbortSignal, cursor?: string) =>
  ok(rest.GET("/route/{db}", { params: { path: { db }, query: { limit: pageSizeMax, cursor } }, signal }));

export const readJob = (db: string, collection: string, id: string, signal?: AbortSignal) =>
  okOrNull(rest.GET("/job/{db}/{collection}/{id}", { params: { path: { db, collection, id } }, signal }));

/** The meta and the progress are also returned as text, so that large numbers keep their digits. */
export async function readExactJob(db: string, collection: string, id: string, signal?: AbortSignal) {
  const params = { path: { db, collection, id } };
  const text = await okOrNull(rest.GET("/job/{db}/{collection}/{id}", { params, signal, parseAs: "text" }));
  if (text === null) return null;
  return { job: JSON.parse(text) as Job, meta: rawField(text, "meta"), progress: rawField(text, "progress") };
}

export async function readExactSchedule(db: string, collection: string, id: string, signal?: AbortSignal) {
  const params = { path: { db, collection, id } };
  const text = await ok(rest.GET("/schedule/{db}/{collection}/{id}", { params, signal, parseAs: "text" }));
  return { schedule: JSON.parse(text) as Schedule, meta: rawField(text, "meta") };
}

export const readJobs = (db: string, filter: Filter, size: number, signal?: AbortSignal) =>
  readPages(size, undefined, async (limit, cursor) => {
    const params = { path: { db }, query: { ...queryOf(filter), limit, cursor } };
    const page = await ok(rest.GET("/job/{db}", { params, signal }));
    return { items: page.jobs, cursor: page.cursor };
  });

export const countJobs = (db: string, query: JobQuery, signal: AbortSignal) =>
  ok(rest.GET("/count/{db}", { params: { path: { db }, query }, signal }));

/** Returns the number of jobs in each state for the first 8,000 routes that have jobs. */
export async function countByRoute(db: string, signal?: AbortSignal): Promise<Map<string, States>> {
  const { items } = await readPages(pageCountMax * pageSizeMax, undefined, async (_, cursor) => {
    const params = { path: { db }, query: { limit: pageSizeMax, cursor } };
    const page = await ok(rest.GET("/count/{db}/routes", { params, signal }));
    return { items: page.groups, cursor: page.cursor };
  });
  return new Map(items.map(({ name, states }) => [name, states]));
}

export interface Page<T> {
  items: T[];
  cursor: string | null | undefined;
}

/** Follows the cursors until it has `size` items, because a page of the REST interface may be short or empty. */
export async function readPages<T>(
  size: number, start: string | undefined, read: (limit: number, cursor?: string) => Promise<Page<T>>,
): Promise<Page<T>> {
  const all = await read(size, start);
  for (let count = 1; count < pageCountMax && all.cursor && all.items.length < size; count++) {
    const page = await read(size - all.items.length, all.cursor);
    all.items.push(...page.items);
    all.cursor = page.cursor;
  }
  return all;
}

/** Like readPages, for a list with a link to its next page. A full page has a cursor even if nothing follows it. */
export async function readListPage<T>(...[size, start, read]: Parameters<typeof readPages<T>>): Promise<Page<T>> {
  const page = await readPages(size, start, read);
  if (!page.cursor || page.items.length < size) return page;
  const next = await readPages(1, page.cursor, read);
  return next.items.length > 0 ? page : { ...page, cursor: next.cursor };
}

/** Reads a value for each item, a few at a time. */
export async function inBatches<T, R>(items: T[], read: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += batchSize) {
    results.push(...await Promise.all(items.slice(start, start + batchSize).map(read)));
  }
  return results;
}
