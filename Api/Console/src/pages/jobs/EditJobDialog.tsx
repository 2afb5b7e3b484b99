import { ifMatch, ok, rest } from "../../api/client";
import { useIdempotencyKey } from "../../api/idempotency";
import type { Job } from "../../api/types";
import { Note } from "../../parts/basics";
import { Dialog, Field, type FormValues, MetaField, NameField } from "../../parts/Dialog";
import { shownZone } from "../../state/clock";
import { parseTags, tagsText } from "../../text/filter";
import { checkedMeta, withRawMeta } from "../../text/json";
import { jobText } from "../../text/names";
import { absolute, parseTime } from "../../text/times";
import { LaneFields } from "../lanes/LaneFields";
import { editedLaneOf, keyOfId, laneTextsOf } from "../lanes/lanes";

/** The ids of a schedule's jobs are reserved. An edit of a job with a successor would discard the newer content. */
export const isEditable = (job: Job) =>
  (job.state === "scheduled" || job.state === "retrying") && !job.nominal_time && !job.successor;

/** Replaces a waiting job. Every field that the user has not edited is sent back as it was read. */
export function EditJobDialog({ job, meta }: { job: Job; meta?: string }) {
  const keyOf = useIdempotencyKey();
  const laneKey = keyOfId(job.id);
  const laneTexts = laneKey ? laneTextsOf(job.lane) : {};
  const shown = { route: job.route, time: absolute(job.trigger_time), tags: tagsText(job.tags), meta, ...laneTexts };
  const submit = async (values: FormValues) => {
    // Even an equal replacement could give the job a new webhook-id.
    if (Object.entries(shown).every(([name, text]) => values[name] === text)) return "Nothing was changed.";
    const { route = "", time = "", tags = "", meta = "" } = values;
    const body = {
      ...job,
      route,
      trigger_time: time === shown.time ? job.trigger_time : parseTime(time),
      tags: tags === shown.tags ? job.tags : tags ? parseTags(tags) : undefined,
      lane: editedLaneOf(values, job.lane),
      meta: undefined,
    };
    const text = withRawMeta(body, checkedMeta(meta));

    // A job keeps its version when it is sent or cancelled, so If-Match alone would schedule it again.
    const path = { db: job.db, collection: job.collection, id: job.id };
    const params = { path, query: { if_waiting: true }, header: { ...ifMatch(job.version), ...keyOf(text) } };
    await ok(rest.PUT("/job/{db}/{collection}/{id}", { params, body, bodySerializer: () => text }));
    return "The job is saved.";
  };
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
        <Field label={`Time (${shownZone()})`} name="time" required defaultValue={shown.time}
          hint="Examples: now, +15m, 2030-01-31 18:00." />
      </div>
      <Field label="Tags" name="tags" defaultValue={shown.tags} placeholder="name=value" />
      {laneKey && <LaneFields lane={job.lane} hint="The key in the id's braces. An edited job enters its lane anew." />}
      <MetaField initial={meta} rows={8} />
    </Dialog>
  );
}
