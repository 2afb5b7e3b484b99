// Decides what needs attention. The thresholds are those of deploy/monitoring/alerts.yml.
import type { Cluster, ClusterHealth, ClusterNode, Database, LaneSummary, Schedule, States } from "../../api/types";
import { jobLink, link, routeLink, scheduleLink } from "../../state/address";
import { bytes, count, plural } from "../../text/numbers";
import { longReason } from "../../text/reasons";
import { absolute, duration, lateMs } from "../../text/times";
import { shortened } from "../../text/visible";
import { healthOf, lacksWorker, type RouteRow } from "../routes/health";
import { overdueText } from "../schedules/alert";
import type { CheckedSchedule } from "../schedules/failures";
import type { CommonFailure } from "./failures";

export const skewMsMax = 500;
export const freeShareMin = 0.1;

export interface Concern {
  tone: "bad" | "warn";
  title: string;
  detail?: string;
  /** The recipient or the worker has sent this text. */
  message?: string | null;
  href: string;
  /** This link leads to a job that has the problem. */
  jobHref?: string;
  /** This link leads to the dead jobs that the concern counts. */
  deadHref?: string;
}

/** A concern that exists only if its condition holds. */
const when = (condition: unknown, concern: Concern) => (condition ? [concern] : []);

/** The counts of a route include future jobs. So a missing worker is a concern only if the database has late jobs. */
export function routeConcerns(
  rows: RouteRow[], hasLateJobs: boolean, failures: (CommonFailure | undefined)[] = [],
): Concern[] {
  return rows.flatMap(({ id, route, activity, states }): Concern[] => {
    const { word, tone } = healthOf(route, activity);
    const [name, href] = [`Route ${shortened(id)}`, routeLink(id)];
    const title = `${name} is ${word}`;
    const waitingCount = states ? states.scheduled + states.retrying : 0;
    const waiting = waitingCount > 0 ? ` It has ${plural(waitingCount, "job")} to run, now or later.` : "";
    const worker = lacksWorker(route, activity) ? " No worker is connected." : "";
    if (word === "paused" && waiting) return [{ tone: "warn", title, detail: waiting, href }];
    if (word === "no worker" && waiting && hasLateJobs) {
      return [{ tone: "warn", title: `${name} has no worker`, detail: worker + waiting, href }];
    }
    const failed = (["retrying", "dead"] as const)
      .flatMap((state) => (states?.[state] ? plural(states[state], `${state} job`) : [])).join(" and ");
    const { job, share } = failures.find((failure) => failure?.job.route === id) ?? {};
    const error = job?.attempts?.at(-1) ?? (tone === "bad" ? activity?.last_error : undefined);
    const detail = [longReason(error ?? {}), share].filter(Boolean).join(" ") + worker;
    const deadHref = states?.dead ? link("jobs", { route: id, state: "dead" }) : undefined;
    const shared = { message: error?.message, href, jobHref: job && jobLink(job), deadHref };
    return tone === "bad" ? [{ ...shared, tone, title, detail: (failed && `It has ${failed}. `) + detail }]
      : when(failed, { ...shared, tone: states?.dead ? "bad" : "warn", title: `${name} has ${failed}`, detail });
  });
}

/** A due job that waits for a place is normal. It is a concern behind a failing job, or once it is late. */
export const laneConcerns = (lanes: LaneSummary[], nowMs: number): Concern[] =>
  lanes.flatMap(({ collection, key, blocker, waiting_count, waiting_since }): Concern[] => {
    const isFailing = blocker?.state === "retrying";
    if (waiting_since == null || (!isFailing && nowMs - waiting_since < lateMs)) return [];
    const cause = isFailing ? ` The job in front has failed ${plural(blocker.attempt_count, "attempt")}.` : "";
    return [{
      tone: isFailing ? "bad" : "warn",
      title: `Lane ${shortened(key)} is blocked, ${plural(waiting_count, "job")} wait${waiting_count === 1 ? "s" : ""}`,
      detail: `Its next job in ${shortened(collection)} has been due since ${absolute(waiting_since)}.${cause}`,
      href: link("lanes"),
      jobHref: isFailing ? jobLink({ collection, id: blocker.id }) : undefined,
    }];
  });

