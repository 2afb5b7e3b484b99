// The package for Orleans stores each reminder as a schedule. There may be millions, so lists show them apart.
import { readSchedules, readSearchedSchedules } from "../../api/reads";
import type { Schedule } from "../../api/types";
import { matches } from "../../parts/ListFilter";
import { typeOf } from "../../text/names";

const reminderCollections = "orleans-reminders:";
const foundCountMax = 200;

/** With this query, the nodes jump over the reminders, except those of release 0.2.0. */
export const withoutReminders = { skip_collection_prefix: reminderCollections };

/** Release 0.2.0 gave each grain a collection. */
const olderCollection = /^reminders-[0-9a-f]{32}$/;

export const isReminder = ({ collection }: Schedule) =>
  collection.startsWith(reminderCollections) || olderCollection.test(collection);

export const keyOf = ({ collection, id }: Schedule) => `${collection}\n${id}`;

interface Names {
  grain?: unknown;
  name?: unknown;
}

/** Returns the grain and the name of a reminder, which its id may lack. Other schedules have no such label. */
export function reminderLabel(schedule: Schedule): string | undefined {
  const meta = isReminder(schedule) ? schedule.meta as (Names & { reminder?: Names }) | null : null;
  const { grain, name } = meta?.reminder ?? meta ?? {};
  return typeof grain === "string" && typeof name === "string" ? `${grain}: ${name}` : undefined;
}

export const hasName = (text: string | undefined, schedule: Schedule) =>
  matches(text, schedule.id, reminderLabel(schedule) ?? typeOf(schedule));

/** Reads the schedules among which a search looks. Many reminders would crowd out its matches, so the first page also
 * has the other schedules, and the reminders of the grain that the text names. */
export async function readCandidates(db: string, text: string, signal: AbortSignal, start?: string) {
  const page = await readSearchedSchedules(db, start);
  if (start || !page.cursor) return page;
  const id_prefix = text.replace("/", ":").replace(/[^\w.@: -].*/s, "").slice(0, 200);
  const more = await Promise.all([
    readSearchedSchedules(db, undefined, withoutReminders),
    id_prefix ? readSchedules(db, foundCountMax, signal, undefined, { id_prefix }) : page,
  ]);
  const byKey = new Map([page, ...more].flatMap(({ items }) => items).map((one) => [keyOf(one), one]));
  return { items: [...byKey.values()], cursor: page.cursor };
}
