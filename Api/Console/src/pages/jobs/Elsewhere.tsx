import { ok, rest } from "../../api/client";
import { Failure } from "../../parts/basics";
import { useOtherDatabases } from "../../parts/Databases";
import { link, type Params } from "../../state/address";
import { useLive } from "../../state/live";
import { filterOf, queryOf } from "../../text/filter";
import { findInLanes } from "../lanes/FoundInLanes";

/** In each other database, so many collections are checked for shared lanes. */
const collectionCountMax = 5;

/** Repeats a search with all its conditions in other databases. Users often do not know the database of a job. */
export function Elsewhere({ db, params: address }: { db: string; params: Params }) {
  const [filter, { or_id }] = [filterOf(address), address];
  const { others, isAll } = useOtherDatabases(db);
  const { value, error } = useLive(async (signal) => {
    const pages = [];
    for (const other of others) {
      const params = { path: { db: other }, query: { ...queryOf(filter), limit: 1 } };
      const [{ jobs, cursor }, inLanes] = await Promise.all([
        ok(rest.GET("/job/{db}", { params, signal })), findInLanes(other, filter, or_id, signal, collectionCountMax),
      ]);
      const isPartial = Boolean(cursor) || inLanes.isPartial || inLanes.lists.some(({ hasMore }) => hasMore);
      pages.push({ db: other, jobs: [...jobs, ...inLanes.items], isPartial });
    }
    return pages;
  }, [others, filter, or_id], Infinity);
  if (others.length === 0) return null;
  if (error) return <Failure error={error}> The other databases were not searched.</Failure>;
  if (!value) return <p>Searching the other databases…</p>;
  const found = value.filter(({ jobs }) => jobs.length > 0);
  const isComplete = isAll && value.every(({ isPartial }) => !isPartial);
  return found.length === 0
    ? <p>{isComplete ? "The other databases have none either." : "Other databases were searched only in part."}</p>
    : <>{found.map(({ db }) => <p><a href={link("jobs", { ...address, db })}>Found in the database {db}</a></p>)}</>;
}
