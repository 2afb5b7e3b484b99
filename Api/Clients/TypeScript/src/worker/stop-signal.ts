// A handler that was told to stop, and then just returns, may have left its work unfinished.
import { Done } from '../handler.js';

/** Node reads one of these whenever a signal is passed to it, except in AbortSignal.any. */
const members = ['aborted', 'reason', 'throwIfAborted', 'addEventListener'] as const;

/** AbortSignal.any reads this internal field instead of `aborted`. No public member shows that use of a signal. */
const abortedField = Object.getOwnPropertySymbols(new AbortController().signal)
  .find((field) => field.description === 'kAborted');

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
    if (abortedField) this.#watchField(abortedField);
  }

  abort(reason: Error): void {
    this.#reason ??= reason;
    // The abort itself reads the internal field, which is no use by the handler.
    const wasUsed = this.#isUsed;
    this.#abort.abort(reason);
    this.#isUsed = wasUsed;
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

  #watchField(field: symbol): void {
    let value: unknown = Reflect.get(this.signal, field);
    const get = (): unknown => {
      this.#isUsed = true;
      return value;
    };
    Object.defineProperty(this.signal, field, { get, set: (next: unknown) => (value = next) });
  }

  #throwIfStopped(): void {
    if (this.#reason) throw new Error('The handler has then returned. If its work is finished, it must return Done.');
  }
}
