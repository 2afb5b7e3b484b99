import type { Attempt, Job, LinkTemplates } from "../../api/types";
import { Message, Stack, stateTones, Time, type Tone } from "../../parts/basics";
import { workerLink } from "../../state/address";
import { now } from "../../state/clock";
import { shortReason } from "../../text/reasons";
import { stateWord } from "../../text/states";
import { duration, precise } from "../../text/times";
import { inDoubt, isInDoubt } from "./doubts";
import { AttemptLinks, type AttemptProps, lastAttemptOf, toneOf } from "./LastAttempt";

interface Step {
  at: number;
  tone: Tone;
  title: string;
  detail?: string;
  attempt?: Attempt;
}

export function Timeline({ job, templates }: { job: Job; templates?: LinkTemplates | null }) {
  const last = lastAttemptOf(job);
  const attempts = job.attempts ?? (last ? [last] : []);
  const steps: Step[] = [
    { at: job.created_at, tone: "plain", title: "Created" },
    { at: job.trigger_time, tone: "plain", title: "Trigger time" },
    ...attempts.map((attempt) => stepOf(attempt, job)),
  ];
  if (job.started_at) {
    steps.push({ at: job.started_at, tone: "busy", title: `Attempt ${job.attempt_count}`, detail: "running" });
  }
  if (job.next_attempt_at && job.next_attempt_at !== job.trigger_time) {
    steps.push({ at: job.next_attempt_at, tone: "busy", title: "Next attempt" });
  }
  if (job.finished_at && !isInDoubt(job)) {
    const detail = shortReason({ status: job.last_status });
    const title = job.state === "delivered" ? "Finished" : `Finished: ${stateWord(job.state)}`;
    steps.push({ at: job.finished_at, tone: stateTones[job.state], title, detail });
  }
  return (
    <>
      <ol class="timeline">
        {steps.sort((a, b) => a.at - b.at).map(({ at, tone, title, detail, attempt }) => (
          <li class={at > now() ? `${tone} future` : tone}>
            <span><strong>{title}</strong> {detail}</span>
            <span class="muted">{precise(at)} · <Time at={at} /></span>
            {attempt && <Evidence job={job} attempt={attempt} templates={templates} isLast={attempt === last} />}
          </li>
        ))}
      </ol>
      {job.attempt_count > attempts.length + (job.state === "claimed" ? 1 : 0) && (
        <small>{attempts.length > 0 ? "Earlier attempts are not kept." : "The attempts are not kept."}</small>
      )}
    </>
  );
}

/** The last attempt has its own card, which shows its stack and its trace id. */
function Evidence({ job, attempt, templates, isLast }: AttemptProps & { isLast: boolean }) {
  const { worker, error_type, message, error_stack, trace_id } = attempt;
  return (
    <>
      <small class="evidence">
        {worker && <span>Worker <a href={workerLink(worker)}>{worker}</a></span>}
        {error_type && <span>Error type <code>{error_type}</code></span>}
        {trace_id && !isLast && !templates?.trace && <span>Trace id <code>{trace_id}</code></span>}
        <AttemptLinks job={job} attempt={attempt} templates={templates} />
      </small>
      {message && <Message text={message} />}
      {error_stack && !isLast && <details><summary>Stack</summary><Stack text={error_stack} /></details>}
    </>
  );
}

function stepOf(attempt: Attempt, job: Job): Step {
  if (attempt.error === inDoubt) return { at: attempt.at, tone: "warn", title: "In doubt after a loss of data" };
  return {
    at: attempt.at,
    tone: toneOf(attempt),
    title: attempt.n > job.attempt_count ? "Try, not counted as an attempt" : `Attempt ${attempt.n}`,
    detail: `${shortReason(attempt) || "succeeded"}, after ${duration(attempt.ms)}`,
    attempt,
  };
}
