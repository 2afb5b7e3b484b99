import { ok, rest } from "../../api/client";
import type { Forecast } from "../../api/types";
import { useLive } from "../../state/live";

export interface Steps {
  stepMs: number;
  stepCount: number;
  /** Only the jobs of this route. */
  route?: string;
}

export type Due = Forecast;

export const useDue = (db: string, steps: Steps, everyMs: number) => useLive<Due>((signal) => {
  const { stepMs, stepCount, route } = steps;
  const params = { path: { db }, query: { window_ms: stepCount * stepMs, step_ms: stepMs, route } };
  return ok(rest.GET("/count/{db}/forecast", { params, signal }));
}, [db, steps], everyMs);
