import { useState } from "preact/hooks";
import type { Action, Job } from "../../api/types";
import { Name } from "../../parts/basics";
import { Dialog, Field, type FormValues } from "../../parts/Dialog";
import { shownZone } from "../../state/clock";
import { jobText } from "../../text/names";
import { plural } from "../../text/numbers";
import { absolute, parseDuration, parseTime } from "../../text/times";
import { act, countsOf, type Outcome, rules, sentenceOf } from "./actions";

const namedCountMax = 5;

export const MoveByField = () => (
  <Field label="Move by" name="by" required placeholder="1h" hint="Examples: 90s, 2h, 1d. -2h moves earlier." />
);

/** Confirms an action on the given jobs, and sends one request for each. */
export function ActionDialog({ action, jobs, onDone }: { action: Action; jobs: Job[]; onDone?: () => void }) {
  const { verb, effect, isDangerous, destroys } = rules[action];

  // After a failure, a second try leaves out the jobs that were changed.
  const [left, setLeft] = useState(jobs);
  const [outcomes] = useState<Outcome[]>([]);
  const submit = async ({ by, time }: FormValues) => {
    const [at, byMs] = [time ? parseTime(time) : undefined, by ? parseDuration(by) : 0];
    const results = await Promise.allSettled(left.map((job) => act(action, job, at ?? job.trigger_time + byMs)));
    outcomes.push(...results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : [])));
    const failed = left.filter((_, index) => results[index]!.status === "rejected");
    const error = results.find((result) => result.status === "rejected")?.reason as Error | undefined;
    if (error) {
      setLeft(failed);
      const failure = `The jobs above have failed. The first reason: ${error.message}`;
      throw jobs.length === 1 ? error : new Error(`${failure} ${countsOf(outcomes)}`);
    }
    onDone?.();
    return jobs.length === 1 ? sentenceOf(outcomes[0]!) : countsOf(outcomes);
  };
  const title = `${verb} ${plural(left.length, "job")}`;
  return (
    <Dialog title={title} confirm={title} isDangerous={destroys} onSubmit={submit}>
      <ul>
        {left.slice(0, namedCountMax).map((job) => (
          <li><Name text={job.lane ? `${jobText(job)}, in the lane ${job.lane.key}` : jobText(job)} /></li>
        ))}
        {left.length > namedCountMax && <li>and {left.length - namedCountMax} more</li>}
      </ul>
      <p>
        {action === "delete" ? "Each job becomes cancelled, and loses its data and its attempts." : effect}
        {isDangerous && " This cannot be undone."}
      </p>
      {action === "move" && (jobs.length > 1 ? <MoveByField /> : (
        <Field label={`New time (${shownZone()})`} name="time" required defaultValue={absolute(jobs[0]!.trigger_time)}
          hint="Or from now, such as +15m." />
      ))}
    </Dialog>
  );
}
