import { useState } from "preact/hooks";
import { isRefusal } from "../../api/client";
import { isConflict } from "../../api/conflicts";
import { useIdempotencyKey } from "../../api/idempotency";
import { readExactJob } from "../../api/reads";
import type { Action, Job, States } from "../../api/types";
import { Name } from "../../parts/basics";
import { Dialog } from "../../parts/Dialog";
import { readQuietly, TimeField } from "../../parts/TimeField";
import { now } from "../../state/clock";
import { Conflict, FieldError, type FormValues, readField } from "../../text/forms";
import { jobText } from "../../text/names";
import { plural } from "../../text/numbers";
import { absolute } from "../../text/times";
import { parseDuration, parseTime } from "../../text/typed";
import { act, countsOf, fits, movedTimeOf, type Outcome, rules, sentenceOf } from "./actions";
import { jobTextsOf } from "./EditJobDialog";
import { LeftOut, MoveByField, MovedRetries } from "./notes";

const namedCountMax = 5;

interface Props {
  action: Action;
  chosen: Job[];
  /** The exact text of a single job's meta, if the page has it. */
  meta?: string;
  onDone?: () => void;
}

/** Confirms an action on the selected jobs to which it applies, and sends one request for each. */
export function ActionDialog({ action, chosen, meta, onDone }: Props) {
  const { verb, effect, isDangerous, destroys } = rules[action];
  const jobs = chosen.filter((job) => fits(action, job));
  const shownTime = absolute(movedTimeOf(jobs[0]!));
  const keyOf = useIdempotencyKey();
  const [typed, setTyped] = useState<FormValues>({});

  // A second try leaves out the jobs that were changed. After a lost response, a text like +1h keeps its first value.
  const [left, setLeft] = useState(jobs);
  const [shownMeta, setShownMeta] = useState(meta);
  const [{ outcomes, times }] = useState({ outcomes: [] as Outcome[], times: new Map<string, number | undefined>() });
  const submit = async (values: FormValues) => {
    const { time = "" } = values;
    if (time === shownTime) return "Nothing was changed.";
    if (!times.has(time)) times.set(time, readField(values, "time", parseTime));
    const byMs = readField(values, "by", parseDuration);
    if (byMs === 0) throw new FieldError("by", "It must not be 0.");
    const results = await Promise.all(left.map((job) =>
      tryOn(job, action, keyOf, times.get(time) ?? movedTimeOf(job) + (byMs ?? 0))));
    const failures = results.filter((result) => typeof result !== "string");
    outcomes.push(...results.filter((result) => typeof result === "string"));
    if (failures.length > 0) {
      if (failures.every(isDefinite)) times.clear();
      setLeft(failures.map(({ job }) => job));
      if (jobs.length > 1) throw new Error(`${failureText(failures)} ${countsOf(outcomes)}`);

      // Changes are shown only for a single job, so only then does the next try use the new version.
      const { job, error, current } = failures[0]!;
      if (!current) throw error;
      const currentMeta = shownMeta && current.meta;
      setLeft([current.job]);
      setShownMeta(currentMeta);
      throw new Conflict(textsOf(job, shownMeta), textsOf(current.job, currentMeta));
    }
    onDone?.();
    return jobs.length === 1 ? sentenceOf(outcomes[0]!) : countsOf(outcomes);
  };
  const title = `${verb} ${plural(left.length, "job")}`;
  return (
    <Dialog title={title} confirm={title} isDangerous={destroys} onSubmit={submit} onValues={setTyped}>
      <ul>
        {left.slice(0, namedCountMax).map((job) => (
          <li><Name text={job.lane ? `${jobText(job)}, in the lane ${job.lane.key}` : jobText(job)} /></li>
        ))}
        {left.length > namedCountMax && <li>and {left.length - namedCountMax} more</li>}
      </ul>
      <LeftOut states={countByState(chosen.filter((job) => !jobs.includes(job)))} exact />
      <p>
        {action === "delete" ? "Each job becomes cancelled, and loses its data and its attempts." : effect}
        {isDangerous && " This cannot be undone."}
      </p>
      {action === "move" && jobs.some(({ state }) => state === "retrying") && <MovedRetries />}
      {action === "move" && (jobs.length > 1 ? <MoveByField typed={typed.by} past={pastOf(left, typed.by)} /> : (
        <TimeField label="New time" name="time" required defaultValue={shownTime} hint="Or from now, such as +15m."
          ifPast="Run the job now." />
      ))}
    </Dialog>
  );
}

interface Failure {
  job: Job;
  error: Error;
  /** The version that has caused a conflict. */
  current?: { job: Job; meta?: string };
}

const isDefinite = ({ error }: Failure) => isRefusal(error);

const textsOf = (job: Job, meta?: string) => ({ ...jobTextsOf({ job }), data: meta ?? JSON.stringify(job.meta) ?? "" });

async function tryOn(
  job: Job, action: Action, keyOf: Parameters<typeof act>[2], triggerTime: number,
): Promise<Outcome | Failure> {
  try {
    return await act(action, job, keyOf, triggerTime);
  } catch (error) {
    // If this read fails too, the conflict is shown without its details.
    const current = isConflict(error) && await readExactJob(job.db, job.collection, job.id).catch(() => null);
    if (!current) return { job, error: error as Error };

    // A node may have forgotten the key of a move whose response was lost.
    if (action === "move" && (current.job.successor ?? current.job).trigger_time === triggerTime) return "moved";
    return { job, error: error as Error, current };
  }
}

function failureText(failures: Failure[]): string {
  const { error } = failures[0]!;
  const reason = isConflict(error)
    ? "Somebody else has made a change meanwhile. Close this dialog, check the jobs, and select them again."
    : error.message;
  return failures.every(isDefinite) ? `The jobs above were not changed. The first reason: ${reason}`
    : "No result has arrived for the jobs above. Confirm again to get it: no job is changed twice.";
}

function countByState(jobs: Job[]): Partial<States> {
  const counts: Partial<States> = {};
  for (const { state } of jobs) counts[state] = (counts[state] ?? 0) + 1;
  return counts;
}

function pastOf(jobs: Job[], by = "") {
  const byMs = readQuietly(by, parseDuration) ?? 0;
  return { total: jobs.map(movedTimeOf).filter((at) => at >= now() && at + byMs < now()).length, exact: true };
}
