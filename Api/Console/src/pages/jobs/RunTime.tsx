import type { Attempt, Job } from "../../api/types";
import { now, tick } from "../../state/clock";
import { useStore } from "../../state/store";
import { duration, second } from "../../text/times";

/** Without a result, the cluster knows only how long it has waited. */
export const hasRunTime = ({ error }: Attempt) =>
  error !== "lease_expired" && error !== "leader_lost" && error !== "route_deleted";

/** Returns how long the last attempt that has ended ran; undefined if there is none, or its time is unknown. */
export function runTimeOf({ last_attempt, attempts }: Job): string | undefined {
  const last = last_attempt ?? attempts?.at(-1);
  return last && hasRunTime(last) ? duration(last.ms) : undefined;
}

/** Counts the seconds since a time. The browser's clock may be slightly behind the node's. */
export function Elapsed({ since }: { since: number }) {
  useStore(tick);
  const seconds = Math.floor((now() - since) / second);
  return <>{seconds < 1 ? "under 1 s" : duration(seconds * second)}</>;
}

export function RunTime({ job }: { job: Job }) {
  if (job.state !== "claimed") return <>{runTimeOf(job)}</>;
  return job.started_at ? <><Elapsed since={job.started_at} /> <span class="muted">so far</span></> : null;
}
