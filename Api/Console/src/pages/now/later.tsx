import { Ranges } from "../../parts/basics";
import type { Params } from "../../state/address";
import { now } from "../../state/clock";
import { hour, midnight } from "../../text/times";
import { useDue } from "./due";
import { DueChart } from "./DueChart";

/** Reads the forecast of a database or of one route, for the range in the address. A day includes all of tomorrow. */
export function useLater(db: string, params: Params, route?: string) {
  const { range, span, ...steps } = params.ahead === "week"
    ? { range: "week", span: "within a week", stepMs: 4 * hour, stepCount: 42 }
    : { range: "day", span: "by tomorrow", stepMs: hour, stepCount: Math.ceil((midnight(2) - now()) / hour) };
  return { range, span, route, due: useDue(db, { ...steps, route }, 30_000) };
}

export const LaterChart = ({ range, span, route, due }: ReturnType<typeof useLater>) => (
  <DueChart title={`Due ${span}`} due={due} route={route}>
    <Ranges label="Future range" name="ahead" options={["day", "week"]} chosen={range} />
  </DueChart>
);
