import { useState } from "preact/hooks";
import { ok, rest } from "../../api/client";
import type { Schedule } from "../../api/types";
import { Dialog, type FormValues } from "../../parts/Dialog";
import { TimeField } from "../../parts/TimeField";
import { reachedTime } from "../../state/clock";
import { useWhileTyping } from "../../state/live";
import { scheduleText } from "../../text/names";
import { plural } from "../../text/numbers";
import { absolute } from "../../text/times";
import { parseEnd, parseTime } from "../../text/typed";
import { timingOf } from "./fields";

/** A preview and a backfill cover at most this many times. */
const timeCountMax = 1_000;

export function BackfillDialog({ schedule }: { schedule: Schedule }) {
  const { db, collection, id } = schedule;
  const [typed, setTyped] = useState<FormValues>({});
  const { value, error } = useWhileTyping((signal) => readPlan(schedule, typed, signal), [typed]);
  const plan = value?.typed.from === typed.from && value?.typed.to === typed.to ? value : undefined;
  const timeCount = plan?.times.length;

  // A repeat needs no idempotency key, because a backfill leaves out the times that have had a job.
  const submit = async () => {
    const request = { params: { path: { db, collection, id } }, body: { from: plan!.from, to: plan!.times.at(-1)! } };
    const { created_count, filled_count } = await ok(rest.POST("/schedule/{db}/{collection}/{id}/backfill", request));
    const others = filled_count ? ` ${timesText(filled_count)} already had a job.` : "";
    return `The backfill has created ${plural(created_count, "job")}.${others}`;
  };
  return (
    <Dialog title={`Backfill the schedule ${scheduleText(schedule)}`} onSubmit={submit} onValues={setTyped}
      isBlocked={!timeCount} confirm={timeCount ? `Backfill ${timesText(timeCount)}` : "Backfill"}>
      <p>
        Each past time in this range gets a job, unless it has had one. The jobs are due at once, even if the schedule
        is paused.
      </p>
      <div class="fields">
        <TimeField label="From" name="from" required hint="Examples: -7d, 2030-01-31 18:00." />
        <TimeField label="To" parse={parseEnd} name="to" required defaultValue="now" hint="Both ends are included." />
      </div>
      <p aria-live="polite" class={error ? "problem" : "muted"}>{error?.message ?? describe(plan?.times)}</p>
    </Dialog>
  );
}

const timesText = (count: number) => plural(count, "scheduled time");

/** Resolves the typed range once, so that the backfill and its repeats cover the times that the user has seen. */
async function readPlan(schedule: Schedule, typed: FormValues, signal: AbortSignal) {
  if (!typed.from || !typed.to) return undefined;
  const [from, to] = [parseTime(typed.from), parseEnd(typed.to)];
  const params = { path: { db: schedule.db, collection: schedule.collection } };
  const body = { ...timingOf(schedule), count: undefined, after: from - 1, limit: timeCountMax };
  const preview = await ok(rest.POST("/schedule/{db}/{collection}/preview", { params, body, signal }));
  return { typed, from, times: preview.times.map(({ at }) => at).filter((at) => at <= Math.min(to, reachedTime())) };
}

function describe(times?: number[]): string {
  if (!times) return "The number of scheduled times appears here while you type.";
  if (times.length === 0) return "The schedule has no past time in this range.";
  const [first, last] = [absolute(times[0]!), absolute(times.at(-1)!)];
  const limit = times.length === timeCountMax ? " That is its limit, so any later times need another backfill." : "";
  return `The backfill covers ${timesText(times.length)}, from ${first} to ${last}.${limit}`;
}
