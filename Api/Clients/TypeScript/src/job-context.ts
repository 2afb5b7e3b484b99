/** The fields that name an attempt in a log. */
export interface JobContext {
  route: string;
  collection: string;
  jobId: string;
  attempt: number;
}

/** An AsyncLocalStorage. The worker's module sets it, so that the client alone needs no module of Node. */
export const contexts: { storage?: { getStore(): JobContext | undefined } } = {};

/** Returns the job whose handler or middleware has led to this call; undefined elsewhere. Add it to your log lines. */
export function jobContext(): JobContext | undefined {
  const context = contexts.storage?.getStore();
  // Loggers such as pino change the object that they get.
  return context && { ...context };
}
