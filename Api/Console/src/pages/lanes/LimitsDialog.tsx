import { ok, rest } from "../../api/client";
import type { LaneSummary } from "../../api/types";
import { Dialog, Field, type FormValues, NameField } from "../../parts/Dialog";
import { laneTextsOf, limitsOf } from "./lanes";

/** Sets or removes the fixed limits of a lane. Without a lane, it asks for one, which need not have jobs. */
export function LimitsDialog({ db, lane }: { db: string; lane?: LaneSummary }) {
  const submit = async (values: FormValues) => {
    const path = { db, collection: lane?.collection ?? values.collection!, key: lane?.key ?? values.key! };
    const body = limitsOf(values);
    if (Object.keys(body).length === 0) {
      await ok(rest.DELETE("/lane/{db}/{collection}/{key}", { params: { path } }));
      return "The lane has no fixed limits now.";
    }
    // The lane would keep a limit that is not named, but an empty field removes it.
    const both = { concurrency: 1, gap_ms: 0, ...body };
    await ok(rest.PUT("/lane/{db}/{collection}/{key}", { params: { path }, body: both }));
    return "The limits are saved.";
  };
  return (
    <Dialog title={lane ? `Limits of the lane ${lane.key}` : "Limits of a lane"} confirm="Save" onSubmit={submit}>
      {!lane && (
        <div class="fields"><NameField db={db} name="collection" /><Field label="Lane" name="key" required /></div>
      )}
      <div class="fields">
        <Field label="Jobs at once" name="lane_concurrency" defaultValue={lane && String(lane.concurrency)}
          pattern="[0-9]+" hint="With more than one, the jobs have no order." />
        <Field label="Gap between jobs" name="lane_gap" defaultValue={laneTextsOf(lane).lane_gap} placeholder="none" />
      </div>
      <p>These limits hold whatever the lane's jobs say, even while it is empty. To remove them, clear both fields.</p>
    </Dialog>
  );
}
