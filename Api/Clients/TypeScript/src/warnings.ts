/** A client forgets the oldest text beyond this number, and may then log it again. */
const textsMax = 1_000;

/** Logs each warning of the nodes once. */
export class Warnings {
  readonly #logged = new Set<string>();

  constructor(private readonly onWarning: (text: string) => void = print) {}

  /** Logs the warnings of a successful response, and of each result of a batch. It never throws. */
  note(body: Record<string, unknown>): void {
    const results = Array.isArray(body.results) ? (body.results as Record<string, unknown>[]) : [];
    for (const { warning } of [body, ...results]) {
      if (typeof warning === 'string' && !this.#logged.has(warning)) this.#log(warning);
    }
  }

  #log(text: string): void {
    this.#logged.add(text);
    if (this.#logged.size > textsMax) this.#logged.delete(this.#logged.values().next().value!);
    // The change was made, so a failure of the logger must not fail the call. An async function rejects instead.
    Promise.try(() => this.onWarning(text)).catch(() => print(`${text} onWarning has failed.`));
  }
}

/** Whether an operation's warning is logged. A read or a preview only returns its warning. */
export function warnsOfChange(method: string, template: string): boolean {
  return method === 'GET' ? template === '/operation/{db}/{id}' : !template.endsWith('/preview');
}

function print(text: string): void {
  console.warn('%s', `Time Machine DB: ${text}`);
}
