// This module converts between the opening hours of a route and the texts of its form.
import type { Hours, RoutePatch } from "../../api/types";
import { shownZone } from "../../state/clock";
import { FieldError, type FormValues, itemsOf, readField, touchedNames } from "../../text/forms";
import { parseLocal } from "../../text/typed";

const week = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

export const hoursExample = "mon-fri 09:00-17:00; sat,sun 10:00-12:00";

export const hoursTextsOf = (hours?: Hours | null) => ({
  hours_open: hours?.open.map(({ days, from, to }) => `${daysText(days)} ${from}-${to}`).join("; ") ?? "",
  hours_zone: hours?.time_zone ?? shownZone(),
  hours_closed: hours?.closed_dates?.join(", ") ?? "",
});

/** Returns no field unless the user has edited the hours, so that the route keeps them. */
export function hoursChangeOf(values: FormValues, hours?: Hours | null): Pick<RoutePatch, "hours"> {
  if (touchedNames(values, hoursTextsOf(hours)).length === 0) return {};
  const open = readField(values, "hours_open", (text) => itemsOf(text, ";").map(rangeOf)) ?? [];
  const dates = readField(values, "hours_closed", (text) => itemsOf(text, ",").map(parseLocal)) ?? [];
  if (open.length > 0) return { hours: { time_zone: values.hours_zone || "UTC", open, closed_dates: dates } };
  if (dates.length > 0) throw new FieldError("hours_open", "Closed dates need hours, such as mon-sun 00:00-24:00.");
  return hours ? { hours: null } : {};
}

function daysText(days: string[]): string {
  const isSpan = days.length > 2 && week.join().includes(days.join());
  return isSpan ? `${days[0]}-${days.at(-1)}` : days.join();
}

function rangeOf(text: string) {
  const [, days, from, to] = /^([a-z, -]+) (\d\d?:\d\d) ?- ?(\d\d?:\d\d)$/.exec(text.toLowerCase()) ?? [];
  if (!from || !to) throw new Error(`'${text}' is not a range of opening hours. Example: ${hoursExample}.`);
  return { days: itemsOf(days, ",").flatMap(daysOf), from: from.padStart(5, "0"), to: to.padStart(5, "0") };
}

/** Reads a day, or a span such as "fri-mon". */
function daysOf(text: string): string[] {
  const ends = text.split("-").map((day) => week.indexOf(day.trim()));
  if (ends.length > 2 || ends.includes(-1)) throw new Error(`'${text}' is not a day. Examples: mon, mon-fri.`);
  const [first = 0, last = first] = ends;
  return [...week, ...week].slice(first, (last < first ? last + week.length : last) + 1);
}
