import { isPermanent, ok, rest } from "../api/client";
import { countJobs } from "../api/reads";
import { failedStart, startOperation } from "../api/starts";
import type { Operation } from "../api/types";
import type { PageProps } from "../App";
import { Badge, Card, Empty, Facts, Heading, Loaded, Name, Note, Time, type Tone } from "../parts/basics";
import { Dialog, open } from "../parts/Dialog";
import { ListFilter, matches } from "../parts/ListFilter";
import { Table } from "../parts/Table";
import { link } from "../state/address";
import { useLive } from "../state/live";
import { may } from "../state/session";
import { type Filter, filterLabels, filterNames, filterOfBody, queryOf, textOf } from "../text/filter";
import { atLeast, count, plural } from "../text/numbers";
import { duration, exactDuration } from "../text/times";
import { rules } from "./jobs/actions";
import { FilterFacts } from "./jobs/BulkDialog";

const tones: Record<Operation["state"], Tone> =
  { dry_run: "plain", running: "busy", done: "good", stopped: "warn", incomplete: "bad" };

const movedAgain = "A new move with this filter would also move the jobs that this operation has already moved.";

const hasSkippedAll = ({ state, changed, skipped }: Operation) => state === "done" && changed === 0 && skipped > 0;

const StateOf = ({ operation }: { operation: Operation }) =>
  <Badge tone={hasSkippedAll(operation) ? "warn" : tones[operation.state]}>{operation.state}</Badge>;

function conditions(operation: Operation): string {
  const filter = filterOfBody(operation.filter);
  const names = filterNames.filter((name) => filter[name]);
  return names.map((name) => `${filterLabels[name]}: ${textOf(filter, name)}`).join("; ") || "all jobs";
}

export function OperationsPage({ db, params: { q } }: PageProps) {
  const list = useLive((signal) => ok(rest.GET("/operation/{db}", { params: { path: { db } }, signal })), [db], 2_000);
  const isListed = (one: Operation) => matches(q, one.action, one.state, conditions(one), one.id ?? undefined);
  return (
    <>
      <Heading title="Operations"><ListFilter label="Filter by action, state or condition" text={q} /></Heading>
      <Loaded live={list}>{({ operations }) => operations.length === 0 ? (
        <Empty>
          An operation changes all jobs that match a filter. To start one, <a href={link("jobs")}>search for jobs</a>.
        </Empty>
      ) : !operations.some(isListed) ? <Empty>No operation matches.</Empty> : (
        <Table label="Operations" rows={operations.filter(isListed)} keyOf={({ id }) => id!} columns={[
          { title: "Action", cell: ({ id, action }) => <a href={link("operation", { id })}>{rules[action].verb}</a> },
          { title: "State", cell: (operation) => <StateOf operation={operation} /> },
          { title: "Filter", kind: "main", cell: (operation) => <Name text={conditions(operation)} /> },
          { title: "Matched", kind: "number", cell: ({ expected }) => expected != null && count(expected) },
          { title: "Changed", kind: "number", cell: ({ changed }) => count(changed) },
          { title: "Skipped", kind: "number", cell: ({ skipped }) => count(skipped) },
          { title: "Started", cell: ({ created_at }) => <Time at={created_at} withDate /> },
        ]} />
      )}</Loaded>
    </>
  );
}

export function OperationPage({ db, params: { id = "" } }: PageProps) {
  const params = { path: { db, id } };
  const live = useLive<Operation>((signal) => ok(rest.GET("/operation/{db}/{id}", { params, signal })), [db, id],
    ({ finished_at }) => (finished_at ? Infinity : 1_000));
  const stop = async () => {
    const { state } = await ok(rest.POST("/operation/{db}/{id}/stop", { params }));

    // A stopped operation still counts as running while it cleans up.
    return state === "done" ? "Nothing was stopped: the operation had already finished." : "The operation is stopped.";
  };
  const confirmStop = () => open(
    <Dialog title="Stop the operation" confirm="Stop" isDangerous onSubmit={stop}>
      <p>The jobs that it has changed stay changed. It cannot be continued.</p>
      {live.value?.action === "move" && <Note tone="warn">{movedAgain}</Note>}
    </Dialog>,
  );
  const operation = live.value;
  return (
    <>
      <Heading title={operation ? `${rules[operation.action].verb} operation` : "Operation"}
        badge={operation && <StateOf operation={operation} />}>
        {(operation?.state === "running" || operation?.state === "incomplete") && may("write", db) && (
          <button class="danger" onClick={confirmStop}>Stop</button>
        )}
        {operation && <RelatedJobs operation={operation} />}
      </Heading>
      {!operation && isPermanent(live.error) && failedStart(id) && <Incomplete db={db} id={id} />}
      <Loaded live={live}>{(value) => <Progress operation={value} />}</Loaded>
    </>
  );
}

