// A suspect that the next crash would make dead runs alone, because any other job may crash too. It cannot wait for
// that under its lease. So it is released, all pulls pause until the other jobs have ended, and its worker pulls first.

/** Such a job of a pull. Unless it has begun, it was released. */
export interface SoloJob {
  lease: string;
  hasBegun: boolean;
}

export const aloneFromLapses = 3;
/** A job that runs for longer is no longer waited for. */
const drainMsMax = 5_000;
/** If its worker has not pulled by then, the others continue. */
const returnMsMax = 8_000;
/** A long suspect delays the other jobs only for this time. */
const aloneMsMax = 60_000;

const members = new Set<Solo>();
let pause: (SoloJob & { owner: Solo; since: number }) | undefined;

/** One worker's part in these pauses. It lives on the main thread. */
export class Solo {
  /** @param isIdle Whether the worker has no job and no open pull. */
  constructor(private readonly isIdle: () => boolean) {}

  /** Whether the next pull may begin such a job. */
  get isOwnTurn(): boolean {
    return pause?.owner === this && !pause.hasBegun;
  }

  join(): void {
    members.add(this);
  }

  leave(): void {
    members.delete(this);
    if (pause?.owner === this) pause = undefined;
  }

  mayPull(): boolean {
    if (!pause) return true;
    const ageMs = performance.now() - pause.since;
    if (ageMs >= (pause.hasBegun ? aloneMsMax : returnMsMax)) {
      pause = undefined;
      return true;
    }
    return this.isOwnTurn && (ageMs >= drainMsMax || [...members].every((member) => member.isIdle()));
  }

  onPulled(job?: SoloJob): void {
    if (!pause || this.isOwnTurn) pause = job && { ...job, owner: this, since: performance.now() };
  }

  onFreed(leases: string[]): void {
    if (pause?.hasBegun && leases.includes(pause.lease)) pause = undefined;
  }
}
