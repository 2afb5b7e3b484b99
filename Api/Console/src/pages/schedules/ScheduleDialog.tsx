import { useState } from "preact/hooks";
import { ifMatch, ok, rest } from "../../api/client";
import { useKnownVersion } from "../../api/conflicts";
import { useIdempotencyKey } from "../../api/idempotency";
import { readExactSchedule } from "../../api/reads";
import type { Schedule } from "../../api/types";
import { DeclaredFields } from "../../parts/Declared";
import { Check, Choice, Dialog, Field, type FormValues, MetaField, NameField, ZoneField } from "../../parts/Dialog";
import { TimeField } from "../../parts/TimeField";
import { go, scheduleLink } from "../../state/address";
import { shownZone } from "../../state/clock";
import { readField } from "../../text/forms";
import { checkedMeta, withRawMeta } from "../../text/json";
import { scheduleText } from "../../text/names";
import { parseEnd } from "../../text/typed";
import { alertChangeOf, alertTextsOf } from "./alert";
import { changesOf, type FieldName, type Kind, kindOf, scheduleTextsOf, textOf } from "./fields";
import { Preview } from "./Preview";

const kindTitles: Record<Kind, string> =
  { cron: "Cron", every_ms: "Fixed interval", interval: "Calendar interval", dates: "List of dates" };

/** Edits a schedule, or creates one if there is none. */
export function ScheduleDialog({ db, schedule, meta }: { db: string; schedule?: Schedule; meta?: string }) {
  const keyOf = useIdempotencyKey();
  const [kind, setKind] = useState(kindOf(schedule));
  const [typed, setTyped] = useState<FormValues>();
  const change = useKnownVersion(schedule && { schedule, meta },
    () => readExactSchedule(db, schedule!.collection, schedule!.id), (known) => scheduleTextsOf(known!));
  const submit = (values: FormValues) => change(async (known) => {
    const [collection, id] = schedule ? [schedule.collection, schedule.id] : [values.collection!, values.id!];
    const body = { id, ...changesOf(values, schedule), ...alertChangeOf(values, schedule) };
    const newMeta = values.meta === meta ? undefined : readField(values, "meta", checkedMeta);
    const text = newMeta ? withRawMeta(body, newMeta) : JSON.stringify(body);
    const [path, header, bodySerializer] = [{ db, collection, id }, keyOf(collection + text), () => text];
    if (known) {
      // An unchanged schedule is sent too, because that connects it to a route that was created again.
      const params = { path, header: { ...header, ...ifMatch(known.schedule.version) } };
      await ok(rest.PATCH("/schedule/{db}/{collection}/{id}", { params, body, bodySerializer }));
    } else {
      const spec = { ...body, route: values.route!, meta: values.meta };
      await ok(rest.POST("/schedule/{db}/{collection}", { params: { path, header }, body: spec, bodySerializer }));
      go(scheduleLink(path));
    }
    return "The schedule is saved.";
  });
  return (
    <Dialog title={schedule ? `Edit the schedule ${scheduleText(schedule)}` : "New schedule"} confirm="Save"
      onSubmit={submit} onValues={setTyped}>
      <DeclaredFields subject={schedule}>
        <div class="fields">
          {!schedule && <><Field label="Id" name="id" required /><NameField db={db} name="collection" /></>}
          <NameField db={db} name="route" initial={schedule?.route} />
        </div>
        <div class="fields">
          <Choice label="Timing" name="kind" options={Object.keys(kindTitles)} titles={kindTitles} initial={kind}
            onChange={(chosen) => setKind(chosen as Kind)} />
          <ZoneField label="Time zone" name="time_zone" initial={schedule?.time_zone ?? shownZone()} />
        </div>
        <div class="fields" key={kind}><Timing kind={kind} schedule={schedule} /></div>
        {typed && <Preview db={db} values={typed} schedule={schedule} />}
        <MetaField initial={meta} rows={3} />
        <Options schedule={schedule} countsFromStart={kind === "every_ms" && !typed?.anchor_at} />
      </DeclaredFields>
    </Dialog>
  );
}

