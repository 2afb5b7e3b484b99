// This module converts between the alert of a schedule and its texts.
import type { Schedule, SchedulePatch } from "../../api/types";
import type { FormValues } from "../../parts/Dialog";
import { absolute, exactDuration, parseDuration } from "../../text/times";

export const alertTextsOf = (schedule?: Schedule) => ({
  alert_after: schedule?.alert ? exactDuration(schedule.alert.after_ms) : "",
  alert_route: schedule?.alert?.route ?? "",
  alert_recovery: schedule?.alert?.on_recovery ? "on" : "",
});

/** Returns no field unless the user has edited the alert. */
export function alertChangeOf(values: FormValues, schedule?: Schedule): Pick<SchedulePatch, "alert"> {
  if (Object.entries(alertTextsOf(schedule)).every(([name, text]) => (values[name] ?? "") === text)) return {};
  const { alert_after: after, alert_route: route } = values;

  // Older nodes refuse the field, so it is sent only if it is on.
  const recovery = values.alert_recovery ? { on_recovery: true } : {};
  if (after && route) return { alert: { after_ms: parseDuration(after), route, ...recovery } };
  if (after || route || (values.alert_recovery && !schedule?.alert?.on_recovery)) {
    throw new Error("An alert needs both its time and its route. For no alert, clear both.");
  }
  return { alert: null };
}

export function overdueText({ overdue_since, last_success_at }: Schedule): string {
  const success = last_success_at ? `Its last success was at ${absolute(last_success_at)}.` : "It has had no success.";
  return `It has missed its deadline at ${absolute(overdue_since ?? 0)}. ${success}`;
}
