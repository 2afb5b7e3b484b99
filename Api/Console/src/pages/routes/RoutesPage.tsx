import { countByRoute, readActivity, readRoutes } from "../../api/reads";
import type { JobState } from "../../api/types";
import type { PageProps } from "../../App";
import { Badge, Empty, Excerpt, Failure, Heading, Loaded, Name, Note, Pager, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { ListFilter, matches } from "../../parts/ListFilter";
import { type Column, Table } from "../../parts/Table";
import { link, routeLink } from "../../state/address";
import { useLive } from "../../state/live";
import { may } from "../../state/session";
import { count, plural, sum } from "../../text/numbers";
import { shortReason } from "../../text/reasons";
import { duration } from "../../text/times";
import { healthOf, lacksWorker, type RouteRow, routeRows } from "./health";
import { RouteDialog } from "./RouteDialog";

const rowCountMax = 200;

export function RoutesPage({ db, params: { q, cursor } }: PageProps) {
  const routes = useLive((signal) => readRoutes(db, signal, cursor), [db, cursor], 10_000);
  const activity = useLive((signal) => readActivity(db, signal), [db]);
  const counts = useLive((signal) => countByRoute(db, signal), [db]);
  const error = activity.error ?? counts.error;
  const rows = routeRows(routes.value?.routes, activity.value?.routes, counts.value)
    .filter(({ id, route }) => matches(q, id, route?.webhook_url));

  // Without its attempts, a failing route would be called idle.
  const columns = allColumns.filter(({ kind }) => kind !== "state" || activity.value);
  return (
    <>
      <Heading title="Routes">
        <ListFilter label="Filter by id or address" text={q} cursor={cursor} />
        {may("admin", db) && (
          <button class="primary" onClick={() => open(<RouteDialog db={db} />)}>New route</button>
        )}
      </Heading>
      {error && <Failure error={error}> The figures of the routes are not up to date.</Failure>}
      {activity.value?.complete === false && <Note tone="warn">Some attempts of the last hour may be missing.</Note>}
      <Loaded live={routes}>{(page) => (
        <>
          {rows.length > 0
            ? <Table label="Routes" columns={columns} rows={rows.slice(0, rowCountMax)} keyOf={({ id }) => id} />
            : <Empty>{q ? "No route matches." : "There are no routes. A route leads to workers or a webhook."}</Empty>}
          <p class="muted">
            {rows.length > rowCountMax && `These are ${rowCountMax} of ${count(rows.length)} routes. Use the filter. `}
            {rows.length > 0 && "Attempts and lateness are those of the last hour."}
          </p>
          <Pager current={cursor} next={page.cursor} />
        </>
      )}</Loaded>
    </>
  );
}

const zero = <span class="muted zero">0</span>;

const jobs = (title: string, chosen: JobState[]): Column<RouteRow> => ({
  title,
  kind: "number",
  cell: ({ id, states }) => {
    const total = sum(chosen.map((state) => states?.[state] ?? 0));
    const href = link("jobs", { route: id, state: chosen.join(",") });
    return total > 0 ? <a href={href}>{count(total)}</a> : states && zero;
  },
});

const attempts = (title: string, name: "succeeded" | "failed"): Column<RouteRow> =>
  ({ title, kind: "number", cell: ({ activity }) => activity && (activity[name] > 0 ? count(activity[name]) : zero) });

function recipientOf({ route, activity }: RouteRow): string {
  if (route?.type !== "pull") return route?.webhook_url ?? "";
  if (lacksWorker(route, activity)) return "Pull route. No worker is connected.";
  return activity?.workers ? `Pull route with ${plural(activity.workers.length, "worker")}` : "Pull route";
}

const allColumns: Column<RouteRow>[] = [
  {
    title: "Route",
    kind: "main",
    cell: (row) => (
      <><Name text={row.id} href={routeLink(row.id)} />{row.route && <small><Name text={recipientOf(row)} /></small>}</>
    ),
  },
  {
    title: "Health",
    kind: "state",
    cell: ({ route, activity }) => {
      const { tone, word } = healthOf(route, activity);
      return <Badge tone={tone}>{word}</Badge>;
    },
  },
  {
    title: "Last error",
    cell: ({ activity }) => activity?.last_error && (
      <>
        {shortReason(activity.last_error)}, <span class="muted"><Time at={activity.last_error.at} /></span>
        {activity.last_error.message && <Excerpt text={activity.last_error.message} />}
      </>
    ),
  },
  jobs("Waiting", ["scheduled", "retrying"]),
  jobs("Running", ["claimed"]),
  jobs("Dead", ["dead", "unknown"]),
  attempts("Succeeded", "succeeded"),
  attempts("Failed", "failed"),
  {
    title: "Late, p99",
    kind: "number",
    cell: ({ activity }) => activity?.lateness && duration(activity.lateness.p99_ms),
  },
];
