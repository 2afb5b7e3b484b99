import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Page } from "../../api/reads";
import type { Job } from "../../api/types";
import { Badge, Empty, Excerpt, Loaded, Name, Pager, StateBadge, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { JobName } from "../../parts/JobName";
import { Menu } from "../../parts/Menu";
import { type Column, Table } from "../../parts/Table";
import { link, routeLink } from "../../state/address";
import { useLive } from "../../state/live";
import { may } from "../../state/session";
import { typeOf, typeTag } from "../../text/names";
import { plural } from "../../text/numbers";
import { shortReason } from "../../text/reasons";
import { laneLink } from "../lanes/lanes";
import { ActionDialog } from "./ActionDialog";
import { actions, fits, rules } from "./actions";
import { isLock, LockBadge } from "./locks";
import { isOverdue, listPaceMs } from "./pace";
import { RunTime } from "./RunTime";

/** The list shows a meta from its text, so that large numbers keep their digits. */
type Row = Job & { metaText?: string };

interface Props<T> {
  db: string;
  cursor?: string;
  read: (signal: AbortSignal) => Promise<T>;
  /** Shown if the search has ended without a job. */
  empty: ComponentChildren;
  /** Shown above the list while no job is selected. */
  summary: (hasFailed: boolean) => ComponentChildren;
  footer: (page: T) => ComponentChildren;
}

/** The rows do not change while jobs are selected, so an action covers what the user sees. */
interface Selection {
  rows: Job[];
  chosen: Job[];
}

export function JobList<T extends Page<Row>>(props: Props<T>) {
  const { db, cursor, read, empty, summary, footer } = props;
  const page = useLive<T>(read, [], listPaceMs);
  const [selection, setSelection] = useState<Selection>();
  const rows = selection?.rows ?? page.value?.items ?? [];
  const chosen = selection?.chosen ?? [];
  const select = (jobs: Job[]) => setSelection(jobs.length > 0 ? { rows, chosen: jobs } : undefined);
  const check: Column<Job> = {
    title: "Select",
    kind: "check",
    head: (
      <input type="checkbox" aria-label="Select all on this page" checked={chosen.length === rows.length}
        onChange={(event) => select(event.currentTarget.checked ? rows : [])} />
    ),
    cell: (job) => (
      <input type="checkbox" aria-label={`Select ${job.id}`} checked={chosen.includes(job)}
        onChange={() => select(rows.filter((row) => chosen.includes(row) !== (row === job)))} />
    ),
  };
  return (
    <>
      <div class={selection ? "buttons bar selected" : "buttons bar"}>
        {selection ? <Selected jobs={chosen} clear={() => select([])} /> : summary(page.error !== undefined)}
      </div>
      <Loaded live={page}>{(value) => (
        <>
          {rows.length > 0 ? (
            <Table label="Jobs" columns={[may("write", db) && check, ...columnsOf(rows)]} rows={rows}
              keyOf={(job) => `${job.collection}\n${job.id}`} />
          ) : value.cursor ? <Empty>No job was found so far. The search continues on the next page.</Empty>
            : cursor ? <Empty>The search has ended. No further job was found.</Empty>
            : empty}
          <Pager current={cursor} next={value.cursor} />
          {footer(value)}
        </>
      )}</Loaded>
    </>
  );
}

const Selected = ({ jobs, clear }: { jobs: Job[]; clear: () => void }) => (
  <>
    <strong>{jobs.length} selected</strong>
    <span class="muted">The list is not updated while jobs are selected.</span>
    <button onClick={clear}>Clear selection</button>
    <Menu label="Bulk actions" items={actions.flatMap((action) => {
      const fitting = jobs.filter((job) => fits(action, job));
      return fitting.length === 0 ? [] : {
        text: `${rules[action].verb} ${fitting.length} selected`,
        destroys: rules[action].destroys,
        onChoose: () => open(<ActionDialog action={action} chosen={jobs} onDone={clear} />),
      };
    })} />
  </>
);

/** The tag of the type is left out, because the job's name shows it. */
export const tagsOf = (job: Job) => Object.entries(job.tags ?? {}).filter(([name]) => name !== typeTag);

export const Tags = ({ job, children }: { job: Job; children?: ComponentChildren }) => (
  <span class="tags">
    {children}
    {tagsOf(job).map(([name, value]) => (
      <a href={link("jobs", { tags: `${name}=${value}` })} title={`${name}=${value}`}>{name}={value}</a>
    ))}
  </span>
);

const nameOf = (job: Job) => (
  <>
    <JobName job={job} />
    <Tags job={job}>
      {job.lane && <a href={laneLink(job.collection, job.lane.key)} title={job.lane.key}>lane {job.lane.key}</a>}
    </Tags>
  </>
);

export const JobBadges = ({ job }: { job: Job }) => (
  <span class="badges">
    {isLock(job) ? <LockBadge job={job} /> : <StateBadge state={job.state} />}
    {isOverdue(job) && <> <Badge tone="warn">late</Badge></>}
    {job.waits_in_lane && <> <Badge tone="plain">waits in lane</Badge></>}
    {job.waits_for_opening && <> <Badge tone="plain">waits for opening</Badge></>}
  </span>
);

function resultOf({ attempts, attempt_count, last_status }: Job) {
  const last = attempts?.at(-1);
  const reason = shortReason(last ?? { status: last_status });
  return (reason || attempt_count > 1) && (
    <>
      {reason} {attempt_count > 1 && <span class="muted">({plural(attempt_count, "attempt")})</span>}
      {last?.message && <Excerpt text={last.message} />}
    </>
  );
}

const hasOtherRoute = (job: Job) => job.route !== typeOf(job);

/** By default, a route has the name of its type. It is shown only where it differs. */
const columnsOf = (rows: Row[]): (Column<Row> | false)[] => [
  { title: "Job", kind: "main", cell: nameOf },
  { title: "State", kind: "state", cell: (job) => <JobBadges job={job} /> },
  rows.some(hasOtherRoute) && {
    title: "Route",
    cell: (job) => hasOtherRoute(job) && <Name text={job.route} href={routeLink(job.route)} />,
  },
  {
    title: "Due or finished",
    cell: (job) => !isLock(job) && <Time at={job.finished_at ?? job.next_attempt_at ?? job.trigger_time} withDate />,
  },
  { title: "Run time", kind: "number", cell: (job) => <RunTime job={job} /> },
  { title: "Data", kind: "minor", cell: ({ metaText }) => metaText && <Excerpt text={metaText} /> },
  { title: "Last result", cell: resultOf },
];