const inputsOf = (schedule?: Schedule) => ({
  field: (name: FieldName) => ({ name, defaultValue: textOf(name, schedule) }),
  choice: (name: FieldName, ...options: string[]) =>
    ({ name, options, initial: textOf(name, schedule) || options[0]! }),
});

function Timing({ kind, schedule }: { kind: Kind; schedule?: Schedule }) {
  const { field, choice } = inputsOf(schedule);
  switch (kind) {
    case "cron":
      return (
        <>
          <Field label="Cron expression" {...field("cron")} required hint="Example: 30 9 * * MON-FRI." />
          <Choice label="Dialect" {...choice("dialect", "", "crontab", "quartz", "spring", "hangfire", "aws")}
            titles={{ "": "default" }} />
        </>
      );
    case "every_ms":
      return (
        <>
          <Field label="Every" {...field("every_ms")} required hint="Examples: 90s, 15m, 1h 30m." />
          <TimeField label="Counted from" {...field("anchor_at")} placeholder="its start" />
        </>
      );
    case "interval":
      return (
        <>
          <Field label="Every" {...field("interval")} required hint="Example: 2." />
          <Choice label="Unit" {...choice("unit", "days", "weeks", "months", "years")} />
          <Field label="First local time" {...field("anchor_local")} required hint="Example: 2030-01-31 09:00." />
        </>
      );
    case "dates":
      return (
        <Field label="Local times" {...field("dates")} required hint="Example: 2030-01-31 09:00, 2030-06-30 09:00." />
      );
  }
}

function Options({ schedule, countsFromStart }: { schedule?: Schedule; countsFromStart: boolean }) {
  const { field, choice } = inputsOf(schedule);
  const alert = alertTextsOf(schedule);
  return (
    <details>
      <summary>More settings</summary>
      <div class="fields">
        <TimeField label="Starts" {...field("start_at")} placeholder="now"
          hint={countsFromStart && "A new start shifts all times, unless you set Counted from."} />
        <TimeField label="Ends" parse={parseEnd} {...field("end_at")} placeholder="never" />
        <Field label="Jobs, at most" {...field("count")} placeholder="no limit" />
        <Field label="Excluded days" {...field("exclude_dates")} placeholder="e.g. 2030-12-24" />
        <Choice label="Missed times to run" {...choice("missed", "latest", "all", "none")} />
        <Field label="Window of missed times" {...field("missed_window_ms")} placeholder="1d" />
        <Choice label="Overlap" {...choice("overlap", "allow", "skip", "wait")} />
        <Field label="Jitter" {...field("jitter_ms")} placeholder="none" />
        <Field label="Finished jobs to keep" {...field("keep_last")} placeholder="10" />
        <Field label="Tags" {...field("tags")} placeholder="name=value" />
        <Choice label="Mode" {...choice("mode", "", "at_least_once", "at_most_once")}
          titles={{ "": "route's default" }} />
        <Field label="Jobs expire after" {...field("expire_after_ms")} placeholder="never" />
        <Field label="Alert if no success within" name="alert_after" defaultValue={alert.alert_after}
          placeholder="no alert" hint="It counts from when a job is due." />
        <Field label="Send the alert to" name="alert_route" defaultValue={alert.alert_route} placeholder="a route" />
      </div>
      <Check name="alert_recovery" isOn={schedule?.alert?.on_recovery}>After an alert, also report the recovery</Check>
      <Check name="replace_retries" isOn={schedule?.replace_retries}>
        A new run cancels earlier ones that wait for a retry
      </Check>
      <Check name="pause_with_route" isOn={schedule?.pause_with_route}>Create no jobs while the route is paused</Check>
    </details>
  );
}
