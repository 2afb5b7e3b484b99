// For each group of exclusive job types, the .NET client stores a lock. It is a job that is never due.
import type { Job } from "../../api/types";
import { Badge, Note } from "../../parts/basics";
import { MentionedJob } from "../../parts/JobName";
import { lockHome } from "../../text/names";

export const isLock = ({ collection, route }: Job) => collection === lockHome && route === lockHome;

/** The client frees a lock by cancelling it. */
export const LockBadge = ({ job }: { job: Job }) =>
  <Badge tone="plain">{job.finished_at ? "free lock" : "taken lock"}</Badge>;

export function LockNote({ job }: { job: Job }) {
  const { collection, id } = (job.meta ?? {}) as Record<string, unknown>;
  const holder = typeof collection === "string" && typeof id === "string" && { collection, id };
  return (
    <Note tone="plain">
      <strong>This is the lock of the exclusive group {job.id}.</strong> It never runs.{" "}
      {holder && <>It was taken by <MentionedJob job={holder} />, and has no effect once that attempt has ended.</>}
    </Note>
  );
}
