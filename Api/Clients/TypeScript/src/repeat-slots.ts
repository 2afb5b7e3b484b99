/** The most repeats that are under way to one address. */
export const repeatsMax = 64;

/** Limits the repeats to one address. Repeats are not gathered, so in an outage each waiting call would open a connection. */
export class RepeatSlots {
  /** In the order of arrival. */
  readonly #waiting = new Set<() => void>();
  #freeCount = repeatsMax;

  /** Waits for a slot. Returns false if none becomes free in time, or if the signal is aborted. */
  async tryTake(waitMsMax: number, signal: AbortSignal): Promise<boolean> {
    if (this.#freeCount > 0) {
      this.#freeCount--;
      return true;
    }
    return new Promise((resolve) => {
      const end = (isTaken: boolean): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', giveUp);
        this.#waiting.delete(take);
        resolve(isTaken);
      };
      const take = (): void => {
        end(true);
      };
      const giveUp = (): void => {
        end(false);
      };
      const timer = setTimeout(giveUp, waitMsMax);
      signal.addEventListener('abort', giveUp);
      this.#waiting.add(take);
    });
  }

  release(): void {
    const [next] = this.#waiting;
    if (this.#waiting.size > 0) next();
    else this.#freeCount++;
  }
}
