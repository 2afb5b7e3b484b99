import { ExternalLink } from "lucide-preact";
import type { Attempt, Job, LinkTemplates } from "../../api/types";
import { Badge, Card, Code, Facts, Name, Stack, Time, type Tone } from "../../parts/basics";
import { workerLink } from "../../state/address";
import { fillLink } from "../../text/links";
import { isHandedBack, shortReason } from "../../text/reasons";
import { duration, precise } from "../../text/times";
import { hasRunTime } from "./RunTime";

export interface AttemptProps {
  job: Job;
  attempt: Attempt;
  templates?: LinkTemplates | null;
}

/** The list of attempts has the texts of an error, but a finished job may have lost that list. */
export function lastAttemptOf({ attempts, last_attempt: last }: Job): Attempt | undefined {
  if (!last) return attempts?.at(-1);
  return attempts?.findLast(({ n, at }) => n === last.n && at === last.at) ?? last;
}

export function toneOf(attempt: Attempt): Tone {
  if (isHandedBack(attempt)) return "plain";
  return attempt.error ? "bad" : "good";
}

export function LastAttempt({ job, attempt, templates }: AttemptProps) {
  const { worker, at, ms, error_type, error_stack, trace_id } = attempt;
  const links = <span class="buttons"><AttemptLinks job={job} attempt={attempt} templates={templates} /></span>;
  return (
    <Card title="Last attempt" aside={links}>
      <Facts facts={{
        Result: <Badge tone={toneOf(attempt)}>{shortReason(attempt) || "succeeded"}</Badge>,
        Worker: worker && <Name text={worker} href={workerLink(worker)} />,
        Started: <>{precise(at)} · <Time at={at} /></>,
        "Run time": hasRunTime(attempt) ? duration(ms) : `unknown: the attempt was ended after ${duration(ms)}`,
        "Error type": error_type && <code>{error_type}</code>,
      }} />
      {error_stack && <><h3>Stack</h3><Stack text={error_stack} /></>}
      {trace_id && <><h3>Trace id</h3><Code label="the trace id" text={trace_id} /></>}
    </Card>
  );
}

export function AttemptLinks({ job, attempt, templates }: AttemptProps) {
  const links = [["Trace", templates?.trace], ["Logs", templates?.logs]]
    .map(([title, template]) => ({ title, href: fillLink(template, job, attempt) }));
  return (
    <>
      {links.map(({ title, href }) => href && (
        <a class="outside" href={href} target="_blank" rel="noopener noreferrer">{title}<ExternalLink /></a>
      ))}
    </>
  );
}
