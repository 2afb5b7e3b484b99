import { okIfSupported, rest } from "../../api/client";
import { inBatches, type Page, readListPage } from "../../api/reads";
import type { Job } from "../../api/types";
import { Card, Failure, Name, StateBadge, Time } from "../../parts/basics";
import { JobName } from "../../parts/JobName";
import { type Column, Table } from "../../parts/Table";
import { link } from "../../state/address";
import type { Live } from "../../state/live";
import { type Filter, filterOf, queryOf } from "../../text/filter";
import { splitId, tagValueOf, typeTag } from "../../text/names";
import { RunTime } from "../jobs/RunTime";
import { keyOfId } from "./lanes";
import { readSharedTypes, type SharedType } from "./sharedTypes";

const shownCountMax = 20;
const collectionCountMax = 100;

export interface InLanes {
  items: Job[];
  /** The conditions of the searches that have found a job, or have not reached their end. */
  lists: { filter: Filter; hasMore: boolean }[];
  /** True if a type in a shared lane may have been missed. */
  isPartial: boolean;
}

/**
 * Repeats a search for an id in all lanes. A user often knows the id, but not the lane's key.
 * `orId` is the text of the filter's tags, if the user may have meant it as an id.
 */
export async function findInLanes(
  db: string, filter: Filter, orId: string | undefined, signal: AbortSignal, sampledCountMax = collectionCountMax,
): Promise<InLanes> {
  const asId = orId && !filter.id_prefix ? filterOf({ ...filter, tags: undefined, id_prefix: orId }) : undefined;
  const { id_prefix: id, ...others } = asId ?? filter;
  if (!id || (keyOfId(id) && !asId)) return { items: [], lists: [], isPartial: false };
  const { types, isPartial } = await readSharedTypes(db, sampledCountMax, signal);
  const shared = types.flatMap((type) => sharedFilterOf(type, id, others));
  const filters = [...(asId ? [asId] : []), { ...others, lane_id: id }, ...shared];
  const found = await inBatches(filters, async (one) => ({ filter: one, ...await search(db, one, signal) }));
  const useful = found.filter(({ items, cursor }) => items.length > 0 || cursor);
  return {
    items: useful.flatMap(({ items }) => items).slice(0, shownCountMax),
    lists: useful.map((one) => ({ filter: one.filter, hasMore: Boolean(one.cursor) })),
    isPartial,
  };
}

/** The user may take the type for the collection. Its tag has an index, so it makes the search faster. */
function sharedFilterOf({ collection, type }: SharedType, id: string, others: Filter): Filter[] {
  if (others.collection && others.collection !== collection && others.collection !== type) return [];
  return [{ tags: `${typeTag}=${tagValueOf(type)}`, ...others, collection, lane_id: `${type}:${id}` }];
}

/** Finds nothing if the node refuses the filter, as it does for an id that is too long. */
const search = (db: string, filter: Filter, signal: AbortSignal): Promise<Page<Job>> =>
  readListPage(shownCountMax, undefined, async (limit, cursor) => {
    const params = { path: { db }, query: { ...queryOf(filter), limit, cursor } };
    const page = await okIfSupported(rest.GET("/job/{db}", { params, signal }));
    return { items: page?.jobs ?? [], cursor: page?.cursor };
  });

export function FoundInLanes({ found: { value, error } }: { found: Live<InLanes> }) {
  if (error) return <Failure error={error}> The lanes were not searched for this id.</Failure>;
  if (!value || value.lists.length === 0) return null;
  const links = value.lists.map(({ filter, hasMore }) => (
    <a href={link("jobs", filter)}>
      {hasMore ? "Search for more" : "Show as a list"}
      {value.lists.length > 1 && `: ${filter.lane_id ?? "outside of lanes"}`}
    </a>
  ));
  const isOfLanes = value.lists.every(({ filter }) => filter.lane_id);
  return (
    <Card title={`Jobs with this id${isOfLanes ? " in a lane" : ""}`} aside={<span class="buttons">{links}</span>}>
      {value.items.length > 0 && (
        <Table label={isOfLanes ? "Jobs in lanes" : "Jobs with this id"} rows={value.items} columns={columns}
          keyOf={(job) => `${job.collection}\n${job.id}`} />
      )}
    </Card>
  );
}

const columns: Column<Job>[] = [
  { title: "Job", kind: "main", cell: (job) => <JobName job={job} /> },
  { title: "State", kind: "state", cell: ({ state }) => <StateBadge state={state} /> },
  { title: "Lane", cell: ({ id }) => <Name text={splitId(id).key ?? ""} /> },
  { title: "Due or finished", cell: (job) => <Time at={job.finished_at ?? job.next_attempt_at ?? job.trigger_time} /> },
  { title: "Run time", cell: (job) => <RunTime job={job} /> },
];
