// Decides what needs attention. The thresholds are those of deploy/monitoring/alerts.yml.
import type {
  Cluster, ClusterHealth, ClusterNode, Database, Job, LaneSummary, Route, Schedule, States,
} from "../../api/types";
import { jobLink, link, routeLink, scheduleLink } from "../../state/address";
import { isMapped } from "../../state/mapping";
import { tm } from "../../text/curl";
import { jobText, scheduleNaming, typeOf } from "../../text/names";
import { bytes, count, plural } from "../../text/numbers";
import { absolute, duration, lateMs } from "../../text/times";
import { shortened } from "../../text/visible";
import { inDoubt } from "../jobs/doubts";
import { isPaced, limitsText } from "../lanes/lanes";
import { healthOf, lacksWorker, type RouteRow } from "../routes/health";
import { overdueText } from "../schedules/alert";
import { type CheckedSchedule, failureWord } from "../schedules/failures";
import { blockedLanes, type Cause, causeOf, noWorker, pacedLanes, paused, scheduleCause } from "./causes";
import type { CommonFailure } from "./failures";

export const skewMsMax = 500;
export const freeShareMin = 0.1;

export interface Concern {
  tone: "bad" | "warn";
  title: string;
  detail?: string;
  cause?: Cause;
  /** The type of the affected jobs. */
  type?: string;
  href: string;
  /** This link leads to a job that has the problem. */
  jobHref?: string;
  /** This link leads to the dead jobs that the concern counts. */
  deadHref?: string;
  /** The reason and the number of those dead jobs, if they all have the same reason. */
  dead?: { reason: string; count: number };
  /** The concerns that share the cause. */
  parts?: Concern[];
}

/** What is known about the routes, by their ids. A lane or a schedule often has the trouble of its route. */
export interface RouteTrouble {
  routes: Map<string, Route | undefined>;
  causes: Map<string, Cause | undefined>;
}

/** A concern that exists only if its condition holds. */
const when = (condition: unknown, concern: Concern) => (condition ? [concern] : []);

/** The counts of a route include future jobs. So a missing worker is a concern only if the database has late jobs. */
export function routeConcern(row: RouteRow, hasLateJobs: boolean, failure?: CommonFailure): Concern | undefined {
  const { id, route, activity, states } = row;
  const { word } = healthOf(route, activity);
  const waitingCount = states ? states.scheduled + states.retrying : 0;
  const detail = `It has ${plural(waitingCount, "job")} to run, now or later.`;
  const waiting = { tone: "warn", type: id, detail, href: routeLink(id) } as const;
  if (word === "paused" && waitingCount > 0) {
    return { ...waiting, title: `Route ${shortened(id)} is paused`, cause: paused };
  }
  if (word === "no worker" && waitingCount > 0 && hasLateJobs) {
    return { ...waiting, title: `Route ${shortened(id)} has no worker`, cause: noWorker };
  }
  return failureConcern(row, failure);
}

function failureConcern({ id, route, activity, states }: RouteRow, failure?: CommonFailure): Concern | undefined {
  const { word, tone } = healthOf(route, activity);
  const isFailing = tone === "bad";
  const failed = (["retrying", "dead"] as const)
    .flatMap((state) => (states?.[state] ? plural(states[state], `${state} job`) : [])).join(" and ");
  if (!isFailing && !failed) return undefined;
  const { job, share, deadCount } = failure ?? {};
  const type = job ? typeOf(job) : id;
  const name = job && type === id ? shortened(type) : `Route ${shortened(id)}`;
  const sentences = [
    isFailing && failed && `It has ${failed}.`,
    type !== id && `A failed job has the type ${shortened(type)}.`,
    share,
    lacksWorker(route, activity) && noWorker.detail,
  ];
  return {
    tone: isFailing || states?.dead ? "bad" : "warn",
    title: `${name} ${isFailing ? `is ${word}` : `has ${failed}`}`,
    detail: sentences.filter(Boolean).join(" "),
    cause: causeOf(job?.attempts?.at(-1) ?? activity?.last_error, route),
    type,
    href: routeLink(id),
    jobHref: job && jobLink(job),
    deadHref: states?.dead ? link("jobs", { route: id, state: "dead" }) : undefined,
    dead: job?.reason && deadCount && deadCount === states?.dead ? { reason: job.reason, count: deadCount } : undefined,
  };
}

