import { ok, rest } from "../../api/client";
import { readLanes, readListPage } from "../../api/reads";
import type { LaneSummary } from "../../api/types";
import type { PageProps } from "../../App";
import { Badge, Empty, Failure, Heading, Loaded, Name, Pager, StateBadge, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { MentionedJob } from "../../parts/JobName";
import { ListFilter, matches } from "../../parts/ListFilter";
import { type Column, Table } from "../../parts/Table";
import { useLive } from "../../state/live";
import { isMapped } from "../../state/mapping";
import { may } from "../../state/session";
import { count, plural } from "../../text/numbers";
import { GiveUpDialog } from "./GiveUpDialog";
import { isPaced, laneLink, limitsText } from "./lanes";
import { LimitsDialog } from "./LimitsDialog";

const urgentCountMax = 100;
const pageSize = 100;

/** The nodes cannot filter lanes, so a page of a filtered list reads this many of them at a time. */
const filteredCount = 1_000;

const keyOf = ({ collection, key }: LaneSummary) => `${collection}\n${key}`;

export function LanesPage({ db, params: { q, cursor: start } }: PageProps) {
  const isListed = ({ collection, key }: LaneSummary) => matches(q, key, collection);
  const urgent = useLive((signal) => readLanes(db, urgentCountMax, signal), [db], 5_000);
  const all = useLive((signal) => readListPage(pageSize, start, async (limit, cursor) => {
    const params = { path: { db }, query: { limit: q ? filteredCount : limit, cursor } };
    const page = await ok(rest.GET("/lane/{db}", { params, signal }));
    return { items: page.lanes.filter(isListed), cursor: page.cursor };
  }), [db, q, start], 5_000);
  const limits: Column<LaneSummary> = { title: "Limits", cell: (lane) => <Limits db={db} lane={lane} /> };
  const remedy: Column<LaneSummary> = { title: "To free it", cell: (lane) => <Remedy db={db} lane={lane} /> };
  return (
    <>
      <Heading title="Lanes">
        <ListFilter label="Filter by lane or collection" text={q} />
        {may("write", db) && <button onClick={() => open(<LimitsDialog db={db} />)}>Set limits</button>}
      </Heading>
      {all.error && !urgent.error && <Failure error={all.error}> Some lanes may be missing.</Failure>}
      <Loaded live={urgent}>{({ lanes }) => {
        const urgentKeys = new Set(lanes.map(keyOf));
        const others = (all.value?.items ?? []).filter((lane) => !urgentKeys.has(keyOf(lane)))
          .sort((a, b) => a.key.localeCompare(b.key));
        const rows = [...(start ? [] : lanes.filter(isListed)), ...others];
        const emptyText = start || all.value?.cursor ? "This page has no matching lane."
          : q ? "No lane with waiting jobs or fixed limits matches." : "No job waits in a lane.";
        return (
          <>
            {rows.length > 0 ? <Table label="Lanes" rows={rows} columns={[...columns, remedy, limits]} keyOf={keyOf} />
              : all.value && <Empty>{emptyText}</Empty>}
            {!all.value && !all.error && <p class="empty loading">Loading…</p>}
            {rows.length > 0 && !start && (
              <p class="muted">
                The first {urgentCountMax} lanes are sorted by how long a due job has waited, and then by their number
                of jobs. Waiting jobs may not be due yet.
              </p>
            )}
            <Pager current={start} next={all.value?.cursor} />
          </>
        );
      }}</Loaded>
    </>
  );
}

const columns: Column<LaneSummary>[] = [
  {
    title: "Lane",
    kind: "main",
    cell: (lane) => (
      <>
        <Name text={lane.key} href={laneLink(lane.collection, lane.key)} />
        <small><Name text={lane.collection} /></small>
      </>
    ),
  },
  { title: "Waiting", kind: "number", cell: (lane) => count(lane.waiting_count) },
  { title: "Next job due", cell: ({ waiting_since }) => waiting_since && <Time at={waiting_since} /> },
  {
    title: "In front",
    cell: ({ collection, key, blocker }) => blocker && (
      <>
        <MentionedJob job={{ collection, id: blocker.id, lane: { key } }} />
        <small>
          {plural(blocker.attempt_count, "attempt")}
          {blocker.next_attempt_at && <>, due <Time at={blocker.next_attempt_at} /></>}
        </small>
      </>
    ),
  },
  { title: "State", cell: ({ blocker }) => blocker && <StateBadge state={blocker.state} /> },
];

const Limits = ({ db, lane }: { db: string; lane: LaneSummary }) => (
  <>
    {limitsText(lane)} {lane.fixed_limits && <Badge tone="plain">fixed</Badge>}{" "}
    {may("write", db) && (
      <button aria-label={`Change the limits of ${lane.key}`}
        onClick={() => open(<LimitsDialog db={db} lane={lane} />)}>Change</button>
    )}
  </>
);

function Remedy({ db, lane }: { db: string; lane: LaneSummary }) {
  const { collection, blocker, waiting_count, waiting_since } = lane;
  if (waiting_count === 0) return <>No job waits.</>;
  if (isPaced(lane)) return <>It moves at the pace of its gap.</>;
  if (!waiting_since && blocker?.state !== "retrying") return <>No waiting job is due yet.</>;
  if (!blocker) return <>The next job is about to begin.</>;
  if (blocker.state === "claimed") return <>Wait for the attempt to end. To prevent another one, cancel the job.</>;
  if (blocker.state !== "retrying") return <>The job has not started. Open it to see why, and to run or cancel it.</>;
  if (!may("write", db)) return isMapped ? null : <>A key with the scope write can give the job up.</>;
  return (
    <button aria-label={`Give up ${blocker.id}`}
      onClick={() => open(<GiveUpDialog db={db} job={{ collection, id: blocker.id }} />)}>Give up</button>
  );
}
