import { useState } from "preact/hooks";
import { ifMatch, ok, rest } from "../../api/client";
import { useKnownVersion } from "../../api/conflicts";
import { useIdempotencyKey } from "../../api/idempotency";
import { readRoute } from "../../api/reads";
import type { Route } from "../../api/types";
import { DeclaredFields } from "../../parts/Declared";
import { Check, Choice, Dialog, Field, type FormValues } from "../../parts/Dialog";
import { go, link } from "../../state/address";
import { changesOf, headersOf, noLimitText, numbersOf, routeTextsOf, secretsOf, textOf } from "./fields";
import { HoursFields } from "./OpeningHours";

/** Edits a route, or creates one if there is none. */
export function RouteDialog({ db, route, newId }: { db: string; route?: Route; newId?: string }) {
  const [isPull, setIsPull] = useState(route?.type === "pull");
  const keyOf = useIdempotencyKey();
  const change = useKnownVersion(route, () => readRoute(db, route!.id), (known) => routeTextsOf(known!));
  const submit = (values: FormValues) => change(async (known) => {
    const credentials = { headers: headersOf(values, known), secrets: secretsOf(values, known) };
    const body = { ...changesOf(values, isPull, route), ...credentials };
    if (Object.values(body).every((value) => value === undefined)) return "Nothing was changed.";
    const type = isPull ? "pull" : "REST";
    const header = { ...keyOf(JSON.stringify([values, known?.version])), ...(known && ifMatch(known.version)) };
    const { id } = await ok(known
      ? rest.PATCH("/route/{db}/{id}", { params: { path: { db, id: known.id }, header }, body })
      : rest.POST("/route/{db}", { params: { path: { db }, header }, body: { ...body, id: values.id, type } }));
    if (!route) go(link("route", { db, id }));
    return "The route is saved. All nodes use it now.";
  });
  return (
    <Dialog title={route ? `Edit the route ${route.id}` : "New route"} confirm="Save" onSubmit={submit}>
      <DeclaredFields subject={route}>
        {!route && <Field label="Id" name="id" required defaultValue={newId} />}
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
      </DeclaredFields>
    </Dialog>
  );
}

const Credentials = ({ route }: { route?: Route }) => (
  <details>
    <summary>Headers and signing secrets</summary>
    {route?.headers?.map(({ name }) => (
      <div class="fields">
        <Field label={name} name={`header_of_${name}`} placeholder="unchanged" />
        <Check name={`header_without_${name}`}>Remove {name}</Check>
      </div>
    ))}
    <div class="fields">
      <Field label="New header" name="header_name" placeholder="e.g. Authorization" />
      <Field label="Its value" name="header_value" />
    </div>
    <Field label="New signing secret" name="secret" placeholder="whsec_…"
      hint={route?.secret_count ? "Requests are then signed with it, and with the newest current secret." : ""} />
    {route?.secret_count === 2 && <Check name="drop_secret">Remove the older of the two secrets</Check>}
    {!!route?.secret_count && <Check name="drop_secrets">Remove the current secrets, as another host requires</Check>}
  </details>
);