/** A due job that waits for a place is normal. It is a concern behind a failing job, or once it is late. */
export const isBlocked = ({ blocker, waiting_since }: LaneSummary, nowMs: number) =>
  waiting_since != null && (blocker?.state === "retrying" || nowMs - waiting_since >= lateMs);

/** `front` is the job that blocks the lane. It is absent if it was not read. */
export function laneConcern(lane: LaneSummary, front: Job | undefined, trouble: RouteTrouble): Concern {
  const { collection, key, blocker, waiting_count, waiting_since } = lane;
  const waits = `${plural(waiting_count, "job")} wait${waiting_count === 1 ? "s" : ""}`;
  const href = link("lanes", { q: key });
  if (isPaced(lane)) {
    const detail = `It runs ${limitsText(lane)}. Its next job has been due since ${absolute(waiting_since!)}.`;
    const title = `Lane ${shortened(key)} has a backlog, ${waits}`;
    return { tone: "warn", title, detail, cause: pacedLanes, type: front ? typeOf(front) : collection, href };
  }
  const isFailing = blocker?.state === "retrying";
  const name = front ? `${shortened(jobText(front))} is in front, and` : "The job in front";
  const sentences = [
    `Its next job in ${shortened(collection)} has been due since ${absolute(waiting_since!)}.`,
    isFailing && `${name} has failed ${plural(blocker.attempt_count, "attempt")}.`,
    blocker?.state === "claimed" && `${name} is running.`,
  ];
  return {
    tone: isFailing ? "bad" : "warn",
    title: `Lane ${shortened(key)} is blocked, ${waits}`,
    detail: sentences.filter(Boolean).join(" "),
    cause: (front && front.state !== "claimed" ? causeOfJob(front, trouble) : undefined) ?? blockedLanes,
    type: front ? typeOf(front) : collection,
    href,
    jobHref: isFailing ? jobLink({ collection, id: blocker.id }) : undefined,
  };
}

const causeOfJob = ({ attempts, route }: Job, { routes, causes }: RouteTrouble) =>
  causeOf(attempts?.at(-1), routes.get(route)) ?? causes.get(route);

/** Overdue schedules come first. One that is also failing is listed once, with its failure. A paused schedule is left
 * out, because somebody has already dealt with it. */
export function scheduleConcerns(checked: CheckedSchedule[], overdue: Schedule[], trouble: RouteTrouble): Concern[] {
  const failing = new Map(checked.filter(({ failure, state }) => failure && state !== "paused")
    .map((schedule) => [scheduleLink(schedule), schedule]));
  const missed = overdue.map((schedule) => {
    const failure = failing.get(scheduleLink(schedule))?.failure;
    failing.delete(scheduleLink(schedule));
    return scheduleConcern({ ...schedule, failure }, true, trouble);
  });
  return [
    ...missed,
    ...[...failing.values()].map((schedule) => scheduleConcern(schedule, false, trouble)),
    ...checked.filter(({ waiting_for, failure, overdue }) => waiting_for === "route" && !failure && !overdue)
      .map(pausedRouteConcern),
  ];
}

function pausedRouteConcern(schedule: Schedule): Concern {
  const title = `${scheduleSubject(schedule)} waits for its paused route`;
  return { tone: "warn", title, cause: paused, type: schedule.route, href: scheduleLink(schedule) };
}

function scheduleSubject(schedule: Schedule): string {
  const { type, label } = scheduleNaming(schedule);
  return `${shortened(type)}: ${label ? `schedule ${shortened(label)}` : "its schedule"}`;
}

function scheduleConcern(schedule: CheckedSchedule, isOverdue: boolean, trouble: RouteTrouble): Concern {
  const { failure, route } = schedule;
  const { type } = scheduleNaming(schedule);
  const ofRoute = failure?.isSkip ? undefined : trouble.causes.get(route);
  const cause = failure?.job ? causeOfJob(failure.job, trouble) : ofRoute;
  return {
    tone: "bad",
    title: `${scheduleSubject(schedule)} is ${isOverdue ? "overdue" : failureWord(schedule)}`,
    detail: [isOverdue && overdueText(schedule), failure?.text].filter(Boolean).join(" "),
    cause: cause ?? (failure && scheduleCause(failure.text)),
    type,
    href: scheduleLink(schedule),
    jobHref: failure?.job && jobLink(failure.job),
  };
}

