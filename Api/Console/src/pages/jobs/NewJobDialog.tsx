import { useState } from "preact/hooks";
import { ok, randomText, rest } from "../../api/client";
import type { Job } from "../../api/types";
import { Dialog, Field, type FormValues } from "../../parts/Dialog";
import { go, jobLink } from "../../state/address";
import { shownZone } from "../../state/clock";
import { parseTags, tagsText } from "../../text/filter";
import { withRawMeta } from "../../text/json";
import { isRelative, parseDuration, parseTime } from "../../text/times";

/** Creates a job. The form begins with the content of `original`, if there is one. */
export function NewJobDialog({ db, original, meta = "{}" }: { db: string; original?: Job; meta?: string }) {
  // If no response arrives, a second try with the same content must not create a second job.
  const [keys] = useState(() => new Map<string, string>());
  const submit = async ({ collection = "", id, route = "", time = "", tags, meta = "" }: FormValues) => {
    checkJson(meta);
    const body = {
      id: id || undefined,
      route,
      ...(isRelative(time)
        ? { delay_ms: time === "now" ? 0 : Math.max(0, parseDuration(time)) }
        : { trigger_time: parseTime(time) }),
      tags: tags ? parseTags(tags) : undefined,
      mode: original?.mode,
      expire_after_ms: original?.expire_after_ms,
    };
    const text = withRawMeta(body, meta);
    keys.set(text, keys.get(text) ?? randomText());
    const created = await ok(rest.POST("/job/{db}/{collection}", {
      params: { path: { db, collection }, header: { "Idempotency-Key": keys.get(text) } },
      body: { ...body, meta },
      bodySerializer: () => text,
    }));
    go(jobLink({ db, collection, id: created.id }));
    return created.created ? "The job is created." : "An equal job exists already.";
  };
  return (
    <Dialog title={original ? "Copy as a new job" : "New job"} confirm="Create" onSubmit={submit}>
      <div class="fields">
        <Field label="Collection" name="collection" required defaultValue={original?.collection} list="collections" />
        <Field label="Route" name="route" required defaultValue={original?.route} list="routes" />
        <Field label="Id" name="id" placeholder="chosen by the cluster" />
      </div>
      <div class="fields">
        <Field label={`Time (${shownZone()})`} name="time" required defaultValue="now"
          hint="Examples: now, +15m, 2030-01-31 18:00." />
        <Field label="Tags" name="tags" defaultValue={tagsText(original?.tags)} placeholder="name=value" />
      </div>
      <label class="field">Meta<textarea name="meta" rows={8} required spellcheck={false} defaultValue={meta} /></label>
    </Dialog>
  );
}

function checkJson(text: string) {
  try {
    JSON.parse(text);
  } catch (error) {
    throw new Error(`The meta is not JSON: ${(error as Error).message}`);
  }
}