/** Overdue schedules come first. One that is also failing is listed once, with its failure. */
export function scheduleConcerns(schedules: CheckedSchedule[], overdue: Schedule[]): Concern[] {
  const failing = new Map(failureConcerns(schedules).map((concern) => [concern.href, concern]));
  const missed = overdue.map((schedule): Concern => {
    const href = scheduleLink(schedule);
    const { detail = "", message } = failing.get(href) ?? {};
    const title = `Schedule ${shortened(schedule.id)} is overdue`;
    failing.delete(href);
    return { tone: "bad", title, detail: `${overdueText(schedule)} ${detail}`, message, href };
  });
  return [...missed, ...failing.values()];
}

/** A paused schedule is left out, because somebody has already dealt with it. */
const failureConcerns = (schedules: CheckedSchedule[]): Concern[] =>
  schedules.flatMap(({ failure, ...schedule }) => !failure || schedule.state === "paused" ? [] : {
    tone: "bad",
    title: `Schedule ${shortened(schedule.id)} is failing`,
    detail: `${failure.text} ${longReason(failure.job?.attempts?.at(-1) ?? {})}`,
    message: failure.job?.attempts?.at(-1)?.message,
    href: scheduleLink(schedule),
  });

/** The dead jobs get no concern of their own if those of their routes name them all. */
export const stateConcerns = ({ dead, unknown }: States, areDeadNamed: boolean): Concern[] => [
  ...when(dead && !areDeadNamed, {
    tone: "bad",
    title: `${plural(dead, "dead job")} in total`,
    detail: "The cluster has given up. Repair the cause, and then redrive.",
    href: link("jobs", { state: "dead" }),
  }),
  ...when(unknown, {
    tone: "bad",
    title: `${plural(unknown, "job")} with an unknown outcome`,
    detail: "They may have run. Check their effects before you redrive.",
    href: link("jobs", { state: "unknown" }),
  }),
];

export const limitConcerns = ({ usage, effective }: Database): Concern[] => ([
  ["unfinished jobs", usage.jobs, effective.jobs_max, count],
  ["stored bytes", usage.job_bytes, effective.job_bytes_max, bytes],
] as const).flatMap(([name, used, limit, text]) => when(used && limit && used > (1 - freeShareMin) * limit, {
  tone: "warn",
  title: `The database is near its limit of ${name}`,
  detail: `It has ${text(used ?? 0)} of ${text(limit ?? 0)}. At the limit, new jobs are refused.`,
  href: link("jobs"),
}));

/** Without the right to read the cluster, only its outages are shown. */
export function clusterConcerns(health: ClusterHealth, cluster?: Cluster | null): Concern[] {
  const planned = cluster?.nodes.filter((node) => node.planned) ?? [];

  // Each node has its own concerns, and one node alone is a deliberate choice.
  const hidden = ["nodes_down", "storage_full", ...(planned.length === 1 ? ["too_few_nodes"] : [])];
  return [
    ...health.problems.flatMap(({ code, status, message }) => when(
      status === "red" || (cluster && !hidden.includes(code)),
      { tone: status === "red" ? "bad" : "warn", title: message, href: link("cluster") })),
    ...planned.flatMap(nodeConcerns),
  ];
}

function nodeConcerns(node: ClusterNode): Concern[] {
  const about = (tone: Concern["tone"], text: string, detail: string) =>
    ({ tone, title: `Node ${node.node_id} ${text}`, detail, href: link("cluster") });
  const skewMs = Math.abs(node.clock_skew_ms ?? 0);
  const low = node.disks.find((disk) => disk.free_bytes < freeShareMin * disk.size_bytes);
  return [
    ...when(!node.alive, about("bad", "does not respond", "Start it again. A second failure would delay jobs.")),
    ...when(node.alive && !node.ready, about("warn", "is not ready", "Its /readyz has the reason.")),
    ...when(node.storage_full, about("bad", "accepts no new jobs", "Its storage is full. Make room, or add a node.")),
    ...when(low, about("warn", "is low on disk space", `The ${low?.name} disk has ${bytes(low?.free_bytes ?? 0)}.`)),
    ...when(skewMs > skewMsMax, about("warn", "has a wrong clock", `It differs by ${duration(skewMs)}.`)),
  ];
}
