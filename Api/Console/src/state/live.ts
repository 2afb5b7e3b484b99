import { useEffect, useRef, useState } from "preact/hooks";
import { isPermanent } from "../api/client";
import { now } from "./clock";
import { Store } from "./store";

/** The pause after a read is at least this many times the shorter of its last two durations. This limits the load from
 * slow counts, whereas one slow read has usually waited for a restart. */
const restFactor = 5;
const restMsMax = 60_000;
const retryMs = 3_000;
const typingPauseMs = 200;

/** A value counts as old once its next read has been open for this long. */
const overdueMs = 10_000;
const overdue = new Error("The response is taking long.");

/** The number of values on the page that could not be read again. */
export const failingReadCount = new Store(0);

export const isPaused = new Store(false);

/** False while the user has paused the updates, or the tab is hidden. */
export const isLive = new Store(!document.hidden);
const updateIsLive = () => isLive.set(!isPaused.value && !document.hidden);
isPaused.subscribe(updateIsLive);
document.addEventListener("visibilitychange", updateIsLive);

const refreshes = new Store(0);

/** Reads everything on the page again, also during a pause. */
export const refresh = () => refreshes.set(refreshes.value + 1);

export interface Live<T> {
  /** The last result. It stays when a later read fails. */
  value?: T;
  readAt?: number;
  error?: Error;
}

/**
 * Reads a value, and repeats the read while updates are live. A change of `keys` discards the value.
 * With `everyMs` Infinity, only a failure or `refresh` repeats the read. After a permanent failure, only `refresh`.
 */
export function useLive<T>(
  read: (signal: AbortSignal) => Promise<T>, keys: unknown[], everyMs: number | ((value: T) => number) = 3_000,
): Live<T> {
  const key = JSON.stringify(keys);
  const [state, setState] = useState<Live<T> & { key?: string }>({});
  const latest = useRef({ read, everyMs });
  latest.current = { read, everyMs };

  useEffect(() => {
    let reading: AbortController | undefined;
    let dueAt = 0;
    let lastMs = 0;
    const run = async () => {
      reading?.abort();
      const { signal } = (reading = new AbortController());
      const begun = performance.now();
      dueAt = Infinity;
      const markOld = () => setState((old) => (old.key === key && !signal.aborted ? { error: overdue, ...old } : old));
      const patience = setTimeout(markOld, overdueMs);
      const result = await attempt(() => latest.current.read(signal));
      clearTimeout(patience);
      if (signal.aborted) return;
      setState((old) => ({ ...(result.error && old.key === key ? old : {}), ...result, key }));
      const tookMs = result.error ? 0 : performance.now() - begun;
      const restMs = Math.min(restFactor * Math.min(tookMs, lastMs), restMsMax);
      lastMs = tookMs;
      const pace = latest.current.everyMs;
      const waitMs = result.error ? (isPermanent(result.error) ? Infinity : retryMs)
        : typeof pace === "number" ? pace : pace(result.value!);
      dueAt = performance.now() + Math.max(restMs, waitMs);
    };
    void run();
    const timer = setInterval(() => isLive.value && performance.now() >= dueAt && run(), 250);
    const unsubscribe = refreshes.subscribe(run);
    return () => {
      reading?.abort();
      clearInterval(timer);
      unsubscribe();
    };
  }, [key]);
  const live = state.key === key ? state : {};
  useEffect(() => (live.error && live.readAt ? countAsFailing() : undefined), [Boolean(live.error && live.readAt)]);
  return live;
}

/** Counts a read as failing, and returns a function that undoes this. */
function countAsFailing(): () => void {
  failingReadCount.set(failingReadCount.value + 1);
  return () => failingReadCount.set(failingReadCount.value - 1);
}

/** Reads a value once `keys` have stopped changing. The previous result stays until then, so nothing flickers. */
export function useWhileTyping<T>(read: (signal: AbortSignal) => Promise<T>, keys: unknown[]): Live<T> {
  const [state, setState] = useState<Live<T>>({});
  useEffect(() => {
    const reading = new AbortController();
    const timer = setTimeout(async () => {
      const result = await attempt(() => read(reading.signal));
      if (!reading.signal.aborted) setState(result);
    }, typingPauseMs);
    return () => {
      reading.abort();
      clearTimeout(timer);
    };
  }, [JSON.stringify(keys)]);
  return state;
}

async function attempt<T>(read: () => Promise<T>): Promise<Live<T>> {
  try {
    return { value: await read(), readAt: now() };
  } catch (error) {
    return { error: error as Error };
  }
}
