const names = ['SIGTERM', 'SIGINT'];
/** A terminal and npm may both send the signal of one Ctrl+C. A later repeat has its usual effect. */
const sameStopMs = 1_000;

const stops = new Set<() => void>();
let isListening = false;
let repeats: NodeJS.Timeout | undefined;

/** Stops a worker at SIGTERM or SIGINT, with all others of the process. Returns a function that undoes that. */
export function stopOnSignal(stop: () => void): () => void {
  stops.add(stop);
  if (repeats) stop();
  setListening(true);
  return () => {
    stops.delete(stop);
    if (stops.size === 0 && !repeats) setListening(false);
  };
}

function onSignal(): void {
  repeats ??= setTimeout(() => {
    repeats = undefined;
    setListening(false);
  }, sameStopMs).unref();
  for (const stop of stops) stop();
}

function setListening(shouldListen: boolean): void {
  if (isListening === shouldListen) return;
  isListening = shouldListen;
  for (const name of names) {
    if (shouldListen) process.on(name, onSignal);
    else process.off(name, onSignal);
  }
}
