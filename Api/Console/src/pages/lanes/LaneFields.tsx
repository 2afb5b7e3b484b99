import type { Lane } from "../../api/types";
import { Field } from "../../parts/Dialog";
import { laneTextsOf } from "./lanes";

export function LaneFields({ lane, hint }: { lane?: Lane | null; hint: string }) {
  const texts = laneTextsOf(lane);
  return (
    <div class="fields">
      <Field label="Lane" name="lane_key" defaultValue={texts.lane_key} placeholder="none" hint={hint} />
      <Field label="Jobs at once" name="lane_concurrency" defaultValue={texts.lane_concurrency} placeholder="1"
        hint="A limit that you enter applies to the whole lane." />
      <Field label="Gap between jobs" name="lane_gap" defaultValue={texts.lane_gap} placeholder="none" />
    </div>
  );
}
