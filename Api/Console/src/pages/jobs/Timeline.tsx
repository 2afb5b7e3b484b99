import type { Attempt, Job } from "../../api/types";
import { Message, stateTones, Time, type Tone } from "../../parts/basics";
import { now } from "../../state/clock";
import { isHandedBack, shortReason } from "../../text/reasons";
import { duration, precise } from "../../text/times";

interface Step {
  at: number;
  tone: Tone;
  title: string;
  detail?: string;
  attempt?: Attempt;
}

export function Timeline({ job }: { job: Job }) {
  const attempts = job.attempts ?? [];
  const steps: Step[] = [
    { at: job.created_at, tone: "plain", title: "Created" },
    { at: job.trigger_time, tone: "plain", title: "Trigger time" },
    ...attempts.map((attempt) => stepOf(attempt, job)),
  ];
  if (job.next_attempt_at && job.next_attempt_at !== job.trigger_time) {
    steps.push({ at: job.next_attempt_at, tone: "busy", title: "Next attempt" });
  }
  if (job.finished_at) {
    const detail = shortReason({ status: job.last_status });
    steps.push({ at: job.finished_at, tone: stateTones[job.state], title: `Finished as ${job.state}`, detail });
  }
  return (
    <>
      <ol class="timeline">
        {steps.sort((a, b) => a.at - b.at).map(({ at, tone, title, detail, attempt }) => (
          <li class={at > now() ? `${tone} future` : tone}>
            <span><strong>{title}</strong> {detail}</span>
            <span class="muted">{precise(at)} · <Time at={at} /></span>
            {attempt && <Evidence attempt={attempt} />}
          </li>
        ))}
      </ol>
      {job.attempt_count > attempts.length + 1 && (
        <small>{job.attempts ? "Only the newest attempts are kept." : "The attempts of this job are not kept."}</small>
      )}
    </>
  );
}

const Evidence = ({ attempt: { worker, error_type, message, error_stack, trace_id } }: { attempt: Attempt }) => (
  <>
    {worker && <small>Worker <code>{worker}</code></small>}
    {error_type && <small>Error type <code>{error_type}</code></small>}
    {message && <Message text={message} />}
    {error_stack && <><small>Stack</small><Message text={error_stack} /></>}
    {trace_id && <small>Trace id <code>{trace_id}</code></small>}
  </>
);

const stepOf = (attempt: Attempt, job: Job): Step => ({
  at: attempt.at,
  tone: isHandedBack(attempt) ? "plain" : attempt.error ? "bad" : "good",
  title: attempt.n > job.attempt_count ? "Try, not counted as an attempt" : `Attempt ${attempt.n}`,
  detail: `${shortReason(attempt) || "succeeded"}, after ${duration(attempt.ms)}`,
  attempt,
});
