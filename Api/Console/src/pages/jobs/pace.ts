import type { Job } from "../../api/types";
import { now } from "../../state/clock";
import { lateMs } from "../../text/times";

const paceMsMin = 1_000;
const paceMsMax = 15_000;

/** The lateness of a job in a lane counts from when it gets a place. */
export const isOverdue = ({ next_attempt_at, waits_in_lane }: Job) =>
  !waits_in_lane && next_attempt_at != null && next_attempt_at < now() - lateMs;

/** Returns the pause before a job is read again. It is short only if the job is likely to change soon. */
export function paceMs({ state, next_attempt_at }: Job): number {
  if (state === "claimed") return paceMsMin;
  const distanceMs = next_attempt_at == null ? Infinity : Math.abs(next_attempt_at - now());
  return Math.min(Math.max(distanceMs / 4, paceMsMin), paceMsMax);
}

/** A list is read as often as its most urgent job, but at most every three seconds. */
export const listPaceMs = ({ items }: { items: Job[] }) =>
  Math.max(3_000, items.length > 0 ? Math.min(...items.map(paceMs)) : 0);