/** The dead jobs get no concern of their own if those of their routes name them all. */
export const stateConcerns = ({ dead, unknown }: States, areDeadNamed: boolean, inDoubtCount: number): Concern[] => [
  ...when(dead && !areDeadNamed, {
    tone: "bad",
    title: `${plural(dead, "dead job")} in total`,
    detail: "The cluster has given up. Repair the cause, and then redrive.",
    href: link("jobs", { state: "dead" }),
  }),
  ...when(unknown > inDoubtCount, {
    tone: "bad",
    title: `${plural(unknown, "job")} with an unknown outcome`,
    detail: "They may have run. Check their effects before you redrive."
      + (inDoubtCount > 0 ? ` They include the ${plural(inDoubtCount, "job")} in doubt.` : ""),
    href: link("jobs", { state: "unknown" }),
  }),
];

export const doubtConcerns = (db: string, inDoubtCount: number): Concern[] => when(inDoubtCount, {
  tone: "bad",
  title: `${plural(inDoubtCount, "job")} in doubt`,
  detail: "They may have been cancelled or delivered before data was lost, so they wait until you decide. "
    + `Send them with "${tm("job redrive", [db], "--reason", inDoubt)}", `
    + `or end them with "${tm("job cancel", [db], "--reason", inDoubt)}".`,
  href: link("jobs", { state: "unknown", reason: inDoubt }),
});

export const limitConcerns = ({ usage, effective }: Database): Concern[] => ([
  ["unfinished jobs", usage.jobs, effective.jobs_max, count],
  ["stored bytes", usage.job_bytes, effective.job_bytes_max, bytes],
] as const).flatMap(([name, used, limit, text]) => when(used && limit && used > (1 - freeShareMin) * limit, {
  tone: "warn",
  title: `The database is near its limit of ${name}`,
  detail: `It has ${text(used ?? 0)} of ${text(limit ?? 0)}. At the limit, new jobs are refused.`,
  href: link("jobs"),
}));

/** Without the right to read the cluster, only its outages are shown. A mapped console shows all problems. The nodes
 * come first, because they are the cause of the rest. */
export function clusterConcerns(health: ClusterHealth, cluster?: Cluster | null): Concern[] {
  const planned = cluster?.nodes.filter((node) => node.planned) ?? [];
  const isOutage = health.status === "red";
  const hasStopped = health.problems.some(({ code }) => code === "vnodes_leaderless");

  // Each node has its own concerns, and one node alone is a deliberate choice.
  const hidden = ["nodes_down", "storage_full", ...(planned.length === 1 ? ["too_few_nodes"] : [])];
  const problems = health.problems.filter(({ status }) => status !== "green")
    .sort((a, b) => Number(b.code === "nodes_down") - Number(a.code === "nodes_down"));
  return [
    ...planned.flatMap((node) => nodeConcerns(node, hasStopped)),
    ...problems.flatMap(({ code, status, message }) => {
      const isBad = status === "red" || (isOutage && code === "nodes_down");
      const isShown = cluster ? !hidden.includes(code) : isBad || (isMapped && code !== "too_few_nodes");
      return when(isShown, { tone: isBad ? "bad" : "warn", title: message, href: link("cluster") });
    }),
  ];
}

function nodeConcerns(node: ClusterNode, hasStopped: boolean): Concern[] {
  const about = (tone: Concern["tone"], text: string, detail: string) =>
    ({ tone, title: `Node ${node.node_id} ${text}`, detail, href: link("cluster") });
  const skewMs = Math.abs(node.clock_skew_ms ?? 0);
  const low = node.disks.find((disk) => disk.free_bytes < freeShareMin * disk.size_bytes);
  const effect = hasStopped ? "Jobs have stopped." : "The other nodes run its jobs.";
  return [
    ...when(!node.alive, about("bad", "does not respond", `${effect} Start it again.`)),
    ...when(node.alive && !node.ready, about("warn", "is not ready", "Its /readyz has the reason.")),
    ...when(node.storage_full, about("bad", "accepts no new jobs", "Its storage is full. Make room, or add a node.")),
    ...when(low, about("warn", "is low on disk space", `The ${low?.name} disk has ${bytes(low?.free_bytes ?? 0)}.`)),
    ...when(skewMs > skewMsMax, about("warn", "has a wrong clock", `It differs by ${duration(skewMs)}.`)),
  ];
}
