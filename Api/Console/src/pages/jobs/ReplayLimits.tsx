import { ok, rest } from "../../api/client";
import { countJobs } from "../../api/reads";
import { Failure, Note } from "../../parts/basics";
import { link } from "../../state/address";
import { now } from "../../state/clock";
import { useLive } from "../../state/live";
import { type Filter, queryOf } from "../../text/filter";
import { plural } from "../../text/numbers";
import { absolute, exactDuration } from "../../text/times";
import { parseTime } from "../../text/typed";

/** Says which delivered jobs a replay misses, because they were not kept or their retention has ended. */
export function ReplayLimits({ db, filter, keptCount }: { db: string; filter: Filter; keptCount?: number }) {
  const { value, error } = useLive((signal) => Promise.all([
    ok(rest.GET("/database/{db}", { params: { path: { db } }, signal })),
    countJobs(db, queryOf({ ...filter, state: "delivered" }), signal),
  ]), [], Infinity);
  if (!value) return error ? <Failure error={error}> The jobs that were not kept are unknown.</Failure> : null;
  const [{ effective }, { total, exact }] = value;
  const retentionMs = effective.finished_retention_ms!;
  const oldest = now() - retentionMs;
  const from = filter.finished_from ?? filter.due_from;
  const missedCount = total - (keptCount ?? total);
  return (
    <>
      <p class="muted">
        This covers only kept jobs. This database removes them {exactDuration(retentionMs)} after they succeed.
        To keep future jobs, turn on <code>keep_delivered</code> for{" "}
        {filter.route ? <a href={link("route", { db, id: filter.route })}>the route</a>
          : <a href={link("routes", { db })}>their routes</a>}.
      </p>
      {from && parseTime(from) < oldest && (
        <Note tone="warn">
          The filter reaches back further than that. Jobs that succeeded before {absolute(oldest)} may be gone.
        </Note>
      )}
      {missedCount > 0 && (
        <Note tone="warn">
          {!exact && "At least "}{plural(missedCount, "matching succeeded job")} {missedCount === 1 ? "was" : "were"}
          {" "}not kept, and will not be replayed.
        </Note>
      )}
    </>
  );
}
