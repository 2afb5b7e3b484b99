import { ifMatch, ok, rest } from "../../api/client";
import { type Action, type Job, type JobState, jobStates } from "../../api/types";

interface Rule {
  verb: string;
  /** The states of the jobs that the action changes. */
  states: JobState[];
  effect: string;
  isDangerous?: boolean;
}

export const rules: Record<Action, Rule> = {
  redrive: {
    verb: "Redrive",
    states: ["dead", "unknown"],
    effect: "Each job is sent again now, with the same webhook-id. A job in the state unknown may then arrive twice.",
  },
  run: {
    verb: "Run",
    states: ["scheduled", "retrying"],
    effect: "Each job is sent now, and does not wait for its time.",
    isDangerous: true,
  },
  move: {
    verb: "Move",
    states: ["scheduled"],
    effect: "Each job gets a new trigger time. If that is in the past, the job is sent now.",
  },
  cancel: {
    verb: "Cancel",
    states: ["scheduled", "claimed", "retrying"],
    effect: "No further request is sent, and each job's meta is deleted. A request under way may still arrive.",
    isDangerous: true,
  },
  delete: {
    verb: "Delete",
    states: jobStates,
    effect: "Each job is removed with its meta and its attempts. It is never sent again, and cannot be redriven.",
    isDangerous: true,
  },
};

export const actions = Object.keys(rules) as Action[];

/** A single job can only be deleted if it is dead or unknown. It then becomes cancelled. */
export const fits = (action: Action, job: Job) =>
  rules[action === "delete" ? "redrive" : action].states.includes(job.state);

const outcomes = {
  won: "The job is cancelled. It was never sent.",
  stopped: "The job is cancelled, but a request may have arrived or may still arrive.",
  erased: "The job's meta and attempts are deleted.",
};

/** Changes the version of a job that the user has seen, and returns the result as a sentence. */
export async function act(action: Action, job: Job, triggerTime?: number): Promise<string> {
  const params = { path: { db: job.db, collection: job.collection, id: job.id }, header: ifMatch(job.version) };
  switch (action) {
    case "redrive":
      await ok(rest.POST("/job/{db}/{collection}/{id}/redrive", { params }));
      return "The job is sent again.";
    case "run":
      await ok(rest.POST("/job/{db}/{collection}/{id}/run", { params }));
      return "The job is due now.";
    case "move":
      await ok(rest.POST("/job/{db}/{collection}/{id}/move", { params, body: { trigger_time: triggerTime } }));
      return "The job is moved.";
    case "cancel":
    case "delete":
      return outcomes[(await ok(rest.DELETE("/job/{db}/{collection}/{id}", { params }))).outcome];
  }
}
