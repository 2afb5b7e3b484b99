// This module converts between the fields of a route and the texts of its form.
import { noTimeout, type Route, type RoutePatch } from "../../api/types";
import { FieldError, flagText, type FormValues, readField, touchedNames } from "../../text/forms";
import { exactDuration } from "../../text/times";
import { parseCount, parseDuration } from "../../text/typed";
import { hoursChangeOf, hoursTextsOf } from "./hours";

const webhookNumbers = [
  { name: "concurrency", label: "Open requests, at most", empty: "no limit" },
  { name: "rate_per_s", label: "Requests a second, at most", empty: "no limit" },
  { name: "timeout_ms", label: "Timeout", empty: "10s" },
] as const;

const pullNumbers = [
  { name: "lease_ms", label: "First lease", empty: "5s" },
  { name: "concurrency", label: "Running jobs, at most", empty: "no limit" },
  { name: "rate_per_s", label: "Jobs a second, at most", empty: "no limit" },
  { name: "timeout_ms", label: "Timeout", empty: "1h" },
] as const;

const retryNumbers = [
  { name: "attempts_max", label: "Failures until dead", empty: "1000" },
  { name: "retry_for_ms", label: "Retry for", empty: "3d" },
  { name: "backoff_initial_ms", label: "First pause, at most", empty: "1s" },
  { name: "backoff_max_ms", label: "Longest pause", empty: "10m" },
] as const;

export const numbersOf = (isPull: boolean) => [...(isPull ? pullNumbers : webhookNumbers), ...retryNumbers];

const isDuration = (name: string) => name.endsWith("_ms");

export const noLimitText = "none";

export function textOf(name: string, value?: number | null): string {
  if (!value) return "";
  if (name === "timeout_ms" && value === noTimeout) return noLimitText;
  return isDuration(name) ? exactDuration(value) : String(value);
}

function valueOf(name: string, text: string): number | string {
  if (name === "timeout_ms" && text.toLowerCase() === noLimitText) return noTimeout;
  if (isDuration(name)) return parseDuration(text);
  return numbersOf(false).some((number) => number.name === name) ? parseCount(text) : text;
}

const flags = ["prefer_new", "keep_delivered", "keep_responses"];

/** A pull route refuses the fields of a webhook. */
const settingTextsOf = (isPull: boolean, route?: Route): FormValues => ({
  ...Object.fromEntries(numbersOf(isPull).map(({ name }) => [name, textOf(name, route?.[name])])),
  mode: route?.mode ?? "",
  on_dead: route?.on_dead ?? "",
  prefer_new: flagText(route?.prefer_new),
  keep_delivered: flagText(route?.keep_delivered),
  ...(!isPull && {
    webhook_url: route?.webhook_url ?? "", method: route?.method ?? "", keep_responses: flagText(route?.keep_responses),
  }),
});

/** Returns the texts of all fields that a conflict message can show. */
export const routeTextsOf = (route: Route): FormValues => ({
  ...settingTextsOf(route.type === "pull", route),
  ...hoursTextsOf(route.hours),
  state: route.paused ? "paused" : "not paused",
  headers: route.headers?.map(({ name }) => name).join(", ") ?? "",
  signing_secrets: String(route.secret_count ?? 0),
});

/** Returns only the edited settings. An emptied field becomes null, which restores its default. */
export function changesOf(values: FormValues, isPull: boolean, route?: Route): RoutePatch {
  const settings = touchedNames(values, settingTextsOf(isPull, route)).map((name) =>
    [name, flags.includes(name) ? name in values : readField(values, name, (text) => valueOf(name, text)) ?? null]);
  return { ...Object.fromEntries(settings), ...hoursChangeOf(values, route?.hours) };
}

/** The console cannot read credentials. A header without a value stays as it is. */
export function headersOf(values: FormValues, route?: Route): RoutePatch["headers"] {
  if (!Object.entries(values).some(([name, text]) => text && name.startsWith("header_"))) return undefined;
  const kept = (route?.headers ?? [])
    .map(({ name }) => ({ name, value: values[`header_of_${name}`] || undefined }))
    .filter(({ name }) => !values[`header_without_${name}`]);
  const { header_name: name = "", header_value: value } = values;
  return name || value ? [...kept, { name, value }] : kept;
}

/** A null keeps the newest secret. */
export function secretsOf({ secret, drop_secret, drop_secrets }: FormValues, route?: Route): RoutePatch["secrets"] {
  const drops = Boolean(drop_secret || drop_secrets);
  if (secret && route?.secret_count === 2 && !drops) {
    throw new FieldError("secret", "A route has at most two secrets. To add this one, also remove the older one.");
  }
  const kept = route?.secret_count && !drop_secrets ? [null] : [];
  return secret ? [secret, ...kept] : drops ? kept : undefined;
}
