import { useState } from "preact/hooks";
import { ok, rest } from "../../api/client";
import type { LaneSummary } from "../../api/types";
import { Failure } from "../../parts/basics";
import { Check, Dialog, Field, type FormValues, NameField } from "../../parts/Dialog";
import { type Live, useLive } from "../../state/live";
import { editedLimitsOf, laneTextsOf, limitsText } from "./lanes";

const url = "/lane/{db}/{collection}/{key}";

/** Sets or removes the fixed limits of a lane. Without a lane, it asks for one, which need not have jobs. */
export function LimitsDialog({ db, lane: listed }: { db: string; lane?: LaneSummary }) {
  const [typed, setTyped] = useState<FormValues>({});
  const { collection = "", key = "" } = listed ?? typed;
  const params = { path: { db, collection, key } };

  // A new read after an error would change the limits with which the form's texts are compared.
  const read: Live<LaneSummary | null> = useLive(
    async (signal) => read.value ?? (collection && key ? ok(rest.GET(url, { params, signal })) : null),
    [collection, key], Infinity);
  const lane = read.value;
  const submit = async (values: FormValues) => {
    const body = editedLimitsOf(values, lane);
    if (!values.unfixed && Object.keys(body).length === 0) return "Nothing was changed.";
    const result = await ok(values.unfixed ? rest.DELETE(url, { params }) : rest.PUT(url, { params, body }));
    const limits = `${limitsText(result)}${result.gap_ms > 0 ? "" : ", with no gap"}`;
    return `The lane runs ${limits}. ${result.fixed_limits ? "These limits are fixed." : "Its jobs set its limits."}`;
  };
  return (
    <Dialog title={listed ? `Limits of the lane ${key}` : "Limits of a lane"} confirm="Save" onSubmit={submit}
      onValues={setTyped} isBlocked={!lane}>
      {!listed && (
        <div class="fields"><NameField db={db} name="collection" /><Field label="Lane" name="key" required /></div>
      )}
      {read.error && <Failure error={read.error} />}
      {lane ? <LimitFields key={JSON.stringify(params)} lane={lane} isUnfixed={Boolean(typed.unfixed)} />
        : !read.error && <p class="muted">{lane === null ? "Name the lane to see its limits." : "Loading…"}</p>}
    </Dialog>
  );
}

function LimitFields({ lane, isUnfixed }: { lane: LaneSummary; isUnfixed: boolean }) {
  const texts = laneTextsOf(lane);
  return (
    <>
      <div hidden={isUnfixed}>
        <div class="fields">
          <Field label="Jobs at once" name="lane_concurrency" defaultValue={texts.lane_concurrency} placeholder="1"
            hint="With more than one, the jobs have no order." />
          <Field label="Gap between jobs" name="lane_gap" defaultValue={texts.lane_gap} placeholder="none" />
        </div>
        <p>The limits that you save are fixed. They hold whatever the lane's jobs say, even while it is empty.</p>
      </div>
      {lane.fixed_limits && <Check name="unfixed">Remove the fixed limits, so that its jobs set them again</Check>}
    </>
  );
}
