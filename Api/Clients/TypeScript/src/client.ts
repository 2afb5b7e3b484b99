import createClient, { type Client } from 'openapi-fetch';
import { Batch } from './batches.js';
import { TimeMachineError } from './errors.js';
import { follow, type ChangeEvent, type EventFilter } from './events.js';
import type { RunningHandler, WorkerHandlers, WorkOptions } from './handler.js';
import { Workers, type Health } from './health.js';
import { stringifyExact, withExactJson } from './json.js';
import { LaneCheck } from './lane-check.js';
import { fullIdOf, keylessIdOf, specOf, type JobId, type LaneLimits, type NewJob } from './lanes.js';
import { operationOf, Operations } from './operations.js';
import { dataOf, dataUnless, itemsOf } from './responses.js';
import { Retries, type Options } from './retries.js';
import { Routes } from './routes.js';
import { Schedules } from './schedules.js';
import type { operations, paths } from './schema.js';
import { TokenCache } from './tokens.js';
import { queryOf, toRest, type JobSearch, type Schemas, type WithDates } from './values.js';

export type Job = Schemas['Job'];
export type JobSpec = Schemas['JobSpec'];
export type JobChange = Schemas['JobChange'];
export type JobFilter = Omit<NonNullable<operations['listJobs']['parameters']['query']>, 'limit' | 'cursor'>;
export type ForecastOptions = NonNullable<operations['getForecast']['parameters']['query']>;

/** The result of a cancel. Only 'won' guarantees that the recipient never gets the job. */
export type CancelOutcome = 'won' | 'stopped' | 'delivered' | 'already_cancelled' | 'expired' | 'erased' | 'not_found';

/**
 * The result of setting a timer. After 'replaced_after_attempt', the recipient may also have got the old job.
 * After 'replaced_while_running', the old job goes on, and the new one follows its attempt.
 */
export type SetOutcome = 'created' | 'replaced' | 'replaced_after_attempt' | 'replaced_while_running';

/** A set gives up after this many tries. It needs more than two only if others change the job. */
const setTriesMax = 8;

/** A client of a cluster. Each call throws a TimeMachineError if it fails for good. */
export class TimeMachine {
  /** All operations of the OpenAPI document, with the same retries and errors as the other methods. */
  readonly api: Client<paths>;
  readonly #db: string;
  readonly #lanes = new LaneCheck((filter) => this.count(filter));
  readonly #options: Options;
  readonly #tokens?: TokenCache;
  readonly #workers = new Workers();

