import { countJobs } from "../../api/reads";
import { Empty, Note } from "../../parts/basics";
import { link, type Params } from "../../state/address";
import { type Live, useLive } from "../../state/live";
import { type Filter, queryOf } from "../../text/filter";
import { atLeast } from "../../text/numbers";
import type { InLanes } from "../lanes/FoundInLanes";
import { Elsewhere } from "./Elsewhere";

interface Props {
  db: string;
  params: Params;
  inLanes: Live<InLanes>;
}

/** Takes the place of an empty list. It says that nothing was found only when all searches have ended. */
export function NoJob({ db, params, inLanes: { value, error } }: Props) {
  const { id_prefix, tags, or_id, finished_to, state } = params;
  const id = id_prefix ?? or_id;
  if (!value && !error) return <p class="empty loading">Searching…</p>;
  if (value?.items.length) return <Empty>No other job was found.</Empty>;
  const verdict = !value || value.lists.length > 0 ? "No job was found so far. The search is incomplete."
    : finished_to && !state ? "No such job has finished in this time."
    : `No job was found in the database ${db}.`;
  return (
    <div class="empty">
      <p>{verdict}</p>
      {id_prefix && <p>The search matches the start of an id, or a whole id behind the key of a lane.</p>}
      {value?.isPartial && <p>A rare type in a shared lane may have been missed. Search for TYPE:{id}.</p>}
      {(id_prefix || tags) && <Elsewhere db={db} params={params} />}
      <p>By default, finished jobs are kept for a day, and dead ones until you redrive or delete them.</p>
    </div>
  );
}

/** A bar of the history counts attempts, but the nodes find jobs only by the time at which they finished. */
export function UnfinishedNote({ db, filter }: { db: string; filter: Filter }) {
  const retrying = { ...filter, finished_from: undefined, finished_to: undefined, state: "retrying" };
  const later = { ...filter, finished_from: filter.finished_to, finished_to: undefined };
  const { value } = useLive((signal) => countJobs(db, queryOf(retrying), signal), [db, retrying], 10_000);
  return (
    <Note tone="plain">
      This list has only the jobs that finished in the chosen time. A job with a failed attempt in it
      may have <a href={link("jobs", later)}>finished later</a>, or be among
      the <a href={link("jobs", retrying)}>retrying jobs</a>{value && ` (${atLeast(value.total, value.exact)})`}.
    </Note>
  );
}
