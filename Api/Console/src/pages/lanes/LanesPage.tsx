import { readLanes } from "../../api/reads";
import type { LaneSummary } from "../../api/types";
import type { PageProps } from "../../App";
import { Badge, Empty, Heading, Loaded, Name, StateBadge, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { MentionedJob } from "../../parts/JobName";
import { type Column, Table } from "../../parts/Table";
import { useLive } from "../../state/live";
import { isMapped } from "../../state/mapping";
import { may } from "../../state/session";
import { count, plural } from "../../text/numbers";
import { GiveUpDialog } from "./GiveUpDialog";
import { isPaced, laneLink, limitsText } from "./lanes";
import { LimitsDialog } from "./LimitsDialog";

const rowCountMax = 100;

export function LanesPage({ db }: PageProps) {
  const live = useLive((signal) => readLanes(db, rowCountMax, signal), [db], 5_000);
  const limits: Column<LaneSummary> = { title: "Limits", cell: (lane) => <Limits db={db} lane={lane} /> };
  const remedy: Column<LaneSummary> = { title: "To free it", cell: (lane) => <Remedy db={db} lane={lane} /> };
  return (
    <>
      <Heading title="Lanes">
        {may("write", db) && <button onClick={() => open(<LimitsDialog db={db} />)}>Set limits</button>}
      </Heading>
      <Loaded live={live}>{(value) => {
        if (value.lanes.length === 0) return <Empty>No job waits in a lane.</Empty>;
        return (
          <>
            <Table label="Lanes" rows={value.lanes} columns={[...columns, remedy, limits]}
              keyOf={({ collection, key }) => `${collection}\n${key}`} />
            <p class="muted">
              Blocked lanes come first, and then the longest, up to {rowCountMax}. Waiting jobs may not be due yet.
            </p>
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
  { title: "State", kind: "state", cell: ({ blocker }) => blocker && <StateBadge state={blocker.state} /> },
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
