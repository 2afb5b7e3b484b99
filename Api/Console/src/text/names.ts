// Names jobs and schedules as their authors know them: first the type, and then the id that they gave.

/** The .NET client puts this tag on what it stores outside of the type's own collection. */
export const typeTag = "job-type";

/** The collection and the route of the locks that keep exclusive jobs apart. */
export const lockHome = "exclusive-locks";

export interface Stored {
  collection: string;
  id: string;
  tags?: Record<string, string> | null;
  lane?: { key: string } | null;
}

export interface Naming {
  type: string;
  /** The id without the lane's key and the type. If the cluster has chosen the id, this is a description. */
  label: string;
}

/** The clients encode the commas of a tag. */
export const taggedTypeOf = ({ tags }: Stored) => tags?.[typeTag]?.replaceAll("%2C", ",");

export const tagValueOf = (type: string) => type.replaceAll(",", "%2C");

export const typeOf = (stored: Stored) => taggedTypeOf(stored) ?? stored.collection;

/** Splits an id of the form {key}rest. The key is undefined if the id has another form. */
export function splitId(id: string): { key?: string; rest: string } {
  const [, key, rest = id] = /^\{([^}]+)\}(.+)$/s.exec(id) ?? [];
  return { key, rest };
}

/** Returns the id of the schedule that has created the job with this id. */
export function scheduleIdOf(id: string): string | undefined {
  const { key, rest } = splitId(id);
  return /^@(run-\d|\d{4}-)/.test(rest) ? key : undefined;
}

/** A schedule that is declared with its type has the type's name as its id. Its label is then empty. */
export const scheduleNaming = (schedule: Stored): Naming =>
  ({ type: typeOf(schedule), label: schedule.id === typeOf(schedule) ? "" : schedule.id });

export const jobNaming = (job: Stored): Naming => ({ type: typeOf(job), label: jobLabel(job) });

export const namingText = ({ type, label }: Naming) => (label ? `${type} / ${label}` : type);

export const jobText = (job: Stored) => namingText(jobNaming(job));

export const scheduleText = (schedule: Stored) => namingText(scheduleNaming(schedule));

/** Describes a job of a schedule. Its id has the time in the schedule's zone, or in UTC. */
export function runText(id: string): string {
  const name = splitId(id).rest.slice(1);
  return name.startsWith("run-") ? "manual run" : `run of ${name.replace("T", " ").replace(/(\.000)?Z$/, " UTC")}`;
}

function jobLabel(job: Stored): string {
  const { key, rest } = splitId(job.id);
  const schedule = scheduleIdOf(job.id);
  if (schedule) return schedule === typeOf(job) ? runText(job.id) : `${schedule}: ${runText(job.id)}`;
  if (rest.startsWith("@dead-")) return `notification about ${key}`;
  return job.lane ? withoutType(rest, job) : job.id;
}

function withoutType(id: string, stored: Stored): string {
  const type = taggedTypeOf(stored);
  return (type && id.startsWith(`${type}:`) && id.slice(type.length + 1)) || id;
}
