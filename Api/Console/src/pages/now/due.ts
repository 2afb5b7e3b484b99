import { ok, rest } from "../../api/client";
import type { Forecast } from "../../api/types";
import { useLive } from "../../state/live";

export interface Steps {
  stepMs: number;
  stepCount: number;
}

export type Due = Forecast;

export const useDue = (db: string, steps: Steps, everyMs: number) => useLive<Due>((signal) => {
  const params = { path: { db }, query: { window_ms: steps.stepCount * steps.stepMs, step_ms: steps.stepMs } };
  return ok(rest.GET("/count/{db}/forecast", { params, signal }));
}, [db, steps], everyMs);
