// Converts between times and the readings of a zone's clock. A reading is counted in milliseconds, as if it were UTC.
const dayMs = 86_400_000;
const formats = new Map<string, Intl.DateTimeFormat>();

/** Returns a text such as "2030-01-31 18:00:00". */
export function clockText(at: number, timeZone: string): string {
  // The Swedish format is that of ISO 8601.
  const format = formats.get(timeZone)
    ?? new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium", timeZone });
  formats.set(timeZone, format);
  return format.format(at);
}

export const offsetMsAt = (at: number, zone: string) =>
  Date.parse(`${clockText(at, zone).replace(" ", "T")}Z`) - Math.floor(at / 1_000) * 1_000;

/** Returns a text such as "+02:00". */
export function offsetText(at: number, zone: string): string {
  const ms = offsetMsAt(at, zone);
  return `${ms < 0 ? "-" : "+"}${new Date(Math.abs(ms)).toISOString().slice(11, 16)}`;
}

/** Returns when a clock has a reading: never if summer time skips it, and twice if its end repeats it. */
export function timesOfReading(reading: number, zone: string): number[] {
  const offsets = new Set([reading - dayMs, reading + dayMs].map((at) => offsetMsAt(at, zone)));
  return [...offsets].filter((ms) => offsetMsAt(reading - ms, zone) === ms).map((ms) => reading - ms);
}

/** In some zones, summer time skips midnight. The day then begins when the previous one ends. */
export const startOfDay = (reading: number, zone: string) =>
  timesOfReading(reading, zone)[0] ?? reading - offsetMsAt(reading - dayMs, zone);
