import { useState } from "preact/hooks";
import { ifMatch, ok, rest } from "../../api/client";
import { noTimeout, type Route, type RoutePatch } from "../../api/types";
import { Check, Choice, Dialog, Field, type FormValues } from "../../parts/Dialog";
import { go, link } from "../../state/address";
import { exactDuration, parseDuration } from "../../text/times";
import { hoursChangeOf } from "./hours";
import { HoursFields } from "./OpeningHours";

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

const numbersOf = (isPull: boolean) => [...(isPull ? pullNumbers : webhookNumbers), ...retryNumbers];

const isDuration = (name: string) => name.endsWith("_ms");

const noLimitText = "none";

function textOf(name: string, value?: number | null): string {
  if (!value) return "";
  if (name === "timeout_ms" && value === noTimeout) return noLimitText;
  return isDuration(name) ? exactDuration(value) : String(value);
}

/** An empty field is sent as null, which restores its default. */
function valueOf(name: string, text?: string): number | null {
  if (!text) return null;
  if (name === "timeout_ms" && text.toLowerCase() === noLimitText) return noTimeout;
  return isDuration(name) ? parseDuration(text) : Number(text);
}

/** Edits a route, or creates one if there is none. */
export function RouteDialog({ db, route }: { db: string; route?: Route }) {
  const [isPull, setIsPull] = useState(route?.type === "pull");
  const submit = async (values: FormValues) => {
    // A pull route refuses the fields of a webhook.
    const webhook = isPull ? {} : webhookOf(values, route);
    const body = { ...settingsOf(values, isPull), ...hoursChangeOf(values, route?.hours), ...webhook };
    const type = isPull ? "pull" : "REST";
    const { id } = await ok(route
      ? rest.PATCH("/route/{db}/{id}", { params: { path: { db, id: route.id }, header: ifMatch(route.version) }, body })
      : rest.POST("/route/{db}", { params: { path: { db } }, body: { ...body, id: values.id, type } }));
    if (!route) go(link("route", { db, id }));
    return "The route is saved. All nodes use it now.";
  };
  return (
    <Dialog title={route ? `Edit the route ${route.id}` : "New route"} confirm="Save" onSubmit={submit}>
      {!route && <Field label="Id" name="id" required />}
      {!route && (
        <Choice label="Type" name="type" options={["REST", "pull"]} initial="REST"
          onChange={(type) => setIsPull(type === "pull")} />
      )}
      {isPull ? <p class="muted">Workers fetch the jobs of a pull route.</p> : (
        <Field label="Address" name="webhook_url" type="url" required defaultValue={route?.webhook_url}
          placeholder="https://shop.example/hooks/timeout" />
      )}
      <div class="fields">
        {!isPull && (
          <Choice label="Method" name="method" options={["POST", "PUT", "PATCH"]} initial={route?.method ?? "POST"} />
        )}
        <Choice label="Mode" name="mode" options={["at_least_once", "at_most_once"]}
          initial={route?.mode ?? "at_least_once"} />
        {numbersOf(isPull).map(({ name, label, empty }) => (
          <Field key={name} label={label} name={name} defaultValue={textOf(name, route?.[name])} placeholder={empty}
            pattern={isDuration(name) ? undefined : "[0-9]+"}
            hint={isPull && name === "timeout_ms" && `Type ${noLimitText} for no time limit.`} />
        ))}
        <Field label="Route to notify of dead jobs" name="on_dead" placeholder="none"
          defaultValue={route?.on_dead ?? ""} />
      </div>
      <HoursFields hours={route?.hours} />
      <Check name="prefer_new" isOn={route?.prefer_new}>After an interruption, start the newest jobs first</Check>
      {!isPull && (
        <Check name="keep_responses" isOn={route?.keep_responses}>
          Keep failed responses
          <small>Everyone who can read jobs sees their first 1 KiB, which can reveal internal details.</small>
        </Check>
      )}
      <Check name="keep_delivered" isOn={route?.keep_delivered}>
        Keep succeeded jobs (keep_delivered)
        <small>Their data and attempts stay until their retention ends, and you can replay them.</small>
      </Check>
      {!isPull && <Credentials route={route} />}
    </Dialog>
  );
}

const Credentials = ({ route }: { route?: Route }) => (
  <details>
    <summary>Headers and signing secrets</summary>
    {route?.headers?.map(({ name }, index) => (
      <div class="fields">
        <Field label={name} name={`header_${index}`} placeholder="unchanged" />
        <Check name={`remove_${index}`}>Remove {name}</Check>
      </div>
    ))}
    <div class="fields">
      <Field label="New header" name="header_name" placeholder="e.g. Authorization" />
      <Field label="Its value" name="header_value" />
    </div>
    <Field label="New signing secret" name="secret" placeholder="whsec_…"
      hint={route?.secret_count ? "Requests are then signed with the new secret and with the current one." : ""} />
    {route?.secret_count === 2 && <Check name="drop_secret">Remove the older of the two secrets</Check>}
    {!!route?.secret_count && <Check name="drop_secrets">Remove the current secrets, as another host requires</Check>}
  </details>
);

function settingsOf(values: FormValues, isPull: boolean): RoutePatch {
  return {
    ...Object.fromEntries(numbersOf(isPull).map(({ name }) => [name, valueOf(name, values[name])])),
    mode: values.mode as RoutePatch["mode"],
    on_dead: values.on_dead || null,
    prefer_new: "prefer_new" in values,
    keep_delivered: "keep_delivered" in values,
  };
}

const webhookOf = (values: FormValues, route?: Route): RoutePatch => ({
  webhook_url: values.webhook_url!,
  method: values.method as RoutePatch["method"],
  keep_responses: "keep_responses" in values,
  ...credentialsOf(values, route),
});

/** The console cannot read credentials. A header without a value, and a secret that is null, stay as they are. */
function credentialsOf(values: FormValues, route?: Route): Pick<RoutePatch, "headers" | "secrets"> {
  const headers = (route?.headers ?? [])
    .map(({ name }, index) => ({ name, value: values[`header_${index}`] || undefined }))
    .filter((_, index) => !(`remove_${index}` in values));
  if (values.header_name || values.header_value) {
    headers.push({ name: values.header_name!, value: values.header_value });
  }
  const kept = route?.secret_count && !("drop_secrets" in values) ? [null] : [];
  const drops = "drop_secret" in values || "drop_secrets" in values;
  return { headers, secrets: values.secret ? [values.secret, ...kept] : drops ? kept : undefined };
}
