import { ok, rest } from "../../api/client";
import {
  countByRoute, countJobs, inBatches, readCluster, readHealth, readJob, readLanes, readOverdueSchedules, readRoutes,
  readSchedules,
} from "../../api/reads";
import type { Activity, States } from "../../api/types";
import { Card, Failure, Note } from "../../parts/basics";
import { link } from "../../state/address";
import { now } from "../../state/clock";
import { type Live, useLive } from "../../state/live";
import { hasScope } from "../../state/session";
import { queryOf } from "../../text/filter";
import { plural } from "../../text/numbers";
import { duration, lateMs } from "../../text/times";
import { inDoubt } from "../jobs/doubts";
import { routeRows } from "../routes/health";
import { CutOffNote, cutOffText } from "../schedules/CutOffNote";
import { checkSchedules } from "../schedules/failures";
import { withoutReminders } from "../schedules/reminders";
import { groupByCause } from "./causes";
import { ConcernList } from "./ConcernList";
import {
  clusterConcerns, type Concern, doubtConcerns, isBlocked, laneConcern, limitConcerns, routeConcern, scheduleConcerns,
  stateConcerns,
} from "./concerns";
import { deletedRouteConcern, findDeleted, unlistedRoutesOf } from "./deleted";
import { countDeadByReason, failureFilterOf, findCommonFailure } from "./failures";
import { closedRoutesOf, countLate, overdueFilter } from "./late";

/** The console reads the failed jobs of this many routes, and the first job of this many blocked lanes. */
const readRouteCountMax = 40;
const readLaneCountMax = 20;

const laneCountMax = 100;
const scheduleCountMax = 1_000;

const expiredFilter = { state: "expired", finished_from: "-1h" };

async function countDoubts(db: string, signal: AbortSignal): Promise<number> {
  const params = { path: { db }, query: { state: "unknown", reason: inDoubt } };
  return (await ok(rest.GET("/count/{db}", { params, signal }))).total;
}

interface Props {
  db: string;
  activity: Live<Activity>;
  states: Live<{ states: States }>;
}

export function Attention({ db, activity, states }: Props) {
  const routes = useLive((signal) => readRoutes(db, signal), [db], 10_000);
  const byRoute = useLive((signal) => countByRoute(db, signal), [db], 5_000);
  const expired = useLive((signal) => countJobs(db, queryOf(expiredFilter), signal), [db], 10_000);
  const params = { path: { db } };
  const limits = useLive((signal) => ok(rest.GET("/database/{db}", { params, signal })), [db], 30_000);
  const cluster = useLive(async (signal) => (hasScope("cluster:read") ? readCluster(signal) : null), [], 5_000);
  const health = useLive(readHealth, [], 5_000);
  const cutOff = cutOffText(health.value);
  const schedules = useLive(async (signal) => {
    const page = await readSchedules(db, scheduleCountMax, signal, undefined, withoutReminders);
    const { items, isPartial } = await checkSchedules(page.items, signal);
    return { items, isPartial: isPartial || Boolean(page.cursor) };
  }, [db, cutOff], 60_000);
  const missed = useLive((signal) => readOverdueSchedules(db, signal), [db], 10_000);
  const lanes = useLive((signal) => readBlockedLanes(db, signal), [db], 10_000);
  const unknownCount = states.value?.states.unknown ?? 0;
  const doubts = useLive(async (signal) => (unknownCount ? countDoubts(db, signal) : 0), [db, unknownCount], 30_000);

  const rows = routeRows(routes.value?.routes, activity.value?.routes, byRoute.value);
  const closed = routes.value && byRoute.value && closedRoutesOf(rows);
  const overdue = useLive(async (signal) => closed && countLate(db, closed, signal), [db, closed], 5_000);
  const unlisted = unlistedRoutesOf(routes.value, byRoute.value);
  const deleted = useLive((signal) => findDeleted(db, unlisted, signal), [db, unlisted], 10_000);

  // A job has its reason for as long as it is stored, whereas the activity covers only an hour.
  const filters = rows.filter(({ states }) => states?.retrying || states?.dead).slice(0, readRouteCountMax)
    .sort((a, b) => a.id.localeCompare(b.id)).map(failureFilterOf);
  const failures = useLive(
    (signal) => inBatches(filters, (filter) => findCommonFailure(db, filter, signal)), [db, filters], 15_000);
  const byId = new Map(rows.map((row) => {
    const failure = failures.value?.find((found) => found?.job.route === row.id);
    return [row.id, routeConcern(row, Boolean(overdue.value?.total), failure)];
  }));
  const trouble = {
    routes: new Map(rows.map(({ id, route }) => [id, route])),
    causes: new Map([...byId].map(([id, concern]) => [id, concern?.cause])),
  };
  const ofRoutes = [...byId.values()].filter((concern) => concern !== undefined);
  const deadRouteCount = [...byRoute.value?.values() ?? []].filter(({ dead }) => dead > 0).length;
  const hasSeveral = deadRouteCount > 1;
  const reasons = useLive(
    async (signal) => (hasSeveral ? countDeadByReason(db, signal) : null), [db, hasSeveral], 15_000);
  const areDeadNamed = deadRouteCount > 0 && ofRoutes.filter(({ deadHref }) => deadHref).length === deadRouteCount;
  const blocked = (lanes.value ?? []).map(({ lane, front }) => laneConcern(lane, front, trouble));

  // The database's own entries are more specific than the cluster's totals.
  const problems = health.value?.problems.filter(({ code }) => code !== "jobs_in_doubt") ?? [];
  const concerns: Concern[] = [
    ...(health.value ? clusterConcerns({ ...health.value, problems }, cluster.value) : []),
    ...(deleted.value ?? []).map((id) => deletedRouteConcern(id, byRoute.value?.get(id))),
    ...groupByCause([
      ...ofRoutes,
      ...scheduleConcerns(schedules.value?.items ?? [], missed.value?.items ?? [], trouble),
      ...blocked,
    ], reasons.value ?? undefined),
    ...(blocked.length === laneCountMax ? [moreLanes()] : []),
    ...doubtConcerns(db, doubts.value ?? 0),
    ...(states.value ? stateConcerns(states.value.states, areDeadNamed, doubts.value ?? 0) : []),
    ...(overdue.value?.total ? [lateJobs(overdue.value, blocked.length > 0, Boolean(closed?.length))] : []),
    ...(overdue.value === null ? [uncounted()] : []),
    ...expiredJobs(activity.value, expired.value),
    ...(limits.value ? limitConcerns(limits.value) : []),
    ...(activity.value?.complete === false ? [incomplete()] : []),
  ].sort((a, b) => a.tone.localeCompare(b.tone));

  // The absence of concerns is good news only if every check has a result.
  const checks: Live<unknown>[] = [
    activity, states, routes, byRoute, overdue, expired, limits, cluster, health, schedules, missed, lanes, failures,
    doubts, reasons, deleted,
  ];
  const error = checks.find((check) => check.error)?.error;
  const failure = error && <Failure error={error}> Some checks failed, so this may be old or incomplete.</Failure>;

  // An outage is the cause of the failed checks, so it comes before them.
  const isOutage = health.value?.status === "red" && !health.error;
  const namesCutOff = schedules.value?.items.some(({ waiting_for }) => waiting_for === "route_deleted");
  return (
    <>
      {!isOutage && failure}
      {concerns.length > 0 ? <Card title="Needs attention"><ConcernList concerns={concerns} /></Card>
        : error ? null
        : checks.some((check) => check.value === undefined) ? <div class="note plain loading">Checking…</div>
        : routes.value?.routes.length === 0 ? (
          <Note tone="busy">This database has no routes yet. <a href={link("routes")}>Create the first one.</a></Note>
        ) : schedules.value?.isPartial || cutOff ? (
          <Note tone="good">No route is failing, and no job is dead or late.</Note>
        ) : (
          <Note tone="good">Nothing needs attention: no route or schedule is failing, and no job is dead or late.</Note>
        )}
      {isOutage && failure}
      {cutOff && schedules.value && !namesCutOff && <CutOffNote text={cutOff} />}
      {schedules.value?.isPartial && (
        <Note tone="plain">
          Only some of the <a href={link("schedules")}>schedules</a> were checked, so others may be failing.
        </Note>
      )}
    </>
  );
}