  constructor(options: Options) {
    if (options.tokenProvider) this.#tokens = new TokenCache(options.tokenProvider);
    const retries = new Retries(options, this.#tokens);
    this.#options = options;
    this.#db = options.database ?? 'default';
    this.api = createClient<paths>({ baseUrl: 'http://cluster', bodySerializer: stringifyExact });
    this.api.use({
      onRequest({ request, schemaPath, params }) {
        // Such a name would change the path, and the request would reach another operation.
        const names = [...schemaPath.matchAll(/{(\w+)}/g)].map((match) => params.path?.[match[1]] ?? '');
        if (names.some((name) => ['', '.', '..'].includes(`${name}`))) {
          throw new TypeError("A name must not be empty, '.' or '..'.");
        }
        return retries.send(request, schemaPath).then(withExactJson);
      },
    });
  }

  /** Creates a job. Succeeds without a change if the same job is waiting. Fails with E003 if the id is taken. */
  async schedule(collection: string, job: NewJob): Promise<JobChange> {
    const params = { path: { db: this.#db, collection } };
    // openapi-fetch copies mayGather to the request, where Retries reads it.
    const request = { params, body: this.#specOf(collection, job), mayGather: true };
    return (await this.api.POST('/job/{db}/{collection}', request)).data!;
  }

  /** Creates any number of jobs, a page at a time. If some have failed, a BatchError has the result of each job. */
  async scheduleMany(collection: string, jobs: Iterable<NewJob>): Promise<Schemas['BatchResult'][]> {
    const params = { path: { db: this.#db, collection } };
    return new Batch(jobs, (job) => stringifyExact(this.#specOf(collection, job))!).send(async (json) => {
      const request = { params, body: [], bodySerializer: () => json };
      return (await dataOf(this.api.POST('/job/{db}/{collection}/batch', request))).results;
    });
  }

  /** Creates a job, or replaces one that was not sent yet or is finished. Fails with E005 if an attempt has begun. */
  async replace(collection: string, job: NewJob & { id: string }): Promise<JobChange> {
    return this.#put(collection, job);
  }

  /** Sets a timer: creates the job, or replaces it in any state. A handler can set its own id again. */
  async set(collection: string, job: NewJob & { id: string }): Promise<SetOutcome> {
    if (job.lane === undefined && keylessIdOf(job.id) !== job.id) job = await this.#withStoredLane(collection, job);
    for (let tryCount = 1, version: number | null | undefined; ; tryCount++) {
      try {
        // openapi-fetch copies isSet to the request, where Retries reads it.
        const options = { isSet: true, headers: { 'if-match': version ? `"${version}"` : undefined } };
        const change = await this.#put(collection, job, options);
        return change.created ? 'created' : change.earlier_attempts ? 'replaced_after_attempt' : 'replaced';
      } catch (error) {
        if (!(error instanceof TimeMachineError) || (error.code !== 'E004' && error.code !== 'E005')) throw error;
        if (error.code === 'E005' && error.details.state === 'claimed') {
          await this.debounce(collection, job);
          return 'replaced_while_running';
        }
        if (tryCount === setTriesMax) throw error;
        version = error.code === 'E005' ? error.details.version : undefined;
      }
    }
  }

  /**
   * Creates the job, or replaces it in any state. An attempt with this content or a newer one follows, but not during
   * another attempt of the id. It is due at most `waitMaxMs` after the first call that is still unsent.
   */
  async debounce(collection: string, job: NewJob & { id: string }, waitMaxMs?: number): Promise<JobChange> {
    return this.#put(collection, job, {}, toRest<object>({ debounce: true, wait_max_ms: waitMaxMs }));
  }

  /** Works like debounce, but further calls do not postpone the job. So it runs once in each `delay_ms`. */
  async throttle(collection: string, job: NewJob & { id: string; delay_ms: number }): Promise<JobChange> {
    if (job.delay_ms == null) throw new TypeError('A throttled job needs delay_ms.');
    return this.debounce(collection, job, job.delay_ms);
  }

  /** Reads a job; undefined if none has this id. */
  async get(collection: string, id: JobId): Promise<Job | undefined> {
    const call = this.api.GET('/job/{db}/{collection}/{id}', this.#job(collection, id));
    return dataUnless('E002', this.#lanes.guard(collection, id, call));
  }

  /** Lists jobs, in no particular order. Pages are read as the caller proceeds. */
  list(collection: string, filter: JobFilter = {}): AsyncGenerator<Job> {
    const path = { db: this.#db, collection };
    return itemsOf(
      (page) => this.api.GET('/job/{db}/{collection}', { params: { path, query: { ...filter, ...page } } }),
      (page) => page.jobs,
    );
  }

  /** Cancels a job, and returns whether that was in time. */
  async cancel(collection: string, id: JobId): Promise<CancelOutcome> {
    try {
      const call = this.api.DELETE('/job/{db}/{collection}/{id}', this.#job(collection, id));
      return (await dataOf(this.#lanes.guard(collection, id, call))).outcome;
    } catch (error) {
      if (!(error instanceof TimeMachineError) || (error.code !== 'E002' && error.code !== 'E006')) throw error;
      const state = error.details.state as 'delivered' | 'cancelled' | 'expired';
      return error.code === 'E002' ? 'not_found' : state === 'cancelled' ? 'already_cancelled' : state;
    }
  }

  /** Changes the trigger time of a job. */
  async move(collection: string, id: JobId, to: WithDates<Schemas['JobMove']>): Promise<JobChange> {
    const call = this.api.POST('/job/{db}/{collection}/{id}/move', { ...this.#job(collection, id), body: toRest(to) });
    return dataOf(this.#lanes.guard(collection, id, call));
  }

  /** Makes a waiting job due now. */
  async run(collection: string, id: JobId): Promise<JobChange> {
    return this.#act('run', collection, id);
  }

  /** Makes a retrying job dead, which frees its slot in a lane. It keeps its data for a redrive. */
  async giveUp(collection: string, id: JobId): Promise<JobChange> {
    return this.#act('give-up', collection, id);
  }

  /** Sends a dead or unknown job again. */
  async redrive(collection: string, id: JobId): Promise<JobChange> {
    return this.#act('redrive', collection, id);
  }

  /** Sends a succeeded job again, as a new version. Fails with E007 unless its route or database has keep_delivered. */
  async replay(collection: string, id: JobId): Promise<JobChange> {
    return this.#act('replay', collection, id);
  }

  /**
   * Cancels the unfinished jobs that have a tag, by default in all collections, and waits until that is done. It throws
   * if the operation ends earlier. A running attempt may still reach its recipient. Schedules continue to create jobs.
   */
  async cancelAll(tag: string, value: string, collection?: string, signal?: AbortSignal): Promise<Schemas['Operation']> {
    const filter = { tags: { [tag]: value }, ...(collection === undefined ? {} : { collection }) };
    const params = { path: { db: this.#db }, header: { 'Time-Machine-Direct': 'true' } };
    const started = await dataOf(this.api.POST('/operation/{db}', { params, body: operationOf({ action: 'cancel', filter }) }));
    if (started.state === 'done') return started as Schemas['Operation'];
    const { id, warning } = started;
    const ended = await this.operations().wait(id!, signal).catch((error: unknown) => {
      if (error instanceof TimeMachineError && !error.details.operation) {
        error.message = `The operation ${id} has started, but its progress cannot be read. ${error.message}`;
        error.mayHaveTakenEffect = true;
      }
      throw error;
    });
    return warning ? { ...ended, warning } : ended;
  }

  /** Finds jobs. Unfinished jobs come first, ordered by due time. Finished jobs follow, newest first. */
  search(filter: JobSearch = {}): AsyncGenerator<Job> {
    return itemsOf((page) => this.api.GET('/job/{db}', this.#query({ ...queryOf(filter), ...page })), (page) => page.jobs);
  }

  /** Counts the jobs that match a filter. */
  async count(filter: JobSearch = {}): Promise<Schemas['Count']> {
    return dataOf(this.api.GET('/count/{db}', this.#query(queryOf(filter))));
  }

  /** Counts the unfinished jobs that are due in each step from `due_from` to `due_to`. */
  async countDue(filter: JobSearch, stepMs: number): Promise<Schemas['Histogram']> {
    const window = queryOf(filter) as { due_from: string; due_to: string };
    return dataOf(this.api.GET('/count/{db}/due', this.#query({ ...window, step_ms: stepMs })));
  }

  /** Counts the jobs of each collection that has some. */
  countByCollection(): AsyncGenerator<Schemas['Group']> {
    return itemsOf((page) => this.api.GET('/count/{db}/collections', this.#query(page)), (page) => page.groups);
  }

  /** Counts the jobs of each route that has some. */
  countByRoute(): AsyncGenerator<Schemas['Group']> {
    return itemsOf((page) => this.api.GET('/count/{db}/routes', this.#query(page)), (page) => page.groups);
  }

  /** Lists lanes, each with the job in front: by default 20, and at most 100. Blocked ones come first. */
  async listLanes(limit?: number): Promise<Schemas['LaneSummary'][]> {
    return (await dataOf(this.api.GET('/count/{db}/lanes', this.#query({ limit })))).lanes;
  }

  /** Reads a lane with its limits. */
  getLane(collection: string, key: string): Promise<Schemas['LaneSummary']> {
    return dataOf(this.api.GET('/lane/{db}/{collection}/{key}', this.#lane(collection, key)));
  }

  /** Sets the limits of a lane, even an empty one. They override its jobs' limits until they are removed. */
  async setLaneLimits(collection: string, key: string, limits: LaneLimits): Promise<Schemas['LaneChange']> {
    const body = toRest<LaneLimits>(limits);
    return dataOf(this.api.PUT('/lane/{db}/{collection}/{key}', { ...this.#lane(collection, key), body }));
  }

  /** Removes the limits that setLaneLimits has set. */
  removeLaneLimits(collection: string, key: string): Promise<Schemas['LaneChange']> {
    return dataOf(this.api.DELETE('/lane/{db}/{collection}/{key}', this.#lane(collection, key)));
  }

  /** Counts the stored and coming jobs, by default of the next day, and estimates the delay on each route. */
  async getForecast(options: ForecastOptions = {}): Promise<Schemas['Forecast']> {
    return dataOf(this.api.GET('/count/{db}/forecast', this.#query(toRest<ForecastOptions>(options))));
  }

  /** Lists the schedules of all collections that have missed the deadline of their alert. */
  listOverdueSchedules(): AsyncGenerator<Schemas['Schedule']> {
    return itemsOf((page) => this.api.GET('/schedule/{db}', this.#query({ ...page, overdue: true })), (page) => page.schedules);
  }

  /** Returns the current position in the events. Take it before you load jobs, so that you miss no change. */
  async getEventCursor(): Promise<string> {
    return (await this.#readEvents({})).cursor;
  }

  /** Follows the changes of jobs until the caller stops. Without a cursor, they begin at the first iteration. */
  events(filter: EventFilter = {}, cursor?: string, signal?: AbortSignal): AsyncGenerator<ChangeEvent> {
    return follow((next) => this.#readEvents({ ...queryOf(filter), cursor: next }, signal), cursor, signal);
  }

  /** Reads the successes and failures of each route in the last hour. */
  getActivity(): Promise<Schemas['Activity']> {
    return dataOf(this.api.GET('/activity/{db}', this.#query(undefined)));
  }

  /** Reads the attempts of one route, or of all routes, for up to a week. */
  getHistory(range: 'hour' | 'day' | 'week' = 'day', route?: string): Promise<Schemas['History']> {
    return dataOf(this.api.GET('/activity/{db}/history', this.#query({ range, route })));
  }

  /** Returns the operations on a collection's recurring schedules. */
  schedules(collection: string): Schedules {
    return new Schedules(this.api, { db: this.#db, collection });
  }

  /** Returns the bulk operations. */
  operations(): Operations {
    return new Operations(this.api, this.#db);
  }

  /** Returns the operations on routes. */
  routes(): Routes {
    return new Routes(this.api, this.#db);
  }

  /** Creates or replaces a route. Needs the scope admin. */
  putRoute(id: string, route: Schemas['RouteSpec']): Promise<Schemas['RouteChange']> {
    return new Routes(this.api, this.#db).put(id, route);
  }

  /**
   * Runs the jobs of a pull route until the worker is stopped. Needs the scope work, and Node.
   * While the cluster is unavailable or the route does not exist, it keeps trying. Unless it is `embedded`, it stops and
   * rejects if a node refuses its key or its request, or if 100 handlers hang.
   * For a route that gets notifications or alerts, pass `{ onJob, onNotification }`.
   */
  async work<Meta = unknown>(
    route: string,
    handler: RunningHandler<Meta> | WorkerHandlers<Meta>,
    options: WorkOptions<Meta> = {},
  ): Promise<void> {
    const { createWorker } = await import('./worker/run.js');
    await this.#workers.run(await createWorker(this.#options, route, handler, options, this.#tokens));
  }

  /** Returns the health of this client's workers. It makes no request. */
  workerHealth(): Health {
    return this.#workers.health;
  }

  #put(collection: string, job: NewJob & { id: string }, options = {}, query = {}): Promise<JobChange> {
    const body = this.#specOf(collection, job);
    const target = this.#job(collection, body.id!);
    const request = { ...target, params: { ...target.params, query }, ...options, body };
    return dataOf(this.api.PUT('/job/{db}/{collection}/{id}', request));
  }

  /** A handler knows its job by the full id, and a PUT without the lane would take the job out of it. */
  async #withStoredLane(collection: string, job: NewJob & { id: string }): Promise<NewJob & { id: string }> {
    // A key that may only write can still set the timer. The node warns if the job leaves a lane.
    const stored = await this.get(collection, job.id).catch((error: unknown) => {
      if (!(error instanceof TimeMachineError && error.status === 403)) throw error;
    });
    return { ...job, lane: stored?.lane?.key };
  }

  #specOf(collection: string, job: NewJob): JobSpec {
    if (job.lane != null) this.#lanes.add(collection);
    return specOf(job);
  }

  async #act(action: 'run' | 'give-up' | 'redrive' | 'replay', collection: string, id: JobId): Promise<JobChange> {
    const call = this.api.POST(`/job/{db}/{collection}/{id}/${action}`, this.#job(collection, id));
    return dataOf(this.#lanes.guard(collection, id, call));
  }

  #readEvents(query: { cursor?: string }, signal?: AbortSignal) {
    return dataOf(this.api.GET('/event/{db}', { ...this.#query(query), signal })) as Promise<Schemas['EventPage']>;
  }

  #query<Query>(query: Query) {
    return { params: { path: { db: this.#db }, query } };
  }

  #lane(collection: string, key: string) {
    return { params: { path: { db: this.#db, collection, key } } };
  }

  #job(collection: string, id: JobId) {
    return { params: { path: { db: this.#db, collection, id: fullIdOf(id) } }, mayGather: true };
  }
}
