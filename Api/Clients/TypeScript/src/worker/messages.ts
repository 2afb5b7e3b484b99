// The messages between the main thread, which runs the handlers, and the keeper, which makes the requests.
import type { TimeMachineError } from '../errors.js';
import type { Failure } from '../failures.js';
import type { WorkerJob } from '../handler.js';
import type { Options } from '../retries.js';
import type { TokenCache } from '../tokens.js';
import type { Schemas } from '../values.js';
import type { SoloJob } from './solo.js';
import type { SuspectPlace } from './suspects.js';
import type { Wait } from './turns.js';

/** The worker for which a keeper makes requests. */
export interface Holder {
  options: Pick<Options, 'urls' | 'apiKey' | 'database' | 'fetch' | 'proxy'>;
  /** Each thread has its own. */
  tokens?: TokenCache;
  route: string;
  name: string;
  /** The length to which leases are extended. */
  renewalMs: number;
  /** The shared counter of Turns. */
  begun: Int32Array;
  suspectPlace: SuspectPlace;
}

/** Identifies an attempt. */
export interface Ticket {
  lease: string;
  /** The job's collection and id. */
  name: string;
  /** The trace of the attempt's span, if the cluster does not know it. */
  traceId?: string;
}

export type Outcome = Schemas['Settlement']['outcome'];

/** How an attempt has ended. */
export interface Ending {
  outcome: Outcome;
  delayMs?: number;
  failure?: Partial<Failure>;
}

/** Why a handler must stop. */
export const stopReasons = {
  cancelled: 'a client has cancelled it',
  timed_out: "the route's timeout is over",
  lost: 'its lease is lost',
  lapsed: 'its lease may have lapsed',
  shutdown: 'the worker stops',
};

export type StopReason = keyof typeof stopReasons;

/** A stop or an outage is not the job's failure. If its lease has really lapsed, the node counts that. */
export const isCutOff = (reason: StopReason): boolean => reason === 'shutdown' || reason === 'lapsed';

/** The parts of a request's error that can be passed to another thread. */
export type RequestFailure = Pick<TimeMachineError, 'message' | 'status' | 'code' | 'details'>;

export type Order =
  | { kind: 'pull'; max: number; mayBeginSolo: boolean }
  | { kind: 'progress'; lease: string; json: string }
  /** The keeper needs the trace of a running job in case it abandons the job. */
  | { kind: 'trace'; lease: string; traceId: string }
  | { kind: 'report'; ticket: Ticket; ending: Ending }
  /** No further job may begin, and the running ones must stop after a time. */
  | { kind: 'stop'; withinMs: number }
  /** Asks for the news 'drained' once no report is left. */
  | { kind: 'drain' }
  | { kind: 'probe' }
  /** Shows that the event loop is not blocked. */
  | { kind: 'ping' };

export type News =
  | { kind: 'pulled'; jobs: WorkerJob[]; tickets: Ticket[]; claims: Int32Array; solo?: SoloJob }
  | { kind: 'pullFailed'; failure: RequestFailure }
  | { kind: 'begin'; lease: string; wait: Wait }
  | { kind: 'abort'; lease: string; reason: StopReason }
  /** The handler has not ended in time, so the keeper reports its job. A delayed report does not keep the slot. */
  | { kind: 'abandoned'; ticket: Ticket; ending: Ending; isDelayed: boolean }
  /** The cluster has the reports of these jobs, or they need none. */
  | { kind: 'freed'; leases: string[] }
  /** The failures of one subject are repeats of each other. */
  | { kind: 'failed'; subject: Subject; text: string; failure?: RequestFailure }
  | { kind: 'recovered'; subject: Subject }
  /** The worker has not pulled for a minute. */
  | { kind: 'busy'; hasDueJobs: boolean }
  | { kind: 'warning'; text: string }
  | { kind: 'probed'; isReached: boolean }
  | { kind: 'drained' };

export type Subject = 'pull' | 'extend' | 'settle' | 'receipt' | 'block' | 'decline' | 'limit' | 'delay';

/** Whether a node itself has refused a request for good. Any other error may pass. */
export const isRefusal = ({ code }: { code?: string }): boolean => ['E001', 'E024', 'E025'].includes(code ?? '');

/** How long a handler may take to end after it was told to stop. */
export const graceMs = 5_000;

/** A stopping worker awaits its pull, because the response may have jobs. So a pull is short. */
export const pullWaitMs = 2_000;
