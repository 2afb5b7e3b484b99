import createClient, { type Client } from 'openapi-fetch';
import { BatchError, TimeMachineError } from './errors.js';
import type { Handler, WorkOptions } from './handler.js';
import { Retries, type Options } from './retries.js';
import type { components, operations, paths } from './schema.js';

type Schemas = components['schemas'];
export type Job = Schemas['Job'];
export type JobSpec = Schemas['JobSpec'];
export type JobChange = Schemas['JobChange'];
export type JobFilter = Omit<NonNullable<operations['listJobs']['parameters']['query']>, 'limit' | 'cursor'>;

/** The result of a cancel. Only 'won' guarantees that the recipient never gets the job. */
export type CancelOutcome = 'won' | 'stopped' | 'delivered' | 'already_cancelled' | 'expired' | 'erased' | 'not_found';

/** A client of a cluster. Each call throws a TimeMachineError if it fails for good. */
export class TimeMachine {
  /** All operations of the OpenAPI document, with the same retries and errors as the other methods. */
  readonly api: Client<paths>;
  readonly #db: string;
  readonly #options: Options;

  constructor(options: Options) {
    const retries = new Retries(options);
    this.#options = options;
    this.#db = options.database ?? 'default';
    this.api = createClient<paths>({ baseUrl: 'http://cluster' });
    this.api.use({
      onRequest({ request, schemaPath, params }) {
        // Such a name would change the path, and the request would reach another operation.
        const names = [...schemaPath.matchAll(/{(\w+)}/g)].map((match) => params.path?.[match[1]] ?? '');
        if (names.some((name) => ['', '.', '..'].includes(`${name}`))) {
          throw new TypeError("A name must not be empty, '.' or '..'.");
        }
        return retries.send(request, schemaPath);
      },
    });
  }

  /** Creates a job. Succeeds without a change if the same job is waiting. Fails with E003 if the id is taken. */
  async schedule(collection: string, job: JobSpec): Promise<JobChange> {
    const params = { path: { db: this.#db, collection } };
    return (await this.api.POST('/job/{db}/{collection}', { params, body: job })).data!;
  }

  /** Creates up to 10,000 jobs. Throws a BatchError with all results if some have failed. */
  async scheduleMany(collection: string, jobs: JobSpec[]): Promise<Schemas['BatchResult'][]> {
    const params = { path: { db: this.#db, collection } };
    const { results } = (await this.api.POST('/job/{db}/{collection}/batch', { params, body: jobs })).data!;
    if (results.some((result) => result.code)) throw new BatchError(results);
    return results;
  }

  /** Reads a job; undefined if none has this id. */
  async get(collection: string, id: string): Promise<Job | undefined> {
    try {
      return (await this.api.GET('/job/{db}/{collection}/{id}', this.#job(collection, id))).data;
    } catch (error) {
      if (error instanceof TimeMachineError && error.code === 'E002') return undefined;
      throw error;
    }
  }

  /** Lists jobs, in no particular order. Pages are read as the caller proceeds. */
  async *list(collection: string, filter: JobFilter = {}): AsyncGenerator<Job> {
    let cursor: string | undefined;
    do {
      const params = { path: { db: this.#db, collection }, query: { ...filter, limit: 1_000, cursor } };
      const page: Schemas['JobPage'] = (await this.api.GET('/job/{db}/{collection}', { params })).data!;
      yield* page.jobs;
      cursor = page.cursor ?? undefined;
    } while (cursor);
  }

  /** Cancels a job, and returns whether that was in time. */
  async cancel(collection: string, id: string): Promise<CancelOutcome> {
    try {
      return (await this.api.DELETE('/job/{db}/{collection}/{id}', this.#job(collection, id))).data!.outcome;
    } catch (error) {
      if (!(error instanceof TimeMachineError) || (error.code !== 'E002' && error.code !== 'E006')) throw error;
      const state = error.details.state as 'delivered' | 'cancelled' | 'expired';
      return error.code === 'E002' ? 'not_found' : state === 'cancelled' ? 'already_cancelled' : state;
    }
  }

  /** Changes the trigger time of a job. */
  async move(collection: string, id: string, to: Schemas['JobMove']): Promise<JobChange> {
    return (await this.api.POST('/job/{db}/{collection}/{id}/move', { ...this.#job(collection, id), body: to })).data!;
  }

  /** Sends a dead or unknown job again. */
  async redrive(collection: string, id: string): Promise<JobChange> {
    return (await this.api.POST('/job/{db}/{collection}/{id}/redrive', this.#job(collection, id))).data!;
  }

  /** Creates or replaces a route. Needs the scope admin. */
  async putRoute(id: string, route: Schemas['RouteSpec']): Promise<Schemas['RouteChange']> {
    return (await this.api.PUT('/route/{db}/{id}', { params: { path: { db: this.#db, id } }, body: route })).data!;
  }

  /**
   * Runs the jobs of a pull route until the worker is stopped. Needs the scope work, and Node.
   * While the cluster is unavailable or the route does not exist, it keeps trying.
   */
  async work<Meta = unknown>(route: string, handler: Handler<Meta>, options: WorkOptions = {}): Promise<void> {
    const { WorkerRun } = await import('./worker.js');
    await new WorkerRun(this.api, this.#options, route, handler, options).run();
  }

  #job(collection: string, id: string) {
    return { params: { path: { db: this.#db, collection, id } } };
  }
}
