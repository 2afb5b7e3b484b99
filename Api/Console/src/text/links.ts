// Fills in the templates of the settings Api:Links. Api/LinkOptions.cs checks them, and lists the same placeholders.
import type { Attempt, Job } from "../api/types";
import { minute } from "./times";

/** The times of a link have this margin, because the clocks of a worker and the cluster may differ. */
const marginMs = minute;

function valuesOf(job: Job, attempt: Attempt): Record<string, string | null | undefined> {
  const startMs = attempt.at - marginMs;
  const endMs = attempt.at + attempt.ms + marginMs;
  return {
    trace_id: attempt.trace_id,
    job_id: job.id,
    database: job.db,
    collection: job.collection,
    route: job.route,
    worker: attempt.worker,
    start: new Date(startMs).toISOString(),
    end: new Date(endMs).toISOString(),
    start_ms: String(startMs),
    end_ms: String(endMs),
  };
}

/** Also encodes the five characters that encodeURIComponent leaves, because some tools quote with them. */
const encode = (value: string) =>
  encodeURIComponent(value).replace(/[!'()*]/g, (found) => `%${found.charCodeAt(0).toString(16).toUpperCase()}`);

/** Returns undefined without a template, or if the attempt has no value for one of its placeholders. */
export function fillLink(template: string | null | undefined, job: Job, attempt: Attempt): string | undefined {
  const values = valuesOf(job, attempt);
  const placeholders = /\{(\w+)\}/g;
  if (!template || [...template.matchAll(placeholders)].some(([, name]) => !values[name!])) return undefined;

  // In a path, a browser resolves these two values, even if they are encoded.
  const path = template.split(/[?#]/)[0]!;
  if ([...path.matchAll(placeholders)].some(([, name]) => [".", ".."].includes(values[name!]!))) return undefined;
  return template.replace(placeholders, (_, name: string) => encode(values[name]!));
}
