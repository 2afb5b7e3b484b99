// This module converts between the alert of a schedule and its texts.
import type { Schedule, SchedulePatch } from "../../api/types";
import { FieldError, type FormValues, readField, touchedNames } from "../../text/forms";
import { absolute, exactDuration } from "../../text/times";
import { parseDuration } from "../../text/typed";

export const alertTextsOf = (schedule?: Schedule) => ({
  alert_after: schedule?.alert ? exactDuration(schedule.alert.after_ms) : "",
  alert_route: schedule?.alert?.route ?? "",
  alert_recovery: schedule?.alert?.on_recovery ? "on" : "",
});

/** Returns no field unless the user has edited the alert. */
export function alertChangeOf(values: FormValues, schedule?: Schedule): Pick<SchedulePatch, "alert"> {
  if (touchedNames(values, alertTextsOf(schedule)).length === 0) return {};
  const [after, route] = [readField(values, "alert_after", parseDuration), values.alert_route];

  // Older nodes refuse the field, so it is sent only if it is on.
  const recovery = values.alert_recovery ? { on_recovery: true } : {};
  if (after !== undefined && route) return { alert: { after_ms: after, route, ...recovery } };
  if (after !== undefined || route || (values.alert_recovery && !schedule?.alert?.on_recovery)) {
    const missing = after === undefined ? "alert_after" : "alert_route";
    throw new FieldError(missing, "An alert needs both its time and its route. For no alert, clear both.");
  }
  return { alert: null };
}

export function overdueText({ overdue_since, last_success_at }: Schedule): string {
  const success = last_success_at ? `Its last success was at ${absolute(last_success_at)}.` : "It has had no success.";
  return `It has missed its deadline at ${absolute(overdue_since ?? 0)}. ${success}`;
}
