// A handler that was told to stop, and then just returns, may have left its work unfinished.
import { Done } from '../handler.js';

/** Node reads one of these whenever a signal is passed to it. */
const members = ['aborted', 'reason', 'throwIfAborted', 'addEventListener'] as const;

/** The signal of one attempt. It knows whether a return after its abort is a success. */
export class StopSignal {
  readonly #abort = new AbortController();
  readonly signal = this.#abort.signal;
  #reason?: Error;
  #isUsed = false;
  #hasHandlerFinished = false;

  /** A function's `length` omits rest and default parameters, so a wrapper shows only by its use of the signal. */
  constructor() {
    for (const name of members) {
      const get = (): unknown => {
        this.#isUsed = true;
        return Reflect.get(AbortSignal.prototype, name, this.signal);
      };
      Object.defineProperty(this.signal, name, { get, configurable: true });
    }
  }

  abort(reason: Error): void {
    this.#reason ??= reason;
    this.#abort.abort(reason);
  }

  /** Passes the handler's result on, or throws if it is no success. Its middleware then sees a failure too. */
  checkHandler(result: unknown, takesSignal: boolean): unknown {
    if (result !== Done && (takesSignal || this.#isUsed)) this.#throwIfStopped();
    this.#hasHandlerFinished = true;
    return result;
  }

  /** Throws if the return of the outermost middleware is no success: it may have skipped the handler or its error. */
  checkMiddleware(result: unknown): void {
    if (result !== Done && !this.#hasHandlerFinished) this.#throwIfStopped();
  }

  #throwIfStopped(): void {
    if (this.#reason) throw new Error('The handler has then returned. If its work is finished, it must return Done.');
  }
}
