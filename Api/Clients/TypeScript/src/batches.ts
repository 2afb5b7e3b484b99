import { BatchError, TimeMachineError } from './errors.js';
import type { Schemas } from './values.js';

type BatchResult = Schemas['BatchResult'];

/** A node sorts the jobs of a lane only within one request, so a page has as many jobs as a node accepts. */
const pageJobsMax = 10_000;
const pageBytesMax = 16 * 1024 * 1024;

/** Creates any number of jobs. It reads them once, and holds only one page of them at a time. */
export class Batch<Job> {
  readonly #results: BatchResult[] = [];
  readonly #jobs: Iterator<Job>;
  /** The number of jobs that were asked for, including one at which the sequence has thrown. */
  #readCount = 0;
  #sentCount = 0;

  constructor(jobs: Iterable<Job>, private readonly textOf: (job: Job) => string) {
    // The caller may reuse an array as soon as the call has begun.
    this.#jobs = (Array.isArray(jobs) ? jobs.slice() : jobs)[Symbol.iterator]();
  }

  /** Sends the pages one after another, each as JSON. Returns one result for each job. */
  async send(sendPage: (json: string) => Promise<BatchResult[]>): Promise<BatchResult[]> {
    try {
      for (const page of this.#pages()) {
        const start = this.#sentCount;
        this.#sentCount += page.length;
        const results = await sendPage(`[${page.join()}]`);
        results.forEach((result, index) => this.#results.push(Object.assign(result, { index: start + index })));
      }
    } catch (error) {
      throw this.#results.length === 0 ? error : this.#endAfter(error);
    }
    if (this.#results.some((result) => result.code)) throw new BatchError(this.#results);
    return this.#results;
  }

  *#pages(): Generator<string[]> {
    const encoder = new TextEncoder();
    let page: string[] = [];
    let pageBytes = 0;
    for (let next = this.#read(); !next.done; next = this.#read()) {
      const text = this.textOf(next.value);
      const bytes = encoder.encode(text).length + 1;
      if (page.length > 0 && pageBytes + bytes > pageBytesMax) {
        yield page;
        page = [];
        pageBytes = 0;
      }
      pageBytes += bytes;
      if (page.push(text) === pageJobsMax) {
        yield page;
        page = [];
        pageBytes = 0;
      }
    }
    if (page.length > 0) yield page;
  }

  #read(): IteratorResult<Job> {
    this.#readCount++;
    const next = this.#jobs.next();
    if (next.done) this.#readCount--;
    return next;
  }

  /** Gives each remaining job a result, so that a caller who repeats the failed jobs loses none. */
  #endAfter(cause: unknown): BatchError {
    const failure = cause instanceof TimeMachineError ? cause : undefined;
    const unstored = failure
      ? { status: failure.status ?? 503, code: failure.code ?? 'E018', error: failure.message }
      : { status: 400, code: 'E001', error: `The job at index ${this.#readCount - 1} cannot be built: ${cause}` };
    const sent = failure?.mayHaveTakenEffect ? { ...unstored, code: 'E017' } : unstored;
    try {
      while (!this.#read().done) continue;
    } catch (error) {
      unstored.error += ` The sequence has ended early: ${error}`;
    }
    for (let index = this.#results.length; index < this.#readCount; index++) {
      this.#results.push({ index, ...(index < this.#sentCount ? sent : unstored) });
    }
    return Object.assign(new BatchError(this.#results), { cause });
  }
}
