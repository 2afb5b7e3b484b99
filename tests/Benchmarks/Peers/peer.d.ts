/** One measurement, as Peer.cs describes it. */
export interface Run {
  system: 'bullmq' | 'pg-boss' | 'etcd';
  /** With 0, workers are measured in place of creates. */
  callerCount: number;
  /** With a number, the benchmark `timeouts` runs on `backlogJobs` stored timers. */
  timeoutMetaBytes: number | null;
  seconds: number;
  warmUpSeconds: number;
  backlogJobs: number;
  /** The first of six free ports. */
  port: number;
  /** An empty directory for the servers. */
  directory: string;
}

export interface Job {
  id: string;
  meta: object;
}

/** A running system with its client. */
export interface Peer {
  /** A sentence with the versions and settings. */
  note: string;
  /** Stores one job durably. */
  create(job: Job, delayMs: number): Promise<unknown>;
  backlog?: Backlog;
  timers?: Timers;
  close(): Promise<unknown>;
}

export interface Backlog {
  /** Stores jobs that are due at once. */
  store(jobs: Job[]): Promise<unknown>;
  /** Completes all stored jobs with an empty handler, and returns the milliseconds that this took. */
  work(count: number): Promise<number>;
}

export interface Timer extends Job {
  meta: { n: number; due: number; text: string };
}

export interface Timers {
  /** Stores timers that are due at `meta.due`. */
  store(timers: Timer[]): Promise<unknown>;
  /** Prepares a filled store for the measurement. */
  prepare?(): Promise<unknown>;
  cancel(id: string): Promise<unknown>;
  move(id: string, delayMs: number): Promise<unknown>;
  /** Runs and completes due timers until the signal is aborted. */
  work(handle: (meta: Timer['meta']) => void, signal: AbortSignal): Promise<unknown>;
}
