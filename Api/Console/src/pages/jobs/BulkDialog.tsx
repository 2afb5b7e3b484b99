import { useState } from "preact/hooks";
import { ApiError, ok, randomText, rest } from "../../api/client";
import { operationOf, startOperation } from "../../api/starts";
import type { Action, OperationChange, OperationSpec } from "../../api/types";
import { Code, Facts, Failure, Note } from "../../parts/basics";
import { Check, Dialog, Field, type FormValues } from "../../parts/Dialog";
import { go, link } from "../../state/address";
import { type Live, useLive } from "../../state/live";
import { isMapped } from "../../state/mapping";
import { curl } from "../../text/curl";
import { bodyOf, type Filter, filterLabels, filterNames, filterOfBody, statesOf, textOf } from "../../text/filter";
import { count, plural } from "../../text/numbers";
import { parseDuration } from "../../text/times";
import { MoveByField } from "./ActionDialog";
import { rules } from "./actions";
import { ReplayLimits } from "./ReplayLimits";

/** For more jobs than this, the user must type their number. */
const untypedCountMax = 100;

/** Returns the states of a filter that an action changes. An action without any is not offered. */
export const statesFor = (action: Action, filter: Filter) =>
  rules[action].states.filter((state) => !filter.state || statesOf(filter).includes(state));

export const FilterFacts = ({ db, filter }: { db: string; filter: Filter }) => (
  <Facts facts={{
    Database: db,
    ...Object.fromEntries(filterNames.map((name) => [filterLabels[name], textOf(filter, name)])),
  }} />
);

/** Confirms an operation on all jobs that match a filter. A dry run counts them first. */
export function BulkDialog({ db, action, filter }: { db: string; action: Action; filter: Filter }) {
  const { verb, effect, isDangerous, destroys } = rules[action];

  // Relative times are resolved once, so the operation has the filter of the dry run.
  const [{ spec, idempotencyKey }] = useState(() => ({ spec: specOf(action, filter), idempotencyKey: randomText() }));

  // A move needs a span, but its count does not depend on it.
  const dryRunBody = { ...spec, dry_run: true, by_ms: action === "move" ? 1 : undefined };

  // The count must not change either: it is the limit, and a second try after an error must be the same request.
  const dryRun: Live<OperationChange> = useLive(async (signal) => {
    if (dryRun.value) return dryRun.value;
    return ok(rest.POST("/operation/{db}", { params: { path: { db } }, body: dryRunBody, signal }));
  }, [], Infinity);
  const [typed, setTyped] = useState("");
  const [doubt, setDoubt] = useState<{ id?: string }>();

  const expected = dryRun.value?.expected ?? undefined;
  const isWide = Object.keys(filter).every((name) => name === "state");
  const mustType = expected === undefined || (isDangerous && isWide) || expected > untypedCountMax;
  const password = String(expected ?? db);
  const isTyped = (expected === undefined ? typed : typed.replace(/[, ]/g, "")) === password;
  const submit = async ({ by, limited }: FormValues) => {
    const body = { ...spec, by_ms: by ? parseDuration(by) : undefined, limit: limited ? expected : undefined };
    try {
      go(link("operation", { db, id: (await startOperation({ db, idempotencyKey, body })).id }));
    } catch (error) {
      if (!isRefusal(error)) setDoubt({ id: operationOf(error) ?? doubt?.id });
      throw error;
    }
  };
  const title = `${verb} ${expected === undefined ? "all matching jobs" : plural(expected, "job")}`;
  return (
    <Dialog title={title} confirm={title} isDangerous={destroys} onSubmit={submit}
      isBlocked={!dryRun.value || expected === 0 || (mustType && !isTyped)}>
      <FilterFacts db={db} filter={{ ...filterOfBody(spec.filter!), state: statesFor(action, filter).join(",") }} />
      {isWide && <Note tone="warn">This covers every collection and every route of the database.</Note>}
      <p>{effect} {action !== "move" && <strong>This cannot be undone.</strong>}</p>
      {action === "move" && <MoveByField />}
      {action === "replay" && <ReplayLimits db={db} filter={filterOfBody(spec.filter!)} keptCount={expected} />}
      {dryRun.value?.warning && <Note tone="warn">{dryRun.value.warning}</Note>}
      {dryRun.error && <Failure error={dryRun.error} />}
      {!dryRun.value ? !dryRun.error && <p class="muted">Counting the jobs…</p>
        : expected === 0 ? <Note tone="plain">No {action === "replay" && "kept "}job matches.</Note>
        : (
          <>
            {expected === undefined ? <Note tone="warn">There were too many jobs to count in time.</Note> : (
              <Check name="limited" isOn>Change at most {count(expected)}, even if more jobs match by now</Check>
            )}
            {mustType && (
              <Field label={`Type ${password} to confirm`} onInput={(event) => setTyped(event.currentTarget.value)} />
            )}
          </>
        )}
      {doubt && <Doubt db={db} id={doubt.id} />}
      {!isMapped && (
        <details>
          <summary>The dry run with curl</summary>
          <Code label="the command" text={curl("POST", ["operation", db], { body: JSON.stringify(dryRunBody) })} />
        </details>
      )}
    </Dialog>
  );
}

/** Returns whether a node has certainly not started the operation. */
const isRefusal = (error: unknown) => error instanceof ApiError
  && ((error.status >= 400 && error.status < 500) || ["E018", "E082"].includes(error.problem?.code ?? ""));

const Doubt = ({ db, id }: { db: string; id?: string }) => (
  <Note tone="warn">
    The operation may have started. Confirm again to repeat the same start: no job is changed twice.{" "}
    {id ? <a href={link("operation", { db, id })}>Show the operation</a>
      : "After you close this dialog, you can no longer repeat it."}
  </Note>
);

function specOf(action: Action, filter: Filter): OperationSpec {
  const body = bodyOf(filter.state ? { ...filter, state: statesFor(action, filter).join(",") } : filter);
  return { action, filter: body, all: Object.keys(filter).length === 0 || undefined };
}
