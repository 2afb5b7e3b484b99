import { TimeMachineError } from './errors.js';
import { keylessIdOf, type JobId } from './lanes.js';
import type { JobSearch, Schemas } from './values.js';

/** Beyond this number of collections with lanes, every collection is assumed to have some. */
const collectionsMax = 10_000;
const lookEveryMs = 60_000;

/**
 * Keeps a call from missing a job because the key of its lane was left out. The search asks all vnodes, so it runs only
 * after a miss. Where no lanes are known, it runs at most once a minute for each collection.
 */
export class LaneCheck {
  readonly #collections = new Set<string>();
  /** The collections without known lanes that have been searched in the present period. */
  readonly #searched = new Set<string>();
  #periodBegin = performance.now();

  constructor(private readonly count: (filter: JobSearch) => Promise<Schemas['Count']>) {}

  /** Notes that a collection has lanes. */
  add(collection: string): void {
    if (this.#collections.size < collectionsMax) this.#collections.add(collection);
  }

  /** Returns the result of a call by id. If the call has missed, it first makes sure that no lane has the job. */
  async guard<T>(collection: string, job: JobId, call: Promise<T>): Promise<T> {
    try {
      return await call;
    } catch (error) {
      const id = keylessIdOf(job);
      const hasLanes = this.#collections.has(collection) || this.#collections.size === collectionsMax;
      const code = error instanceof TimeMachineError ? error.code : undefined;
      if (id === undefined || (code !== 'E002' && code !== 'E006')) throw error;
      if (!hasLanes && !(code === 'E002' && this.#takeTurn(collection))) throw error;

      // After E006 the id has a finished job, so only proof of another one is an error.
      const isInLane = await this.#isInLane(collection, id);
      if (!(isInLane ?? (code === 'E002' && hasLanes))) throw error;
      this.add(collection);
      throw new TypeError(
        `A job with the id '${id}' ${isInLane ? 'is' : 'may be'} in a lane of '${collection}'. `
        + "Pass the lane's key, as in { id, lane }. For a job without a lane, pass { id, lane: null }.",
        { cause: error });
    }
  }

  #takeTurn(collection: string): boolean {
    if (performance.now() - this.#periodBegin >= lookEveryMs) {
      this.#searched.clear();
      this.#periodBegin = performance.now();
    }
    if (this.#searched.has(collection) || this.#searched.size === collectionsMax) return false;
    this.#searched.add(collection);
    return true;
  }

  /** Returns undefined if the search runs out of time, or the API key may not read. */
  async #isInLane(collection: string, id: string): Promise<boolean | undefined> {
    try {
      const { total, exact } = await this.count({ collection, id_prefix: '{', lane_id: id });
      return total > 0 || (exact ? false : undefined);
    } catch (error) {
      if (error instanceof TimeMachineError && error.status === 403) return undefined;
      throw error;
    }
  }
}
