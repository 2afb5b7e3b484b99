import { ok, rest } from "../../api/client";
import { Bars } from "../../parts/Bars";
import { Card, Loaded } from "../../parts/basics";
import { link } from "../../state/address";
import { now } from "../../state/clock";
import { useLive } from "../../state/live";
import { atLeast, sum } from "../../text/numbers";
import { absolute, hour, second } from "../../text/times";

interface Props {
  db: string;
  title: string;
  stepMs: number;
  stepCount: number;
  everyMs: number;
}

const unfinished = "scheduled,claimed,retrying";

export function DueChart({ db, title, stepMs, stepCount, everyMs }: Props) {
  const due = useLive((signal) => {
    // The cluster has counters for whole hours. Other steps make it read the jobs, so they can begin now.
    const unitMs = stepMs < hour ? second : hour;
    const from = Math.floor(now() / unitMs) * unitMs;
    const query = { due_from: String(from), due_to: String(from + stepCount * stepMs), step_ms: stepMs };
    return ok(rest.GET("/count/{db}/due", { params: { path: { db }, query }, signal }));
  }, [db], everyMs);
  const clock = (at: number) => absolute(at).slice(stepMs < hour ? 11 : 0, stepMs < hour ? 19 : 16);
  const jobsLink = (from: number, steps: number) =>
    link("jobs", { state: unfinished, due_from: from, due_to: from + steps * stepMs });
  const total = due.value && (
    <a class="total" href={jobsLink(due.value.from, stepCount)}>{atLeast(sum(due.value.counts), due.value.exact)}</a>
  );
  return (
    <Card title={title} aside={total}>
      <Loaded live={due}>{({ from, counts, exact }) => (
        <>
          <Bars label={title} tone="busy" ends={[clock(from), clock(from + stepCount * stepMs)]}
            bars={counts.map((value, index) => ({
              value,
              text: `From ${clock(from + index * stepMs)}: ${atLeast(value, exact)} due`,
              href: jobsLink(from + index * stepMs, 1),
            }))} />
          {!exact && <small>There were too many jobs to count in time. The bars are incomplete.</small>}
        </>
      )}</Loaded>
    </Card>
  );
}
