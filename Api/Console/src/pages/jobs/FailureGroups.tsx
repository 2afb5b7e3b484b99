import { useState } from "preact/hooks";
import { ok, rest } from "../../api/client";
import type { ReasonCounts } from "../../api/types";
import { Card, Empty, Loaded } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { Table } from "../../parts/Table";
import { useLive } from "../../state/live";
import { may } from "../../state/session";
import { type Filter, queryOf, statesOf } from "../../text/filter";
import { atLeast, plural } from "../../text/numbers";
import { BulkDialog } from "./BulkDialog";
import type { Search } from "./FilterForm";

/** More reasons would push the list of jobs off the screen. */
const foldedCountMax = 5;

interface Props {
  db: string;
  /** A redrive uses the filter of the address, so it is disabled while the form shows another one. */
  search: Search;
}

/** Counting reads every dead job, so the groups appear only if the filter asks for such jobs. */
export const hasFailureGroups = (filter: Filter) =>
  !filter.reason && statesOf(filter).some((state) => state === "dead" || state === "unknown");

/** The dead and unknown jobs of a filter, grouped by their reasons. */
export function FailureGroups(props: Props) {
  const { db, search: { filter } } = props;
  const counts = useLive((signal) =>
    ok(rest.GET("/count/{db}/reasons", { params: { path: { db }, query: queryOf(filter) }, signal })),
  [db, filter], 5_000);
  return (
    <Card title="Reasons">
      <Loaded live={counts}>{(value) => <Groups {...props} counts={value} />}</Loaded>
    </Card>
  );
}

function Groups({ db, search, counts: { reasons, other, exact } }: Props & { counts: ReasonCounts }) {
  const { filter, isEdited, linkTo } = search;
  const [isFolded, setIsFolded] = useState(true);
  const rows = isFolded ? reasons.slice(0, foldedCountMax) : reasons;
  const redrive = (reason: string) => open(<BulkDialog db={db} action="redrive" filter={{ ...filter, reason }} />);
  if (reasons.length === 0 && exact) return <Empty>No matching job is dead or unknown.</Empty>;
  return (
    <>
      <Table label="Reasons" rows={rows} keyOf={({ reason }) => reason} columns={[
        {
          title: "Reason",
          kind: "main",
          cell: ({ reason }) => <a class="name" title={reason} {...linkTo({ reason })}>{reason}</a>,
        },
        { title: "Jobs", kind: "number", cell: ({ total }) => atLeast(total, exact) },
        may("write", db) && {
          title: "Action",
          kind: "number",
          cell: ({ reason }) => <button disabled={isEdited} onClick={() => redrive(reason)}>Redrive group</button>,
        },
      ]} />
      {rows.length < reasons.length && (
        <button onClick={() => setIsFolded(false)}>Show {plural(reasons.length - rows.length, "more reason")}</button>
      )}
      {other > 0 && <p class="muted">The list leaves out {plural(other, "job")} with rare reasons.</p>}
      {!exact && <p class="muted">There are too many jobs or reasons for an exact count. Narrow the filter.</p>}
    </>
  );
}
