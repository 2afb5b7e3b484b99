/** A terminal and npm may both send the signal of one Ctrl+C. A later SIGINT has its usual effect. */
const sameStopMs = 1_000;

const stops = new Set<() => void>();
let repeats: NodeJS.Timeout | undefined;

/** Stops a worker at SIGTERM or SIGINT, with all others of the process. Returns a function that undoes that. */
export function stopOnSignal(stop: () => void): () => void {
  stops.add(stop);
  if (repeats) stop();
  for (const name of ['SIGTERM', 'SIGINT'] as const) {
    if (!process.listeners(name).includes(onSignal)) process.on(name, onSignal);
  }
  return () => {
    stops.delete(stop);
    if (stops.size === 0 && !repeats) removeListeners();
  };
}

function onSignal(): void {
  repeats ??= setTimeout(() => {
    repeats = undefined;
    removeListeners();
  }, sameStopMs).unref();
  for (const stop of stops) stop();
}

/** A supervisor that has lost its patience sends SIGKILL. So no repeat of SIGTERM cuts off a worker. */
function removeListeners(): void {
  process.off('SIGINT', onSignal);
  if (stops.size === 0) process.off('SIGTERM', onSignal);
}
