import { sharedCells } from './turns.js';

/** A worker's access to its process's one place for a job that may kill it. Two would be blamed for each other. */
export interface SuspectPlace {
  /** The threads of all workers share it. It has the number of the worker that uses the place, or 0. */
  cell: Int32Array;
  worker: number;
}

const processCell = sharedCells(1);
let workerCount = 0;

/** Only the main thread may call it. */
export function joinSuspectPlace(): SuspectPlace {
  return { cell: processCell, worker: ++workerCount };
}

export function isPlaceFree({ cell }: SuspectPlace): boolean {
  return Atomics.load(cell, 0) === 0;
}

export function tryTakePlace({ cell, worker }: SuspectPlace): boolean {
  return Atomics.compareExchange(cell, 0, 0, worker) === 0;
}

/** Does nothing unless this worker uses the place. */
export function leavePlace({ cell, worker }: SuspectPlace): void {
  Atomics.compareExchange(cell, 0, worker, 0);
}
