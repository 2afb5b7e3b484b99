import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Page } from "../../api/reads";
import type { Job } from "../../api/types";
import { Empty, Loaded, Name, Pager, StateBadge, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { type Column, Table } from "../../parts/Table";
import { address, jobLink, link, routeLink } from "../../state/address";
import { useLive } from "../../state/live";
import { may } from "../../state/session";
import { count } from "../../text/numbers";
import { shortReason } from "../../text/reasons";
import { ActionDialog } from "./ActionDialog";
import { actions, fits, rules } from "./actions";
import { Elsewhere } from "./Elsewhere";
import { listPaceMs } from "./pace";

interface Props<T> {
  db: string;
  cursor?: string;
  read: (signal: AbortSignal) => Promise<T>;
  /** Shown above the list while no job is selected. */
  summary: (hasFailed: boolean) => ComponentChildren;
  footer: (page: T) => ComponentChildren;
}

/** The rows do not change while jobs are selected, so an action covers what the user sees. */
interface Selection {
  rows: Job[];
  chosen: Job[];
}

export function JobList<T extends Page<Job>>({ db, cursor, read, summary, footer }: Props<T>) {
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
            <Table label="Jobs" columns={[may("write", db) && check, ...columns]} rows={rows}
              keyOf={(job) => `${job.collection}\n${job.id}`} />
          ) : value.cursor ? <Empty>No job was found so far. The search continues on the next page.</Empty>
            : <NoJob db={db} />}
          <Pager current={cursor} next={value.cursor} />
          {footer(value)}
        </>
      )}</Loaded>
    </>
  );
}

function NoJob({ db }: { db: string }) {
  const { id_prefix, tags } = address.value.params;
  return (
    <div class="empty">
      <p>No job was found in the database {db}.{id_prefix && " The search matches only the start of an id."}</p>
      {(id_prefix || tags) && <Elsewhere db={db} query={{ id_prefix, tags }} />}
      <p>By default, finished jobs are kept for a day, and dead ones for a week.</p>
    </div>
  );
}

const Selected = ({ jobs, clear }: { jobs: Job[]; clear: () => void }) => (
  <>
    <strong>{jobs.length} selected</strong>
    {actions.map((action) => {
      const fitting = jobs.filter((job) => fits(action, job));
      return fitting.length > 0 && (
        <button onClick={() => open(<ActionDialog action={action} jobs={fitting} onDone={clear} />)}>
          {rules[action].verb} {fitting.length} selected
        </button>
      );
    })}
    <button onClick={clear}>Clear selection</button>
    <span class="muted">The list is not updated while jobs are selected.</span>
  </>
);

export const Tags = ({ job }: { job: Job }) => (
  <span class="tags">
    {Object.entries(job.tags ?? {}).map(([name, value]) => (
      <a href={link("jobs", { tags: `${name}=${value}` })} title={`${name}=${value}`}>{name}={value}</a>
    ))}
  </span>
);

const columns: Column<Job>[] = [
  { title: "Job", kind: "main", cell: (job) => <><Name text={job.id} href={jobLink(job)} /><Tags job={job} /></> },
  { title: "State", cell: (job) => <StateBadge state={job.state} /> },
  { title: "Collection", cell: (job) => <Name text={job.collection} /> },
  { title: "Route", cell: (job) => <Name text={job.route} href={routeLink(job.route)} /> },
  { title: "Due", cell: (job) => <Time at={job.next_attempt_at ?? job.trigger_time} withDate /> },
  { title: "Finished", cell: (job) => job.finished_at && <Time at={job.finished_at} withDate /> },
  { title: "Attempts", kind: "number", cell: (job) => job.attempt_count > 0 && count(job.attempt_count) },
  { title: "Last result", cell: (job) => shortReason(job.attempts?.at(-1) ?? { status: job.last_status }) },
];
