// Decides whether a job begins or is released. Both threads do so in shared memory, because a blocked thread reads no
// messages.

/** A job's wait for its turn on the main thread. */
export interface Wait {
  sinceMs: number;
  /** The job would have to stop at this time. */
  endMs: number;
  begunCount: number;
}

/** A job is released after so much blocking. */
const blockedMsMax = 1_000;
/** A handler may take this time to begin without counting as blocking. Otherwise a large pull could never begin. */
const beginMs = 20;

export function sharedCells(count: number): Int32Array {
  return new Int32Array(new SharedArrayBuffer(count * Int32Array.BYTES_PER_ELEMENT));
}

/** Claims a job of a pull, to begin it or to release it. Returns whether this call was the first. */
export function tryClaim(claims: Int32Array, index: number): boolean {
  return Atomics.exchange(claims, index, 1) === 0;
}

/** Counts the handlers that a worker has begun, and tells whether a job has waited too long behind them. */
export class Turns {
  constructor(private readonly begun: Int32Array) {}

  countBegin(): void {
    Atomics.add(this.begun, 0, 1);
  }

  startWait(msMax: number): Wait {
    const sinceMs = sharedNowMs();
    return { sinceMs, endMs: sinceMs + msMax, begunCount: Atomics.load(this.begun, 0) };
  }

  isOverdue({ sinceMs, endMs, begunCount }: Wait): boolean {
    const aheadCount = (Atomics.load(this.begun, 0) - begunCount) | 0; // The counter wraps around.
    return sharedNowMs() > Math.min(sinceMs + blockedMsMax + aheadCount * beginMs, endMs);
  }
}

export function blockedText(job: string): string {
  const remedy = 'Give blocking handlers one slot for each process, or move their code to a thread or a child process.';
  return `The job ${job} is released, because the event loop was blocked. ${remedy}`;
}

/** Returns a monotonic time that is the same on all threads. */
function sharedNowMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}
