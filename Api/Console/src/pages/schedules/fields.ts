// This module converts between the fields of a schedule and the texts of its form.
import type { Schedule, SchedulePatch } from "../../api/types";
import { parseTags, tagsText } from "../../text/filter";
import { flagText, type FormValues, itemsOf, readField } from "../../text/forms";
import { absolute, exactDuration } from "../../text/times";
import { parseCount, parseDuration, parseEnd, parseLocal, parseTime } from "../../text/typed";
import { alertTextsOf } from "./alert";

interface Format<T> {
  show(value: T): string;
  read(text: string, shown: string): T;
}

const text: Format<string> = { show: String, read: String };
const span: Format<number> = { show: (ms) => (ms > 0 ? exactDuration(ms) : ""), read: parseDuration };
const time: Format<number> = { show: (at) => absolute(at), read: parseTime };
const end: Format<number> = { ...time, read: parseEnd };
const flag: Format<boolean> = { show: flagText, read: Boolean };
const local: Format<string> = { show: (value) => value.replace("T", " "), read: parseLocal };
const locals: Format<string[]> = {
  show: (values) => values.map(local.show).join(", "),
  read: (typed) => itemsOf(typed, ",").map(parseLocal),
};
const whole: Format<number> = { show: String, read: parseCount };

const formats = {
  cron: text, dialect: text, every_ms: span, anchor_at: time, interval: whole, unit: text, anchor_local: local,
  dates: locals, time_zone: text, start_at: time, end_at: end, count: whole, exclude_dates: locals,
  route: text, tags: { show: tagsText, read: parseTags }, mode: text, expire_after_ms: span, missed: text,
  missed_window_ms: span, pause_with_route: flag, overlap: text, jitter_ms: span, keep_last: whole,
  replace_retries: flag,
} satisfies Partial<Record<keyof SchedulePatch, Format<unknown>>>;

export type FieldName = keyof typeof formats;

/** Each kind of timing is named after its main field. */
const kinds = {
  cron: ["cron", "dialect"],
  every_ms: ["every_ms", "anchor_at"],
  interval: ["interval", "unit", "anchor_local"],
  dates: ["dates"],
} satisfies Record<string, FieldName[]>;

export type Kind = keyof typeof kinds;

const timingNames = ({ kind }: FormValues): FieldName[] =>
  [...kinds[kind as Kind], "time_zone", "start_at", "end_at", "count", "exclude_dates"];

const otherNames: FieldName[] = [
  "route", "tags", "mode", "expire_after_ms", "missed", "missed_window_ms", "pause_with_route", "overlap", "jitter_ms",
  "keep_last", "replace_retries",
];

export const kindOf = (schedule?: Schedule) =>
  (Object.keys(kinds) as Kind[]).find((kind) => schedule?.[kind]) ?? "cron";

export const textOf = (name: FieldName, schedule?: Schedule) =>
  (schedule?.[name] == null ? "" : (formats[name] as Format<unknown>).show(schedule[name]));

/** Returns the texts of all fields that a conflict message can show. */
export const scheduleTextsOf = ({ schedule, meta = "" }: { schedule: Schedule; meta?: string }): FormValues => ({
  ...Object.fromEntries((Object.keys(formats) as FieldName[]).map((name) => [name, textOf(name, schedule)])),
  ...alertTextsOf(schedule),
  state: schedule.state,
  meta,
});

/** An emptied field becomes null, which restores its default. */
const editsOf = (names: FieldName[], values: FormValues, schedule?: Schedule): SchedulePatch => Object.fromEntries(names
  .filter((name) => (values[name] ?? "") !== textOf(name, schedule))
  .map((name) =>
    [name, readField<unknown>(values, name, (typed) => formats[name].read(typed, textOf(name, schedule))) ?? null]));

/** Returns only the edited fields, so that the others keep what their texts leave out, such as milliseconds. */
export const changesOf = (values: FormValues, schedule?: Schedule) =>
  editsOf([...timingNames(values), ...otherNames], values, schedule);

export const timingTextsOf = (values: FormValues) => timingNames(values).map((name) => [name, values[name]]);

/** Returns the timing for a preview, with the edits in `values` if there is a form. */
export function timingOf(schedule?: Schedule, values?: FormValues): SchedulePatch {
  const names = timingNames(values ?? { kind: kindOf(schedule) });
  const saved: SchedulePatch = Object.fromEntries(names.map((name) => [name, schedule?.[name]]));
  const timing = { ...saved, ...(values && editsOf(names, values, schedule)) };

  // Without an anchor, a stored interval counts from its creation, but a preview would count from now.
  if (schedule && timing.every_ms) {
    timing.anchor_at ??= timing.start_at ?? Math.floor(schedule.created_at / 1_000) * 1_000;
  }
  return timing;
}
