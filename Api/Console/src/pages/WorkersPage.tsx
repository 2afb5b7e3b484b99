import { readWorkers } from "../api/reads";
import type { ListedWorker } from "../api/types";
import type { PageProps } from "../App";
import { Badge, Empty, Heading, Loaded, Name, Note, Time } from "../parts/basics";
import { ListFilter, matches } from "../parts/ListFilter";
import { type Column, Table } from "../parts/Table";
import { link, routeLink } from "../state/address";
import { useLive } from "../state/live";
import { count } from "../text/numbers";

const rowCountMax = 200;
const routeCountMax = 10;

/** A link from a job names one worker exactly, whereas the filter finds any part of a text. */
export function WorkersPage({ db, params: { q, name } }: PageProps) {
  const list = useLive((signal) => readWorkers(db, signal), [db]);
  const rows = (list.value?.workers ?? []).filter((worker) => name
    ? worker.name === name
    : matches(q, worker.name, worker.version ?? undefined, ...worker.routes.map(({ id }) => id)));
  return (
    <>
      <Heading title="Workers">
        {name ? <a class="button" href={link("workers")}>All workers</a>
          : <ListFilter label="Name, version or route" text={q} />}
      </Heading>
      <Loaded live={list}>{(value) => (
        <>
          {!value.complete && (
            <Note tone="warn">
              Workers or running jobs may be missing: a node did not respond, a leader is changing, or the list is full.
            </Note>
          )}
          {rows.length > 0
            ? <Table label="Workers" columns={columns} rows={rows.slice(0, rowCountMax)} keyOf={(row) => row.name} />
            : <Empty>{emptyText(name, q)}</Empty>}
          <p class="muted">
            {rows.length > rowCountMax && `These are ${rowCountMax} of ${count(rows.length)} workers. Use the filter. `}
            A worker is connected if it has called in the last 30 s. It stays listed for an hour, or until the nodes
            restart.
          </p>
        </>
      )}</Loaded>
    </>
  );
}

function emptyText(name?: string, filter?: string): string {
  if (name) return `The worker ${name} is not listed. It has probably stopped.`;
  return filter ? "No worker matches." : "No worker has called lately. Workers run the jobs of pull routes.";
}

/** .NET appends the whole hash of the commit to a version. */
const shortVersion = (version: string) => version.replace(/([+.][0-9a-f]{8})[0-9a-f]{32}$/, "$1");

const Version = ({ worker: { version, client } }: { worker: ListedWorker }) => (
  <>
    {version ? <span class="name" title={version}>{shortVersion(version)}</span> : <span class="muted">not given</span>}
    {client && <small><Name text={client} /></small>}
  </>
);

function Routes({ worker: { routes } }: { worker: ListedWorker }) {
  const busiest = [...routes].sort((a, b) => b.running - a.running).slice(0, routeCountMax);
  return (
    <span class="tags">
      {busiest.map(({ id, running, busy }) => (
        <a href={routeLink(id)} title={`${id}: ${count(running)} running${busy ? ", no room for more" : ""}`}>{id}</a>
      ))}
      {routes.length > routeCountMax && <span>{count(routes.length - routeCountMax)} more</span>}
    </span>
  );
}

const StateOf = ({ worker: { connected, busy, running } }: { worker: ListedWorker }) => connected
  ? <Badge tone="good">{busy ? "busy" : "connected"}</Badge>
  : <Badge tone={running > 0 ? "warn" : "plain"}>no contact</Badge>;

const columns: Column<ListedWorker>[] = [
  { title: "Worker", kind: "main", cell: ({ name }) => <Name text={name} /> },
  { title: "State", kind: "state", cell: (worker) => <StateOf worker={worker} /> },
  { title: "Version", cell: (worker) => <Version worker={worker} /> },
  { title: "Routes", cell: (worker) => <Routes worker={worker} /> },
  { title: "Running jobs", kind: "number", cell: ({ running }) => count(running) },
  { title: "Last contact", cell: ({ last_contact_at: at }) => (at ? <Time at={at} /> : "unknown") },
];
