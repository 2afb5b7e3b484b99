// Reads the numbers, durations and times that a user types. Each function throws if its text could mean two things.
import { now, shownZone } from "../state/clock";
import { sum } from "./numbers";
import { dateText, day, hour, minute, second } from "./times";
import { offsetText, startOfDay, timesOfReading } from "./zones";

/** Reads a whole number such as "1000" or "1,000". */
export function parseCount(text: string): number {
  const digits = /^\d{1,3}([, ]\d{3})+$/.test(text) ? text.replace(/[, ]/g, "") : text;
  if (!/^\d{1,15}$/.test(digits)) throw new Error(`'${text}' is not a whole number of at most 15 digits.`);
  return Number(digits);
}

/** A capital M could also mean months. */
const units: [RegExp, number][] = [
  [/^(ms|msecs?|milliseconds?)$/i, 1],
  [/^(s|secs?|seconds?)$/i, second],
  [/^m$/, minute],
  [/^(mins?|minutes?)$/i, minute],
  [/^(h|hrs?|hours?)$/i, hour],
  [/^(d|days?)$/i, day],
  [/^(w|weeks?)$/i, 7 * day],
];

const sizeOf = (unit: string) => units.find(([names]) => names.test(unit))?.[1] ?? NaN;

/** Reads a duration such as "90s", "1 h 30 min", "2 hours and 5 minutes" or "-2d". */
export function parseDuration(text: string): number {
  const [, sign, rest = ""] = /^([+−-]?) *(.*)$/s.exec(text)!;
  const parts = [...rest.matchAll(/(\d+(?:\.\d+)?) *([a-z]+)(?:,? and |,? *)/giy)];
  const ms = Math.round(sum(parts.map(([, value, name]) => Number(value) * sizeOf(name!))));
  if (!rest || parts.map(([part]) => part).join("") !== rest || !Number.isSafeInteger(ms)) {
    throw new Error(`'${text}' is not a duration. Examples: 500 ms, 90s, 1h 30m, 2 days.`);
  }
  return sign && sign !== "+" ? -ms : ms;
}

/** Reads "now", "+1h", "-2d", "in 5 min" or "3 h ago". Returns undefined for a time of another form. */
export function delayOf(text: string): number | undefined {
  if (/^now$/i.test(text)) return 0;
  if (/^[+−-]/.test(text)) return parseDuration(text);
  if (/^in /i.test(text)) return parseDuration(text.slice(3));
  return / ago$/i.test(text) ? -parseDuration(text.slice(0, -4)) : undefined;
}

/** Reads a delay, milliseconds since 1970, or a date and a time. Without an offset or a zone, it is in the shown zone.
 * A date alone means the start of that day. */
export const parseTime = (text: string) => timeOf(text, (date) => startOfDay(date, shownZone()));

/** Like parseTime, for the last time that a range includes. A date alone means the end of that day. */
export const parseEnd = (text: string) => timeOf(text, (date) => startOfDay(date + day, shownZone()) - 1);

/** Reads a date, with or without a time, for the zone of a schedule or a route. Returns it as in ISO 8601. */
export function parseLocal(text: string): string {
  const { reading, hasClock, zone } = partsOf(text);
  if (zone) throw new Error(`'${text}' must have no zone, because the field for the zone sets it.`);
  return new Date(reading).toISOString().slice(0, hasClock ? 19 : 10);
}

function timeOf(text: string, ofDate: (reading: number) => number): number {
  const delayMs = delayOf(text);
  if (delayMs !== undefined) return now() + delayMs;
  if (/^\d{12,14}$/.test(text)) return Number(text);
  const { reading, hasClock, zone = shownZone() } = partsOf(text);
  if (!hasClock) return ofDate(reading);
  const times = timesOfReading(reading, zone);
  if (times.length === 0) throw new Error(`${text} does not exist in ${zone}, because the clocks are put forward.`);
  if (times.length === 1) return times[0]!;
  const [first, last] = times.map((at) => offsetText(at, zone));
  throw new Error(`${text} occurs twice in ${zone}. Add ${first} for the first time, or ${last} for the second.`);
}

const namedDays: Record<string, number> = { yesterday: -1, today: 0, tomorrow: 1 };
const datePattern = /^(\d{4})[-/](\d\d?)[-/](\d\d?)(?:T|,? +|$)/i;
const clockPattern =
  /^(\d\d?)(?::(\d\d)(?::(\d\d)(\.\d+)?)?|(?= *[ap]m\b)) *([ap]m\b)? *(Z|UTC|[+-]\d\d:?\d\d|\w+\/[\w/+-]+)?$/i;

function partsOf(text: string) {
  const notATime = new Error(`'${text}' is not a time. Examples: now, +1h, -2d, tomorrow 9:00, 2030-01-31 18:00.`);
  const dated = text.replace(/^(yesterday|today|tomorrow)\b/i, (name) => dateText(namedDays[name.toLowerCase()]!));
  const [start, ...numbers] = datePattern.exec(dated) ?? [];
  if (!start) throw notATime;

  // Date.parse moves a day such as 30 February into the next month.
  const date = numbers.map((number) => number.padStart(2, "0")).join("-");
  if (!new Date(date).toJSON()?.startsWith(date)) throw new Error(`The date ${date} does not exist.`);
  const clock = dated.slice(start.length);
  if (!clock) return { reading: Date.parse(date), hasClock: false };

  const [, hours, minutes = "00", seconds = "00", fraction = "", half, zone] = clockPattern.exec(clock) ?? [];
  const fullHours = half ? (Number(hours) % 12) + (/^p/i.test(half) ? 12 : 0) : Number(hours);
  const reading = Date.parse(`${date}T${String(fullHours).padStart(2, "0")}:${minutes}:${seconds}${fraction}Z`);
  if (Number.isNaN(reading) || (half && Number(hours) > 12)) throw notATime;
  return { reading, hasClock: true, zone: zone?.replace(/^Z$/i, "UTC") };
}
