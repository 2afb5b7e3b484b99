/** One measurement, as Peer.cs describes it. */
export interface Run {
  system: 'bullmq' | 'pg-boss' | 'etcd';
  /** With 0, workers are measured in place of creates. */
  callerCount: number;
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
  close(): Promise<unknown>;
}

export interface Backlog {
  /** Stores jobs that are due at once. */
  store(jobs: Job[]): Promise<unknown>;
  /** Completes all stored jobs with an empty handler, and returns the milliseconds that this took. */
  work(count: number): Promise<number>;
}
