import { ifMatch, ok, rest } from "../../api/client";
import { useKnownVersion } from "../../api/conflicts";
import { useIdempotencyKey } from "../../api/idempotency";
import { readExactJob } from "../../api/reads";
import type { Job } from "../../api/types";
import { Note } from "../../parts/basics";
import { Dialog, Field, MetaField, NameField } from "../../parts/Dialog";
import { TimeField } from "../../parts/TimeField";
import { parseTags, tagsText } from "../../text/filter";
import { type FormValues, readField, touchedNames } from "../../text/forms";
import { checkedMeta, withRawMeta } from "../../text/json";
import { jobText } from "../../text/names";
import { stateWord } from "../../text/states";
import { absolute } from "../../text/times";
import { parseTime } from "../../text/typed";
import { LaneFields } from "../lanes/LaneFields";
import { keyOfId, laneOf, laneTextsOf } from "../lanes/lanes";

/** The ids of a schedule's jobs are reserved. An edit of a job with a successor would discard the newer content. */
export const isEditable = (job: Job) =>
  (job.state === "scheduled" || job.state === "retrying") && !job.nominal_time && !job.successor;

interface Content {
  job: Job;
  meta?: string;
}

const formTextsOf = ({ job, meta = "" }: Content): FormValues => ({
  route: job.route,
  time: absolute(job.trigger_time),
  tags: tagsText(job.tags),
  meta,
  ...(keyOfId(job.id) && laneTextsOf(job.lane)),
});

/** Returns the texts of all fields that a conflict message can show. */
export const jobTextsOf = (content: Content) => ({ ...formTextsOf(content), state: stateWord(content.job.state) });

/** Replaces a waiting job. Every field that the user has not edited is sent back as it was last read. */
export function EditJobDialog({ job, meta }: Content) {
  const keyOf = useIdempotencyKey();
  const laneKey = keyOfId(job.id);
  const shown = formTextsOf({ job, meta });
  const readAgain = () => readExactJob(job.db, job.collection, job.id);
  const change = useKnownVersion<Content>({ job, meta }, readAgain, jobTextsOf);
  const submit = (values: FormValues) => change(async (known) => {
    // Even an equal replacement could give the job a new webhook-id.
    const touched = touchedNames(values, shown);
    if (touched.length === 0) return "Nothing was changed.";
    const edited = <T,>(name: string, parse: (text: string) => T, kept: T) =>
      (touched.includes(name) ? readField(values, name, parse) : kept);
    const body = {
      ...known.job,
      route: edited("route", String, known.job.route)!,
      trigger_time: edited("time", parseTime, known.job.trigger_time),
      tags: edited("tags", (typed) => parseTags(typed, shown.tags), known.job.tags),
      lane: touched.some((name) => name.startsWith("lane_")) ? laneOf(values, job.lane)
        : known.job.lane && { key: known.job.lane.key },
      meta: undefined,
    };
    const text = withRawMeta(body, edited("meta", checkedMeta, known.meta)!);

    // A job keeps its version when it is sent or cancelled, so If-Match alone would schedule it again.
    const path = { db: job.db, collection: job.collection, id: job.id };
    const params = { path, query: { if_waiting: true }, header: { ...ifMatch(known.job.version), ...keyOf(text) } };
    await ok(rest.PUT("/job/{db}/{collection}/{id}", { params, body, bodySerializer: () => text }));
    return "The job is saved.";
  });
  return (
    <Dialog title={`Edit the job ${jobText(job)}`} confirm="Save" onSubmit={submit}>
      {job.state === "retrying" && (
        <Note tone="warn">
          An earlier attempt may have run. The edited job is a new job for its worker or recipient, with a new
          webhook-id. If its time is in the past, it runs now.
        </Note>
      )}
      <div class="fields">
        <NameField db={job.db} name="route" initial={job.route} />
        <TimeField label="Time" name="time" required defaultValue={shown.time} ifPast="Run the job now."
          hint="Examples: now, +15m, 2030-01-31 18:00." />
      </div>
      <Field label="Tags" name="tags" defaultValue={shown.tags} placeholder="name=value" />
      {laneKey && <LaneFields lane={job.lane} hint="The key in the id's braces. An edited job enters its lane anew." />}
      <MetaField initial={meta} rows={8} />
    </Dialog>
  );
}
