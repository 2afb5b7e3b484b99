// This module converts between a lane and its texts.
import type { Lane } from "../../api/types";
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

export function laneOf({ lane_key: key, lane_concurrency: concurrency, lane_gap: gap }: FormValues): Lane | undefined {
  if (key) return { key, concurrency: Number(concurrency || 1), gap_ms: gap ? parseDuration(gap) : 0 };
  if (concurrency || gap) throw new Error("Enter the key of the lane, or clear its limits.");
  return undefined;
}
