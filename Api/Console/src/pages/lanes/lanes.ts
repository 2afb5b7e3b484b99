// This module converts between a lane and its texts.
import type { Lane, LaneSpec } from "../../api/types";
import type { FormValues } from "../../parts/Dialog";
import { link } from "../../state/address";
import { duration, exactDuration, parseDuration } from "../../text/times";

/** Returns the text between the first braces of an id. */
export const keyOfId = (id: string) => /^[^{]*\{([^}]+)\}/.exec(id)?.[1];

export const laneLink = (collection: string, key: string) =>
  link("jobs", { collection, id_prefix: `{${key}}`, state: "scheduled,claimed,retrying" });

export const limitsText = ({ concurrency, gap_ms }: Lane) =>
  `${concurrency} at a time${gap_ms > 0 ? `, with a gap of ${duration(gap_ms)}` : ""}`;

export const laneTextsOf = (lane?: Lane | null) => ({
  lane_key: lane?.key ?? "",
  lane_concurrency: lane && lane.concurrency > 1 ? String(lane.concurrency) : "",
  lane_gap: lane?.gap_ms ? exactDuration(lane.gap_ms) : "",
});

/** Returns only the limits that the form names. */
export const limitsOf = ({ lane_concurrency: concurrency, lane_gap: gap }: FormValues) => ({
  ...(concurrency ? { concurrency: Number(concurrency) } : {}),
  ...(gap ? { gap_ms: parseDuration(gap) } : {}),
});

export function laneOf(values: FormValues): LaneSpec | undefined {
  const limits = limitsOf(values);
  if (values.lane_key) return { key: values.lane_key, ...limits };
  if (Object.keys(limits).length > 0) throw new Error("Enter the key of the lane, or clear its limits.");
  return undefined;
}

/** The limits of a job may be older than those of its lane. So they are sent only if the user has edited them. */
export function editedLaneOf(values: FormValues, shown?: Lane | null): LaneSpec | undefined {
  const lane = laneOf(values);
  if (!lane) return undefined;
  const texts = laneTextsOf(shown);
  const isEdited = values.lane_concurrency !== texts.lane_concurrency || values.lane_gap !== texts.lane_gap;
  return isEdited ? { concurrency: 1, gap_ms: 0, ...lane } : { key: lane.key };
}
