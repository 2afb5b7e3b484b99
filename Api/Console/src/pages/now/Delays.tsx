import type { RouteForecast } from "../../api/types";
import { Card } from "../../parts/basics";
import { routeLink } from "../../state/address";
import { count, plural } from "../../text/numbers";
import { absolute, duration } from "../../text/times";
import { shortened } from "../../text/visible";
import { ConcernList } from "./ConcernList";
import type { Concern } from "./concerns";
import type { Due } from "./due";

/** Lists the routes whose rate or hours will delay jobs. A paused route already needs attention. */
export function Delays({ span, due: { routes, routes_omitted, exact } }: { span: string; due: Due }) {
  const delayed = routes
    .filter(({ paused, estimate }) => !paused && (estimate.over_rate_from != null || estimate.outside_hours > 0))
    .sort((a, b) => waitOf(b) - waitOf(a));
  return delayed.length === 0 ? null : (
    <Card title={`Expected delays ${span}`}>
      <small>
        These are estimates{exact ? "" : " from a sample"}. They assume one attempt for each job.
        {routes_omitted ? ` They leave out ${plural(routes_omitted, "route")}.` : ""}
      </small>
      <ConcernList concerns={delayed.map(concernOf)} />
    </Card>
  );
}

const waitOf = ({ estimate }: RouteForecast) => estimate.wait_max_ms ?? Number.MAX_SAFE_INTEGER;

const leftOutNames: Record<string, string> = {
  lanes: "the limits and gaps of lanes",
  recipient: "the speed of the recipient",
  workers: "the speed of the workers",
  concurrency: "the route's concurrency",
  claims_max: "the database's limit of running jobs",
  prefer_new: "that the newest jobs start first",
  expiry: "the expiry of jobs",
  overlap: "the overlap of schedules",
  new_jobs: "jobs that are created later",
};

function concernOf({ id, rate_per_s, estimate }: RouteForecast): Concern {
  const { over_rate_from, outside_hours, outside_hours_from, wait_max_ms, backlog_ends_at, left_out } = estimate;
  const rate = count(rate_per_s ?? 0);
  const leftOut = new Intl.ListFormat("en-GB").format((left_out ?? []).map((cause) => leftOutNames[cause] ?? cause));
  const sentences = [
    over_rate_from && `From ${absolute(over_rate_from)}, jobs will wait for its limit of ${rate} a second.`,
    outside_hours_from
      && `From ${absolute(outside_hours_from)}, ${plural(outside_hours, "job")} will wait for an opening.`,
    wait_max_ms && `By its rate and hours alone, the longest wait is ${duration(wait_max_ms)}.`,
    backlog_ends_at && `The last delayed job would then start at ${absolute(backlog_ends_at)}.`,
    wait_max_ms == null && "The route needs more than a year for its jobs.",
    leftOut && `Jobs may wait longer or expire, because this leaves out ${leftOut}.`,
  ];
  return {
    tone: "warn",
    title: `Route ${shortened(id)} ${over_rate_from ? "will exceed its rate" : "has jobs outside its hours"}`,
    detail: sentences.filter(Boolean).join(" "),
    href: routeLink(id),
  };
}
