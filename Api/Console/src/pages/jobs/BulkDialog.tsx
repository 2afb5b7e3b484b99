import { useState } from "preact/hooks";
import { isRefusal, ok, randomText, rest } from "../../api/client";
import { countJobs } from "../../api/reads";
import { operationOf, startOperation } from "../../api/starts";
import type { Action, OperationChange, OperationSpec } from "../../api/types";
import { Code, Facts, Failure, Note } from "../../parts/basics";
import { Check, Dialog, Field, type FormValues } from "../../parts/Dialog";
import { readQuietly } from "../../parts/TimeField";
import { go, link } from "../../state/address";
import { now } from "../../state/clock";
import { type Live, useLive } from "../../state/live";
import { isMapped } from "../../state/mapping";
import { curl } from "../../text/curl";
import {
  bodyOf, type Filter, filterLabels, filterNames, filterOfBody, queryOf, statesOf, textOf,
} from "../../text/filter";
import { FieldError, readField } from "../../text/forms";
import { count, plural } from "../../text/numbers";
import { parseDuration } from "../../text/typed";
import { rules } from "./actions";
import { inDoubt } from "./doubts";
import { type Counts, LeftOut, MoveByField, MovedRetries } from "./notes";
import { ReplayLimits } from "./ReplayLimits";

/** For more jobs than this, the user must type their number. */
const untypedCountMax = 100;

/** Returns the states of a filter that an action changes. An action without any is not offered. A retrying job may
 * have run, so it is moved only if the filter names its state. */
export const statesFor = (action: Action, filter: Filter) => rules[action].states
  .filter((state) => (filter.state ? statesOf(filter).includes(state) : action !== "move" || state !== "retrying"));

export const FilterFacts = ({ db, filter }: { db: string; filter: Filter }) => (
  <Facts facts={{
    Database: db,
    ...Object.fromEntries(filterNames.map((name) => [filterLabels[name], textOf(filter, name)])),
  }} />
);

interface Props {
  db: string;
  action: Action;
  filter: Filter;
  /** The counts that the user has seen for the filter. */
  counts?: Counts;
}

/** Confirms an operation on all jobs that match a filter. A dry run counts them first. */
export function BulkDialog({ db, action, filter, counts }: Props) {
  const { verb, effect, skips, isDangerous, destroys } = rules[action];
  const states = statesFor(action, filter);
  const others = statesFor("delete", filter).filter((state) => !states.includes(state));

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
  const [{ by = "" }, setValues] = useState<FormValues>({});
  const covered = { ...filterOfBody(spec.filter!), state: states.join(",") };
  const past = useLive((signal) => countPast(db, covered, by, signal), [by], Infinity);
  const [doubt, setDoubt] = useState<{ id?: string }>();

  const expected = dryRun.value?.expected ?? undefined;
  const isWide = Object.keys(filter).every((name) => name === "state");
  const mustType = expected === undefined || (isDangerous && isWide) || expected > untypedCountMax;
  const password = String(expected ?? db);
  const isTyped = (expected === undefined ? typed : typed.replace(/[, ]/g, "")) === password;
  const submit = async (values: FormValues) => {
    const byMs = readField(values, "by", parseDuration);
    if (byMs === 0) throw new FieldError("by", "It must not be 0.");
    const body = { ...spec, by_ms: byMs, limit: values.limited ? expected : undefined };
    try {
      go(link("operation", { db, id: (await startOperation({ db, idempotencyKey, body })).id }));
    } catch (error) {
      if (!isRefusal(error)) setDoubt({ id: operationOf(error) ?? doubt?.id });
      throw error;
    }
  };
  const title = `${verb} ${expected === undefined ? "all matching jobs" : plural(expected, "job")}`;
  return (
    <Dialog title={title} confirm={title} isDangerous={destroys} onSubmit={submit} onValues={setValues}
      isBlocked={!dryRun.value || !past.value || expected === 0 || (mustType && !isTyped)}>
      <FilterFacts db={db} filter={covered} />
      {counts && <LeftOut {...counts} states={Object.fromEntries(others.map((one) => [one, counts.states[one]]))} />}
      {isWide && <Note tone="warn">This covers every collection and every route of the database.</Note>}
      <p>{effect} {skips} {action !== "move" && <strong>This cannot be undone.</strong>}</p>
      {action === "redrive" && !filter.reason && states.length > 1 && <SkippedDoubts db={db} filter={covered} />}
      {action === "move" && states.includes("retrying") && <MovedRetries />}
      {action === "move" && <MoveByField typed={by} past={past.value} />}
      {past.error && <Failure error={past.error} />}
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

/** Counts the waiting jobs that a typed span would move into the past. */
async function countPast(db: string, filter: Filter, by: string, signal: AbortSignal) {
  const [byMs, start] = [readQuietly(by, parseDuration) ?? 0, now()];
  const from = Math.max(start, Number(filter.due_from ?? 0));
  const to = Math.min(start - byMs, Number(filter.due_to ?? Infinity));
  if (from >= to) return { total: 0, exact: true };
  return countJobs(db, queryOf({ ...filter, due_from: String(from), due_to: String(to) }), signal);
}

/** A redrive skips the jobs in doubt, unless its filter names their reason or only their state. */
function SkippedDoubts({ db, filter }: { db: string; filter: Filter }) {
  const doubts = { ...filter, state: "unknown", reason: inDoubt };
  const { value, error } = useLive((signal) => countJobs(db, queryOf(doubts), signal), [], Infinity);
  if (error) return <Failure error={error}> Jobs in doubt will be skipped, but were not counted.</Failure>;
  return !value?.total ? null : (
    <Note tone="warn">
      This skips <a href={link("jobs", doubts)}>{plural(value.total, "job")} in doubt</a>. Decide about them separately.
    </Note>
  );
}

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
