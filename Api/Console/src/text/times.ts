// Shows times and durations. typed.ts reads each of these forms.
import { now, shownZone } from "../state/clock";
import { clockText, offsetMsAt, offsetText, startOfDay, timesOfReading } from "./zones";

export const [second, minute, hour, day] = [1_000, 60_000, 3_600_000, 86_400_000] as const;

/** A job counts as late once it has been due for this long, as in deploy/monitoring/alerts.yml. */
export const lateMs = 5 * second;

const units = Object.entries({ d: day, h: hour, min: minute, s: second, ms: 1 });

/** Returns a measured duration with at most two units, such as "20 min" or "23 h 5 min". */
export function duration(ms: number): string {
  if (ms < 0) return `−${duration(-ms)}`;
  if (ms < second) return `${Math.round(ms)} ms`;
  if (ms < minute) return `${Number((ms / second).toFixed(ms < 10 * second ? 1 : 0))} s`;
  return exactDuration(ms - (ms % (ms < 10 * minute ? second : ms < day ? minute : hour)));
}

/** Returns a duration without rounding, such as "1 d 10 h 30 min". Use it for each duration that a user has set. */
export function exactDuration(ms: number): string {
  if (ms < 0) return `−${exactDuration(-ms)}`;
  const parts = units.flatMap(([name, size], index) => {
    const count = Math.floor((ms % (units[index - 1]?.[1] ?? Infinity)) / size);
    return count > 0 ? `${count} ${name}` : [];
  });
  return parts.join(" ") || "0 s";
}

export function relative(at: number): string {
  const seconds = Math.round((at - now()) / second);
  const text = duration(Math.abs(seconds) * second);
  return seconds === 0 ? "now" : seconds > 0 ? `in ${text}` : `${text} ago`;
}

/** Returns a time such as "2030-01-31 18:00:00". In the hour that occurs twice in autumn, its offset follows. */
export function absolute(at: number, timeZone = shownZone()): string {
  const isRepeated = timesOfReading(at + offsetMsAt(at, timeZone), timeZone).length > 1;
  return `${clockText(at, timeZone)}${isRepeated ? ` ${offsetText(at, timeZone)}` : ""}`;
}

export const precise = (at: number) =>
  absolute(at).replace(/:\d\d:\d\d/, `$&.${String(at % second).padStart(3, "0")}`);

/** Returns a date in the shown zone, such as "2030-01-31". 0 is today, and -1 yesterday. */
export const dateText = (dayOffset: number) =>
  new Date(Date.parse(absolute(now()).slice(0, 10)) + dayOffset * day).toISOString().slice(0, 10);

/** Returns the midnight that begins that date. */
export const midnight = (dayOffset: number) => startOfDay(Date.parse(dateText(dayOffset)), shownZone());
