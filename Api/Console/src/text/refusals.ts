// A node's errors are written for programs. This module puts them into the words and units of the console.
import { exactDuration } from "./times";

const sentences: [RegExp, string][] = [
  [/To use it again, send a PUT\..*/, "Choose another id, or open that job."],
  [/and then PUT the schedule again\./, "and then edit and save the schedule."],
  [/no longer has the route of this job or schedule\./, "$& Create the route first."],
  [/^alert\.route: (?=There is no such route)/, ""],
  [/^Version mismatch: details.*/, "Somebody else has made a change meanwhile. Nothing was changed."],
  [/^Version mismatch: nothing.*/, "It was deleted meanwhile. Nothing was changed."],
  [/Repeat it with the same Idempotency-Key\./, "Confirm again to repeat the same request."],
  [/^The request needs the header 'Authorization.*/, "The node does not know this key."],
  [/In the same request, give each value again.*/, "Enter them again, or remove them."],
];

export const plainRefusal = (text: string) =>
  sentences.reduce((result, [pattern, plain]) => result.replace(pattern, plain), text);

/** Maps a request's field to the form fields that may hold it. A form field with the same name takes priority. */
const formNames: Record<string, string[]> = {
  trigger_time: ["time", "by"],
  delay_ms: ["time"],
  by_ms: ["by"],
  expires_at: ["expires"],
  concurrency: ["lane_concurrency"],
  gap_ms: ["lane_gap"],
  "lane.key": ["lane_key"],
  "lane.concurrency": ["lane_concurrency"],
  "lane.gap_ms": ["lane_gap"],
  "hours.open": ["hours_open"],
  "hours.time_zone": ["hours_zone"],
  "hours.closed_dates": ["hours_closed"],
  "alert.after_ms": ["alert_after"],
  "alert.route": ["alert_route"],
  headers: ["header_name"],
  secrets: ["secret"],
  scopes: ["db"],
};

/** An entry of a list, such as hours.open[2].from, belongs to the field of its list. */
export function formNamesOf(field: string): string[] {
  const name = field.replace(/\[.*/, "");
  return [name, ...formNames[name] ?? []];
}

/** Maps the code of an error that names no field to the field that it concerns. */
export const fieldOfCode: Record<string, string> =
  { E003: "id", E010: "route", E011: "route", E031: "id", E061: "name", E071: "id" };

/** Rewrites the reason for which a field is invalid. `labelOf` finds the label of a request's field. */
export function plainReason(field: string, reason: string, labelOf: (field: string) => string | undefined): string {
  const span = (ms: string) => exactDuration(Number(ms));
  const inUnits = field.endsWith("_ms")
    ? reason.replace(/an integer from (\d+) to (\d+)/, (_, min, max) => `from ${span(min)} to ${span(max)}`)
      .replace(/(?<=at least |which is )\d+/, span)
    : reason.replace("an integer", "a whole number");
  return plainRefusal(inUnits)
    .replace(/(\d+) ms\b/, (_, ms) => span(ms))
    .replace("set gap_ms to 0", "clear gap_ms")
    .replace("a concurrency of 1", "one job at once")
    .replace(/^must be (positive: |in )milliseconds since 1970.*/, "must be a time from 1974 to 2399")
    .replace("code points", "characters")
    .replace(/\b[a-z]+(_[a-z]+)+\b/g, (name) => (labelOf(name) ? `"${labelOf(name)}"` : name));
}
