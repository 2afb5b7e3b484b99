import { describe } from '../failures.js';
import type { WorkOptions } from '../handler.js';
import type { JobContext } from '../job-context.js';
import type { Subject } from './messages.js';

const repeatEveryMs = 30_000;
const recoveries: Partial<Record<Subject, string>> = {
  pull: 'The worker has recovered, and pulls jobs again.',
  extend: 'The worker has recovered, and extends leases again.',
  settle: 'The worker has recovered, and settles jobs again.',
  limit: 'An abandoned handler has ended, so the worker pulls jobs again.',
};

/** The log of a worker. It writes a repeated failure at most every 30 s. */
export class Log {
  readonly #failing = new Map<Subject, { code?: string; loggedAt: number; skippedCount: number }>();

  constructor(private readonly route: string, private readonly onError: WorkOptions['onError']) {}

  write(text: string, error?: unknown, job?: JobContext): void {
    if (!this.onError) return this.#print(text, error, job);
    // An async function rejects instead of throwing.
    Promise.try(() => this.onError?.(text, error, job)).catch((own: unknown) => {
      this.#print(`${text} onError has failed too: ${describe(own).message}`, error, job);
    });
  }

  /** A node's error with another code than the last logged one is no repeat. */
  failed(subject: Subject, text: string, error?: { code?: string }): void {
    const last = this.#failing.get(subject);
    const code = error?.code ?? last?.code;
    if (last && last.code === code && performance.now() - last.loggedAt < repeatEveryMs) {
      last.skippedCount++;
      return;
    }
    this.#failing.set(subject, { code, loggedAt: performance.now(), skippedCount: 0 });
    this.write(last?.skippedCount ? `${text} (${last.skippedCount} more since the last message)` : text, error);
  }

  recovered(subject: Subject): void {
    const text = recoveries[subject];
    if (this.#failing.delete(subject) && text) this.write(text);
  }

  #print(text: string, error: unknown, job?: JobContext): void {
    const frames = job && describe(error).stack?.replace(/^/gm, '    ');
    console.error('%s', [`Worker of the route ${this.route}: ${text}`, frames].filter(Boolean).join('\n'));
  }
}
