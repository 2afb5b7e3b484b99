import { ifMatch, ok, rest } from "../../api/client";
import type { useIdempotencyKey } from "../../api/idempotency";
import { type Action, type Job, type JobState, jobStates } from "../../api/types";
import { plural } from "../../text/numbers";

interface Rule {
  verb: string;
  /** The states of the jobs that the action changes. */
  states: JobState[];
  effect: string;
  /** An operation skips these jobs, although it counts them. */
  skips?: string;
  isDangerous?: boolean;
  /** The action deletes data, so its button is red. */
  destroys?: boolean;
}

export const rules: Record<Action, Rule> = {
  redrive: {
    verb: "Redrive",
    states: ["dead", "unknown"],
    effect: "Each job runs again, but not before its trigger time. A job in the state unknown may then run twice. "
      + "A webhook keeps its webhook-id. The job no longer expires.",
  },
  replay: {
    verb: "Replay",
    states: ["delivered"],
    effect: "Each job is due again now, as a new job. A webhook gets a new webhook-id.",
    isDangerous: true,
  },
  run: {
    verb: "Run",
    states: ["scheduled", "retrying"],
    effect: "Each job becomes due now. It still waits for a paused or closed route, and for its lane.",
    skips: "The scheduled jobs of lanes are skipped, because they would lose their order.",
    isDangerous: true,
  },
  move: {
    verb: "Move",
    states: ["scheduled", "retrying"],
    effect: "Each job gets a new trigger time. If that is in the past, the job is due at once.",
  },
  cancel: {
    verb: "Cancel",
    states: ["scheduled", "claimed", "retrying"],
    effect: "No further attempt starts, and each job's data is deleted. A running attempt may still succeed.",
    isDangerous: true,
    destroys: true,
  },
  delete: {
    verb: "Delete",
    states: jobStates,
    effect: "Each job is removed with its data and its attempts. It never runs again, and cannot be redriven. "
      + "A running job is cancelled instead, and its attempt may still succeed.",
    isDangerous: true,
    destroys: true,
  },
};

export const actions = Object.keys(rules) as Action[];

/** A single job can only be deleted if it is dead or unknown. It then becomes cancelled. A replay needs its meta. */
export const fits = (action: Action, job: Job) =>
  rules[action === "delete" ? "redrive" : action].states.includes(job.state)
  && (action !== "replay" || job.meta !== undefined);

/** The outcomes of an action, as sentences about one job and about a number of jobs. */
const outcomes = {
  redriven: ["The job will run again.", "redriven"],
  replayed: ["The job is due again, as a new version.", "replayed"],
  due: ["The job is due now.", "due now"],
  moved: ["The job is moved.", "moved"],
  won: ["The job is cancelled. It never ran.", "cancelled before any attempt"],
  stopped: [
    "The job is cancelled, but it may have run or may still be running.",
    "cancelled, but an attempt may have run or may still be running",
  ],
  erased: ["The job's data and attempts are deleted.", "erased, with data and attempts"],
  cancelled: ["The job is already cancelled.", "already cancelled"],
  delivered: ["It is too late: the job has succeeded.", "already succeeded"],
  skipped: ["Nothing was done, because the job's state has changed.", "skipped, because the state has changed"],
} as const;

export type Outcome = keyof typeof outcomes;

export const sentenceOf = (outcome: Outcome) => outcomes[outcome][0];

export function countsOf(all: Outcome[]): string {
  const countOf = (outcome: Outcome) => all.filter((other) => other === outcome).length;
  return [...new Set(all)].map((outcome) => `${plural(countOf(outcome), "job")} ${outcomes[outcome][1]}.`).join(" ");
}

/** Returns the time to which a move adds its span, as an operation does. */
export const movedTimeOf = ({ successor, state, next_attempt_at, trigger_time }: Job) =>
  successor?.trigger_time ?? (state === "retrying" ? next_attempt_at ?? trigger_time : trigger_time);

/** Changes the version of a job that the user has seen. A repeat has the same key, so it gets the first response. */
export async function act(
  action: Action, job: Job, keyOf: ReturnType<typeof useIdempotencyKey>, triggerTime?: number,
): Promise<Outcome> {
  const path = { db: job.db, collection: job.collection, id: job.id };
  const version = job.successor?.version ?? job.version;
  const params = { path, header: { ...ifMatch(version), ...keyOf(JSON.stringify([path, version, triggerTime])) } };
  switch (action) {
    case "redrive":
      await ok(rest.POST("/job/{db}/{collection}/{id}/redrive", { params }));
      return "redriven";
    case "replay":
      await ok(rest.POST("/job/{db}/{collection}/{id}/replay", { params }));
      return "replayed";
    case "run":
      await ok(rest.POST("/job/{db}/{collection}/{id}/run", { params }));
      return "due";
    case "move":
      await ok(rest.POST("/job/{db}/{collection}/{id}/move", { params, body: { trigger_time: triggerTime } }));
      return "moved";
    case "cancel":
    case "delete": {
      // Both are the same request, and a job keeps its version when it becomes dead or is redriven.
      const current = await ok(rest.GET("/job/{db}/{collection}/{id}", { params: { path } }));
      if (current.state === "cancelled" || current.state === "delivered") return current.state;
      if (!fits(action, current)) return "skipped";
      return (await ok(rest.DELETE("/job/{db}/{collection}/{id}", { params }))).outcome;
    }
  }
}
