import { useMemo } from "preact/hooks";
import { ok, rest } from "../../api/client";
import { useIdempotencyKey } from "../../api/idempotency";
import type { Job } from "../../api/types";
import { Dialog, Field, type FormValues, MetaField, NameField } from "../../parts/Dialog";
import { TimeField } from "../../parts/TimeField";
import { go, jobLink } from "../../state/address";
import { parseTags, tagsText } from "../../text/filter";
import { readField } from "../../text/forms";
import { checkedMeta, withRawMeta } from "../../text/json";
import { typeTag } from "../../text/names";
import { delayOf, parseTime } from "../../text/typed";
import { LaneFields } from "../lanes/LaneFields";
import { keyOfId, laneOf } from "../lanes/lanes";

/** In a lane that .NET types share, the id names the job's type. A copy without that name would block the lane. */
function typedIdOf(original?: Job): string | undefined {
  const type = original?.tags?.[typeTag];
  return original?.lane && type ? `${type}:copy-${Date.now().toString(36)}` : undefined;
}

/** Creates a job. The form begins with the content of `original`, if there is one. */
export function NewJobDialog({ db, original, meta = "{}" }: { db: string; original?: Job; meta?: string }) {
  const keyOf = useIdempotencyKey();
  const copyId = useMemo(() => typedIdOf(original), []);
  const submit = async (values: FormValues) => {
    const { collection = "", id, route = "", meta = "" } = values;
    const delayMs = readField(values, "time", delayOf);
    const lane = laneOf(values);
    const body = {
      id: lane && id && !keyOfId(id) ? `{${lane.key}}${id}` : id || undefined,
      lane,
      route,
      ...(delayMs === undefined
        ? { trigger_time: readField(values, "time", parseTime) }
        : { delay_ms: Math.max(0, delayMs) }),
      tags: readField(values, "tags", (typed) => parseTags(typed, tagsText(original?.tags))),
      mode: original?.mode,
      expire_after_ms: original?.expire_after_ms,
    };
    const text = withRawMeta(body, readField(values, "meta", checkedMeta)!);
    const created = await ok(rest.POST("/job/{db}/{collection}", {
      params: { path: { db, collection }, header: keyOf(collection + text) },
      body: { ...body, meta },
      bodySerializer: () => text,
    }));
    go(jobLink({ db, collection, id: created.id }));
    return created.created ? "The job is created." : "An equal job exists already.";
  };
  return (
    <Dialog title={original ? "Copy as a new job" : "New job"} confirm="Create" onSubmit={submit}>
      <div class="fields">
        <NameField db={db} name="collection" initial={original?.collection} />
        <NameField db={db} name="route" initial={original?.route} />
        <Field label="Id" name="id" defaultValue={copyId} placeholder="chosen by the cluster" />
      </div>
      <div class="fields">
        <TimeField label="Time" name="time" required defaultValue="now" ifPast="Run the job now."
          hint="Examples: now, +15m, 2030-01-31 18:00." />
        <Field label="Tags" name="tags" defaultValue={tagsText(original?.tags)} placeholder="name=value" />
      </div>
      <LaneFields lane={original?.lane} hint="Its key is put before the id, in braces." />
      <MetaField initial={meta} rows={8} />
    </Dialog>
  );
}
