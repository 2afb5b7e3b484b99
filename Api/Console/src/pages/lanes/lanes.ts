// This module converts between a lane and its texts.
import type { Lane, LaneSpec, LaneSummary } from "../../api/types";
import { link } from "../../state/address";
import { now } from "../../state/clock";
import { FieldError, type FormValues, readField, touchedNames } from "../../text/forms";
import { exactDuration, lateMs } from "../../text/times";
import { parseCount, parseDuration } from "../../text/typed";

/** Returns the text between the first braces of an id. */
export const keyOfId = (id: string) => /^[^{]*\{([^}]+)\}/.exec(id)?.[1];

export const laneLink = (collection: string, key: string) =>
  link("jobs", { collection, id_prefix: `{${key}}`, state: "scheduled,claimed,retrying" });

export const limitsText = ({ concurrency, gap_ms }: Lane) =>
  `${concurrency} at a time${gap_ms > 0 ? `, with a gap of ${exactDuration(gap_ms)}` : ""}`;

/** Returns whether a lane waits only for its gap: the job in front has not failed, and is not late. */
export const isPaced = ({ gap_ms, blocker }: LaneSummary) =>
  gap_ms > 0 && blocker?.state !== "retrying" && (blocker?.next_attempt_at ?? Infinity) > now() - lateMs;

export const laneTextsOf = (lane?: Lane | null) => ({
  lane_key: lane?.key ?? "",
  lane_concurrency: lane && lane.concurrency > 1 ? String(lane.concurrency) : "",
  lane_gap: lane?.gap_ms ? exactDuration(lane.gap_ms) : "",
});

/**
 * Returns only the limits that the user has edited, so that the lane keeps the other limit. An empty field means the
 * default.
 */
export function editedLimitsOf(values: FormValues, shown?: Lane | null) {
  const touched = touchedNames(values, laneTextsOf(shown));
  const concurrency = readField(values, "lane_concurrency", parseCount) ?? 1;
  const gapMs = readField(values, "lane_gap", parseDuration) ?? 0;
  return {
    ...(touched.includes("lane_concurrency") && { concurrency }),
    ...(touched.includes("lane_gap") && { gap_ms: gapMs }),
  };
}

/** The limits in `shown` may be older than those of the lane, so they are not sent. */
export function laneOf(values: FormValues, shown?: Lane | null): LaneSpec | undefined {
  if (values.lane_key) return { key: values.lane_key, ...editedLimitsOf(values, shown) };
  if (!values.lane_concurrency && !values.lane_gap) return undefined;
  throw new FieldError("lane_key", "Enter the key of the lane, or clear its limits.");
}
