import { okIfSupported, rest } from "../../api/client";
import { type Page, readPages } from "../../api/reads";
import type { Job } from "../../api/types";
import { Card, Failure, StateBadge } from "../../parts/basics";
import { jobLink, linkHere } from "../../state/address";
import type { Live } from "../../state/live";
import { type Filter, queryOf } from "../../text/filter";
import { keyOfId } from "./lanes";

const shownCountMax = 20;

/** Repeats a search for an id in all lanes. A user often knows the id, but not the lane's key. */
export async function findInLanes(db: string, filter: Filter, signal: AbortSignal): Promise<Page<Job>> {
  const { id_prefix: id, ...others } = filter;
  if (!id || keyOfId(id)) return { items: [], cursor: undefined };
  return readPages(shownCountMax, undefined, async (limit, cursor) => {
    const params = { path: { db }, query: { ...queryOf(others), lane_id: id, limit, cursor } };
    const page = await okIfSupported(rest.GET("/job/{db}", { params, signal }));
    return { items: page?.jobs ?? [], cursor: page?.cursor };
  });
}

export function FoundInLanes({ id, found: { value, error } }: { id?: string; found: Live<Page<Job>> }) {
  if (error) return <Failure error={error}> The lanes were not searched for this id.</Failure>;
  if (!value || (value.items.length === 0 && !value.cursor)) return null;
  return (
    <Card title="Jobs with this id in a lane">
      <ul>
        {value.items.map((job) => (
          <li>
            <a href={jobLink(job)}>{job.id}</a> in {job.collection} <StateBadge state={job.state} />
          </li>
        ))}
      </ul>
      <a href={linkHere({ id_prefix: undefined, lane_id: id })}>
        {value.cursor ? "Search for more" : "Show as a list"}
      </a>
    </Card>
  );
}
