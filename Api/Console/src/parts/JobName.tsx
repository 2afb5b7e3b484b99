import { ok, rest } from "../api/client";
import { address, jobLink, link, scheduleLink } from "../state/address";
import { cached } from "../state/cache";
import { useLive } from "../state/live";
import { queryOf } from "../text/filter";
import {
  jobNaming, type Naming, scheduleNaming, splitId, type Stored, tagValueOf, typeOf, typeTag,
} from "../text/names";

/** A link with the type in its first line. Its tooltip has the stored id. */
export const TypedLink = ({ type, label, id, href }: Naming & { id: string; href: string }) => (
  <a class="typed" href={href} title={id}>
    <strong class="name">{type}</strong> <span class="name">{label}</span>
  </a>
);

export const JobName = ({ job }: { job: Stored }) => <TypedLink {...jobNaming(job)} id={job.id} href={jobLink(job)} />;

export const ScheduleName = ({ schedule }: { schedule: Stored }) =>
  <TypedLink {...scheduleNaming(schedule)} id={schedule.id} href={scheduleLink(schedule)} />;

/** Links to all jobs of the type of a job or a schedule. */
export const typeLink = (stored: Stored) => link("jobs", typeOf(stored) === stored.collection
  ? { collection: stored.collection }
  : { tags: `${typeTag}=${stored.tags![typeTag]}` });

/** Names a job of which only the id is known. An id such as {key}a:b begins with a type only if jobs have its tag. */
export function MentionedJob({ job }: { job: Stored }) {
  const { key, rest: own } = splitId(job.id);
  const type = key && /^([^:@]+):./.exec(own)?.[1];
  return type ? <JobOfType job={job} type={type} laneKey={key} /> : <JobName job={job} />;
}

/** If the check fails, the job keeps its stored name, which is still correct. */
function JobOfType({ job, type, laneKey }: { job: Stored; type: string; laneKey: string }) {
  const db = address.value.params.db!;
  const { value: isType } = useLive(() => hasType(db, job.collection, type), [db, job.collection, type], Infinity);
  return <JobName job={isType ? { ...job, tags: { [typeTag]: tagValueOf(type) }, lane: { key: laneKey } } : job} />;
}

/** All rows with the same type share this read, so none of them may abort it. */
const hasType = (db: string, collection: string, type: string) => cached(["type", db, collection, type], async () => {
  const query = { ...queryOf({ collection, tags: `${typeTag}=${tagValueOf(type)}` }), limit: 1 };
  const { jobs } = await ok(rest.GET("/job/{db}", { params: { path: { db }, query } }));
  return jobs.length > 0;
});
