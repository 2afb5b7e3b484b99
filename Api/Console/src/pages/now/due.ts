import { ok, okIfSupported, rest } from "../../api/client";
import type { Forecast } from "../../api/types";
import { now } from "../../state/clock";
import { useLive } from "../../state/live";
import { hour, second } from "../../text/times";

export interface Steps {
  stepMs: number;
  stepCount: number;
}

/** Below feature level 4, there is no forecast, and only the stored jobs are known. */
export type Due = Pick<Forecast, "from" | "step_ms" | "stored" | "exact"> & Partial<Forecast>;

export const useDue = (db: string, steps: Steps, everyMs: number) => useLive<Due>(async (signal) => {
  const params = { path: { db }, query: { window_ms: steps.stepCount * steps.stepMs, step_ms: steps.stepMs } };
  return await okIfSupported(rest.GET("/count/{db}/forecast", { params, signal })) ?? readStored(db, steps, signal);
}, [db, steps], everyMs);

async function readStored(db: string, { stepMs, stepCount }: Steps, signal: AbortSignal): Promise<Due> {
  // The cluster has counters for whole hours. Other steps make it read the jobs, so they can begin now.
  const unitMs = stepMs < hour ? second : hour;
  const from = Math.floor(now() / unitMs) * unitMs;
  const to = from + (stepMs < hour ? stepCount : stepCount + 1) * stepMs;
  const query = { due_from: String(from), due_to: String(to), step_ms: stepMs };
  const { counts, exact } = await ok(rest.GET("/count/{db}/due", { params: { path: { db }, query }, signal }));
  return { from, step_ms: stepMs, stored: counts, exact };
}
