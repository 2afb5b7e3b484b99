// One cause often shows in several routes, schedules and lanes. Now puts them into one box.
import type { Attempt, Route } from "../../api/types";
import { link } from "../../state/address";
import { sum } from "../../text/numbers";
import { longReason, type Outcome, shortReason } from "../../text/reasons";
import { shortened } from "../../text/visible";
import type { Concern } from "./concerns";

const namedTypeCountMax = 3;

export interface Cause {
  key: string;
  /** The class of a worker's error. A route's last error does not have it. */
  errorType?: string | null;
  /** Completes a title that begins with one type, and one that begins with several. */
  verbs: [string, string];
  detail?: string;
  /** A few words for the detail, such as "HTTP 500". */
  short?: string;
  /** The recipient or the worker has sent this text. */
  message?: string | null;
}

export const noWorker: Cause =
  { key: "no worker", verbs: ["has no worker", "have no worker"], detail: "No worker is connected." };

export const paused: Cause = { key: "paused", verbs: ["is paused", "are paused"] };

export const blockedLanes: Cause = { key: "lanes", verbs: ["has blocked lanes", "have blocked lanes"] };

export const pacedLanes: Cause =
  { key: "gaps", verbs: ["has lanes with a backlog", "have lanes with a backlog"] };

export const scheduleCause = (text: string): Cause =>
  ({ key: text, verbs: ["has failing schedules", "have failing schedules"] });

type Failed = Outcome & Pick<Attempt, "error_type">;

/** Leaves out what differs from job to job, like the reason of a dead job: later lines, and words with a digit or @. */
export function errorKeyOf({ status, error, message }: Outcome): string {
  const words = status ? [] : (message ?? "").split("\n")[0]!.trim().split(/\s+/);
  const isCode = (index: number) => /^(status|code)\W*$/i.test(words[index - 1] ?? "");
  return [status, error, ...words.map((word, index) => (/[\d@]/.test(word) && !isCode(index) ? "*" : word))].join(" ");
}

/** The same error of two recipients has two causes. Workers have no address, and usually share their application. */
export function causeOf(failed: Failed | null | undefined, route?: Route): Cause | undefined {
  if (!failed?.error) return undefined;
  const recipient = /^\w+:\/\/[^/?#]*/.exec(route?.webhook_url ?? "")?.[0];
  return {
    key: `${recipient} ${errorKeyOf(failed)}`,
    errorType: failed.error_type,
    verbs: ["has failures", "fail with the same error"],
    detail: longReason(failed),
    short: failed.error === "worker" ? undefined : shortReason(failed),
    message: failed.message,
  };
}

const isSame = (a?: Cause, b?: Cause) =>
  a && b && a.key === b.key && (!a.errorType || !b.errorType || a.errorType === b.errorType);

/** Replaces the concerns that share a cause with one concern, which has them as its parts. */
export function groupByCause(concerns: Concern[], deadByReason?: Map<string, number>): Concern[] {
  const groups: Concern[][] = [];
  for (const concern of concerns) {
    const group = groups.find((parts) => parts.every(({ cause }) => isSame(cause, concern.cause)));
    if (group) group.push(concern);
    else groups.push([concern]);
  }
  return groups.map((parts) =>
    (parts.length === 1 ? parts[0]! : { ...joined(parts), ...deadOf(parts, deadByReason) }));
}

/**
 * A filter cannot name several routes. So a group of concerns gets one link only if a search by its reason returns
 * exactly its dead jobs.
 */
function deadOf(parts: Concern[], deadByReason?: Map<string, number>): Pick<Concern, "deadHref"> {
  const all = parts.filter(({ deadHref }) => deadHref).map(({ dead }) => dead);
  const reason = all[0]?.reason;
  const isExact = reason && all.every((dead) => dead?.reason === reason)
    && deadByReason?.get(reason) === sum(all.map((dead) => dead!.count));
  return isExact ? { deadHref: link("jobs", { reason, state: "dead" }) } : {};
}

function joined(parts: Concern[]): Concern {
  const { cause, href } = parts[0]!;
  const types = [...new Set(parts.flatMap(({ type }) => type ?? []))].sort().map(shortened);
  const named = types.length > namedTypeCountMax
    ? [...types.slice(0, namedTypeCountMax - 1), `${types.length - namedTypeCountMax + 1} more types`]
    : types;
  return {
    tone: parts.some(({ tone }) => tone === "bad") ? "bad" : "warn",
    title: `${new Intl.ListFormat("en-GB").format(named)} ${cause!.verbs[types.length === 1 ? 0 : 1]}`,
    cause,
    href: parts.find(({ jobHref }) => jobHref)?.jobHref ?? href,
    jobHref: parts.find(({ jobHref }) => jobHref)?.jobHref,
    parts,
  };
}
