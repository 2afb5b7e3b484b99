import type { Calls } from './calls.js';
import type { News } from './messages.js';

const tickMs = 250;
/** Longer than any pause between the pulls of a worker that has a free slot. */
const reportEveryMs = 5_000;
const nameAfterMs = 60_000;
const namesMax = 10;

/** Tells the cluster that a worker is busy while it does not pull. Otherwise it would look like a dead one. */
export class Busy {
  readonly #timer = setInterval(() => void this.#tick(), tickMs);
  #wait?: { since: number; reportAt: number };

  constructor(private readonly calls: Calls, private readonly tell: (news: News) => void) {}

  onPullBegun(): void {
    this.#wait = undefined;
  }

  onPullEnded(): void {
    const since = performance.now();
    this.#wait = { since, reportAt: since + reportEveryMs };
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #tick(): Promise<void> {
    const wait = this.#wait;
    const time = performance.now();
    if (!wait || time < wait.reportAt) return;
    wait.reportAt = time + reportEveryMs;
    // The extends of the running jobs log an outage.
    const hasDueJobs = await this.calls.reportBusy().catch(() => true);
    if (this.#wait === wait && time - wait.since >= nameAfterMs) this.tell({ kind: 'busy', hasDueJobs });
  }
}

export function busyText(names: string[], hasDueJobs: boolean): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
  const subject = names.length === 1 ? 'Its slot is held by the job' : `Its ${names.length} slots are held by the jobs`;
  const holders = `${subject} ${names.slice(0, namesMax).join(', ')}${more}.`;
  return `The worker has been busy for ${nameAfterMs / 1_000} s. ${holders}${hasDueJobs ? ' Due jobs wait.' : ''}`;
}
