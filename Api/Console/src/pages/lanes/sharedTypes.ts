// In a lane that .NET types share, the job 42 is stored as {key}type:42. To find it, a search must know the types.
// The nodes cannot list the values of a tag, so the console takes them from samples.
import { ok, rest } from "../../api/client";
import { countByRoute, inBatches, readJobs } from "../../api/reads";
import { taggedTypeOf } from "../../text/names";

const firstSampleSize = 5;
const sampleSize = 500;
const typeCountMax = 50;

export interface SharedType {
  collection: string;
  type: string;
}

export interface SharedTypes {
  types: SharedType[];
  /** True if a limit may have hidden a type. */
  isPartial: boolean;
}

/** Each search takes new samples, because a user often looks for a job that has only just been created. */
export async function readSharedTypes(
  db: string, collectionCountMax: number, signal: AbortSignal,
): Promise<SharedTypes> {
  const params = { path: { db }, query: { limit: 1_000 } };
  const { groups, cursor } = await ok(rest.GET("/count/{db}/collections", { params, signal }));
  const names = groups.map(({ name }) => name);
  const chosen = names.length > collectionCountMax ? await likeliestFirst(db, names) : names;
  const found = await inBatches(chosen.slice(0, collectionCountMax), (name) => readTypesOf(db, name, signal));
  const types = found.flatMap((one) => one.types);
  const isCut = Boolean(cursor) || names.length > collectionCountMax || types.length > typeCountMax;
  return { types: types.slice(0, typeCountMax), isPartial: isCut || found.some((one) => one.isPartial) };
}

/** A type's own collection usually has the name of its route, so the other collections come first. */
async function likeliestFirst(db: string, collections: string[]): Promise<string[]> {
  const routes = await countByRoute(db);
  return collections.toSorted((a, b) => Number(routes.has(a)) - Number(routes.has(b)));
}

async function readTypesOf(db: string, collection: string, signal: AbortSignal): Promise<SharedTypes> {
  const first = await readJobs(db, { collection }, firstSampleSize, signal);
  if (!first.items.some(taggedTypeOf)) return { types: [], isPartial: false };
  const { items, cursor } = first.cursor ? await readJobs(db, { collection }, sampleSize, signal) : first;

  // A rare type can be missing from the sample. By default, its route has its name.
  const routes = cursor ? (await countByRoute(db)).keys() : [];
  const types = new Set([...items.flatMap((job) => taggedTypeOf(job) ?? []), ...routes]);
  return { types: [...types].map((type) => ({ collection, type })), isPartial: Boolean(cursor) };
}
