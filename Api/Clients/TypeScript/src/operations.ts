import type { Client } from 'openapi-fetch';
import { TimeMachineError } from './errors.js';
import { dataOf, dataUnless } from './responses.js';
import { pause } from './retries.js';
import type { paths } from './schema.js';
import { filterOf, requireFinite, type JobSearch, type Schemas } from './values.js';

/** A bulk operation to start. If its filter has no condition, `all` must be true. */
export type BulkChange = Omit<Schemas['OperationSpec'], 'filter'> & { filter?: JobSearch };

/** Converts a change to the body of its request. */
export function operationOf(change: BulkChange): Schemas['OperationSpec'] {
  for (const [name, value] of Object.entries(change.filter ?? {})) {
    if (value == null) throw new TypeError(`The filter's '${name}' has no value. Leave it out to select more jobs.`);
  }
  requireFinite('by_ms', change.by_ms);
  return { ...change, filter: change.filter && filterOf(change.filter) };
}

/** The bulk operations of one database. */
export class Operations {
  constructor(private readonly api: Client<paths>, private readonly db: string) {}

  /** Starts an operation, which the nodes run in the background. It cannot be undone. */
  async start(change: BulkChange): Promise<Schemas['OperationChange']> {
    return dataOf(this.api.POST('/operation/{db}', { params: { path: { db: this.db } }, body: operationOf(change) }));
  }

  /** Reads an operation; undefined if none has this id. */
  get(id: string): Promise<Schemas['Operation'] | undefined> {
    return dataUnless('E080', this.api.GET('/operation/{db}/{id}', this.#operation(id)));
  }

  /** Lists the running and the newest operations. */
  async list(): Promise<Schemas['Operation'][]> {
    return (await dataOf(this.api.GET('/operation/{db}', { params: { path: { db: this.db } } }))).operations;
  }

  /** Stops an operation. The jobs that it has changed stay changed. */
  stop(id: string): Promise<Schemas['OperationChange']> {
    return dataOf(this.api.POST('/operation/{db}/{id}/stop', this.#operation(id)));
  }

  /** Waits until an operation is done, and throws if it ends earlier. Aborting the wait does not stop the operation. */
  async wait(id: string, signal = new AbortController().signal): Promise<Schemas['Operation']> {
    for (let pauseMs = 20; ; pauseMs = Math.min(2 * pauseMs, 1_000)) {
      const operation = await dataOf(this.api.GET('/operation/{db}/{id}', { ...this.#operation(id), signal }));
      if (operation.state === 'done') return operation;
      if (operation.state !== 'running') {
        const message = `The operation ${id} is ${operation.state}, so it may have missed some jobs.`;
        const error = new TimeMachineError(message);
        throw Object.assign(error, { status: 200, details: { operation: id }, mayHaveTakenEffect: true });
      }
      await pause(pauseMs, signal);
    }
  }

  #operation(id: string) {
    return { params: { path: { db: this.db, id } } };
  }
}