/** Only the job in front of a lane has its type and the reason for its failure. */
async function readBlockedLanes(db: string, signal: AbortSignal) {
  const all = await readLanes(db, laneCountMax, signal);
  const blocked = all.lanes.filter((lane) => isBlocked(lane, now()));
  const fronts = await inBatches(blocked.slice(0, readLaneCountMax), async ({ collection, blocker }) =>
    blocker && readJob(db, collection, blocker.id, signal));
  return blocked.map((lane, index) => ({ lane, front: fronts[index] ?? undefined }));
}

interface Count {
  total: number;
  exact: boolean;
}

const lateJobs = ({ total, exact }: Count, hasBlockedLanes: boolean, hasClosedRoutes: boolean): Concern => ({
  tone: "warn",
  title: `${exact ? "" : "At least "}${plural(total, "late job")}`,
  detail: `Due for more than ${duration(lateMs)}. ` + (hasBlockedLanes
    ? "They include the due jobs that wait in lanes."
    : "They may wait for an exclusive job, or their route may be paused, held, at its limit or without a worker.")
    + (hasClosedRoutes ? " Their list also has the due jobs of closed routes, which are not counted here." : ""),
  href: link("jobs", overdueFilter),
});

const moreLanes = (): Concern => ({
  tone: "warn",
  title: "Further lanes may be blocked",
  detail: `This list has only the ${laneCountMax} lanes that have waited longest.`,
  href: link("lanes"),
});

const uncounted = (): Concern => ({
  tone: "warn",
  title: "The late jobs were not counted",
  detail: "Too many routes are closed, or too many jobs wait for an opening.",
  href: link("jobs", overdueFilter),
});

/** Each figure can be too low: a schedule keeps only its last jobs, and a node forgets its count when it restarts. */
function expiredJobs(activity?: Activity, stored: Count = { total: 0, exact: true }): Concern[] {
  const counted = activity?.expired ?? 0;
  const total = Math.max(counted, stored.total);
  const isExact = counted >= stored.total;
  const kept = stored.exact && stored.total < total ? " Some of them are no longer stored." : "";
  return total === 0 ? [] : [{
    tone: "warn",
    title: `${isExact ? "" : "At least "}${plural(total, "job")} expired in the last hour`,
    detail: `They did not succeed in time.${kept}`,
    href: link("jobs", expiredFilter),
  }];
}

const incomplete = (): Concern => ({
  tone: "warn",
  title: "The figures of the last hour may be incomplete",
  detail: "A node did not respond, has crashed or left in this hour, or tracks too many routes.",
  href: link("cluster"),
});
