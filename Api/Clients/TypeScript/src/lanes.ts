import { toRest, type Schemas, type WithDates } from './values.js';

/** A job to write. Its `lane` is a key, or an object with `key`, `concurrency` and `gap_ms`. */
export type NewJob = Omit<WithDates<Schemas['JobSpec']>, 'lane'> & { lane?: string | Schemas['LaneSpec'] | null };

/** The id of a job. For a job of a lane, it is the full id, or the `id` and the `lane` with which it was written. */
export type JobId = string | { id: string; lane?: NewJob['lane'] };

/** How many jobs of a lane may run at once, or the gap between them. */
export type LaneLimits = Omit<Schemas['LaneSpec'], 'key'>;

/** As in the cluster, only the first braces of an id count. */
const keyInBraces = /^[^{]*\{([^}]+)\}/;

/** Returns the full id of a job in a lane, such as "{customer-7}march". An id with a key in braces stays as it is. */
export function laneId(key: string, id: string): string {
  return id === '' || keyInBraces.test(id) ? id : `{${key}}${id}`;
}

/** Returns the id under which the cluster has a job. */
export function fullIdOf(job: JobId): string {
  if (typeof job !== 'object' || job === null) return job;
  const key = job.lane == null ? undefined : laneOf(job.lane).key;
  if (key == null || job.id == null) return job.id;
  const id = laneId(key, job.id);
  if (keyInBraces.exec(id)?.[1] !== key) throw new TypeError(`The id '${job.id}' cannot be in the lane '${key}'.`);
  return id;
}

/** Returns the id of a call that names no lane; undefined if the call has a key, or says `lane: null`. */
export function keylessIdOf(job: JobId): string | undefined {
  const id = fullIdOf(job);
  return keyInBraces.test(id) || (typeof job === 'object' && job.lane === null) ? undefined : id;
}

/** Converts a job to what the cluster accepts. */
export function specOf({ lane, ...fields }: NewJob): Schemas['JobSpec'] {
  const job = toRest<Schemas['JobSpec']>(fields);
  if (lane == null) return job;
  const spec = laneOf(lane);
  const id = spec.key == null || job.id == null ? job.id : laneId(spec.key, job.id);
  return { ...job, id, lane: spec };
}

function laneOf(lane: string | Schemas['LaneSpec']): Schemas['LaneSpec'] {
  if (typeof lane !== 'string' && typeof lane !== 'object') throw new TypeError('The key of a lane must be a string.');
  return typeof lane === 'string' ? { key: lane } : toRest<Schemas['LaneSpec']>(lane);
}