const keptConditions =
  { id_prefix: "id prefix", lane_id: "id", collection: "collection", route: "route", tags: "tags" };

/** The action has changed the states and times of its jobs, so only the other conditions still find them. */
function RelatedJobs({ operation }: { operation: Operation }) {
  const filter = filterOfBody(operation.filter);
  const names = filterNames.filter((name): name is keyof typeof keptConditions => name in keptConditions)
    .filter((name) => filter[name]);
  if (names.length === 0 || operation.action === "delete") return null;
  return (
    <a class="button" href={link("jobs", Object.fromEntries(names.map((name) => [name, filter[name]])))}>
      All jobs with the same {new Intl.ListFormat("en").format(names.map((name) => keptConditions[name]))}
    </a>
  );
}

function Progress({ operation }: { operation: Operation }) {
  const { db, id, state, expected, limit, changed, skipped, by_ms, created_at, finished_at } = operation;
  const goal = Math.min(expected ?? Infinity, limit ?? Infinity);
  const share = state === "done" ? 1 : goal < Infinity ? (changed + skipped) / Math.max(1, goal) : undefined;
  const filter = filterOfBody(operation.filter);
  const planned = expected ?? limit ?? 0;
  const isShort = state === "done" && changed + skipped < planned;
  const isPartial = state === "stopped" || isShort;
  return (
    <>
      {isShort && (
        <Note tone="warn">
          The operation has covered only {count(changed + skipped)} of {plural(planned, "job")}. The others no longer
          matched, or were left out. Check the jobs that match the filter now.
        </Note>
      )}
      {hasSkippedAll(operation) && <Note tone="warn">The operation has changed no job, because it skipped all.</Note>}
      {operation.warning && <Note tone="warn">{operation.warning}</Note>}
      {state === "incomplete" && <Incomplete db={db} id={id!} />}
      {operation.action === "move" && (state === "incomplete" || (isPartial && changed > 0)) && (
        <Note tone="warn">{movedAgain}</Note>
      )}
      <div class="columns">
        <Card title="Progress">
          <div class="figures">
            <span><strong>{count(changed)}</strong> changed</span>
            <span><strong>{count(skipped)}</strong> skipped</span>
            {expected != null && <span><strong>{count(expected)}</strong> matched at the start</span>}
          </div>
          {(share !== undefined || state === "running") && <progress aria-label="Progress" value={share} />}
          <p class="muted">
            {state === "running" && "The operation runs in the cluster, so you can close this page. "}
            {skipped > 0 && "A job is skipped if it has changed since the start, or if its route is gone. "}
            {skipped > 0 && operation.action === "run" && "A scheduled job of a lane is skipped too."}
            {skipped > 0 && operation.action === "redrive" && "A job in doubt needs a filter on that reason. "}
            {skipped > 0 && ["redrive", "replay"].includes(operation.action)
              && "Jobs are also skipped while the database has as many unfinished jobs as it may."}
          </p>
          <Facts facts={{
            Started: <Time at={created_at} withDate />,
            "Started by": operation.started_by,
            Took: finished_at && duration(finished_at - created_at),
            "Moves by": by_ms && exactDuration(by_ms),
            Limit: limit && count(limit),
            Id: <code>{id}</code>,
          }} />
        </Card>
        <Card title="Filter">
          <FilterFacts db={db} filter={filter} />
          {state !== "running" && <Remaining db={db} filter={filter} />}
        </Card>
      </div>
    </>
  );
}

function Incomplete({ db, id }: { db: string; id: string }) {
  const start = failedStart(id);
  const repeat = () => open(
    <Dialog title="Repeat the start" confirm="Repeat" onSubmit={async () => void (await startOperation(start!))}>
      <p>The remaining vnodes start the operation, with the jobs that match now. No job is changed twice.</p>
    </Dialog>,
  );
  return (
    <Note tone="bad">
      The operation has not started on all vnodes.{" "}
      {start && may("write", db) ? <button onClick={repeat}>Repeat the start</button>
        : "To complete it, the client that started it must repeat its request with the same Idempotency-Key."}
    </Note>
  );
}

/** Shows what a limit or a stop has left over, and the jobs that have begun to match since the start. */
function Remaining({ db, filter }: { db: string; filter: Filter }) {
  const counts = useLive((signal) => countJobs(db, queryOf(filter), signal), [db, filter], 10_000);
  return (
    <Loaded live={counts}>{({ total, exact }) => (
      <p>Jobs that match this filter now: <a href={link("jobs", filter)}>{atLeast(total, exact)}</a></p>
    )}</Loaded>
  );
}
