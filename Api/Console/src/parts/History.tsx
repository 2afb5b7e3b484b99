import { type HistoryRange, readHistory } from "../api/reads";
import type { RouteActivity } from "../api/types";
import { link, type Params } from "../state/address";
import { type Live, useLive } from "../state/live";
import { count, sum } from "../text/numbers";
import { absolute, duration, lateMs, second } from "../text/times";
import { Bars } from "./Bars";
import { Card, Loaded, Ranges } from "./basics";

export type History = Awaited<ReturnType<typeof readHistory>>;

const ranges: HistoryRange[] = ["hour", "day", "week"];

/** Reads the history of a database or of one route, for the range in the address. */
export function useHistory(db: string, params: Params, route?: string) {
  const range = ranges.find((name) => name === params.range) ?? "hour";
  const everyMs = range === "hour" ? 3_000 : 15_000;
  const live = useLive((signal) => readHistory(db, range, route, signal), [db, range, route], everyMs);
  return { range, route, live };
}

const measures = { lateness: "Lateness", duration: "Run time" };

type Measure = keyof typeof measures;

interface Props {
  range: HistoryRange;
  route?: string;
  live: Live<History>;
  /** The percentiles of a range cannot be computed from its points. The nodes report them only for the last hour. */
  lastHour?: Pick<RouteActivity, Measure>;
}

export const HistoryCharts = ({ range, route, live, lastHour }: Props) => (
  <Card title={`The last ${range}`} aside={<Ranges label="Past range" name="range" options={ranges} chosen={range} />}>
    <div class="history">
      <Loaded live={live}>{(history) => (
        <>
          <div class={route ? "columns wide-first" : "columns"}>
            <Attempts history={history} route={route} />
            {(route ? ["duration", "lateness"] as const : ["lateness"] as const).map((measure) => (
              <Percentiles key={measure} measure={measure} history={history} route={route}
                whole={range === "hour" ? lastHour?.[measure] : undefined} />
            ))}
          </div>
          {!history.complete && <small>The figures of some nodes are missing, so the charts may be incomplete.</small>}
        </>
      )}</Loaded>
    </div>
  </Card>
);

const timesOf = ({ now, points, step_ms, changes }: History, route?: string) => ({
  from: points[0]?.at ?? now,
  stepMs: step_ms,
  marks: changes,
  linkOf: (from: number, to: number) => link("jobs", { route, finished_from: from, finished_to: to }),
});

function Attempts({ history, route }: { history: History; route?: string }) {
  const succeeded = history.points.map((point) => point.succeeded);
  const failed = history.points.map((point) => point.failed);

  // The newest step has only begun, so the rate also uses the one before it.
  const since = history.points.at(-2)?.at ?? history.now;
  const seconds = Math.max(1, (history.now - since) / second);
  const rate = sum([...succeeded.slice(-2), ...failed.slice(-2)]) / seconds;
  return (
    <div>
      <h3>Attempts</h3>
      <div class="figures">
        <span><strong>{count(sum(succeeded))}</strong> <span class="swatch good">succeeded</span></span>
        <span><strong>{count(sum(failed))}</strong> <span class="swatch bad">failed</span></span>
        <span>
          <strong>{count(Number(rate.toFixed(rate < 10 ? 2 : 0)))}</strong> a second{" "}
          since {absolute(since).slice(11, 16)}
        </span>
      </div>
      <Bars label="Attempts" empty="No job has run." unit="count" {...timesOf(history, route)} series={[
        { name: "succeeded", colour: "good", values: succeeded }, { name: "failed", colour: "bad", values: failed },
      ]} />
    </div>
  );
}

const percentiles = [
  { field: "p50_ms", name: "median", colour: "busy" },
  { field: "p99_ms", name: "p99", colour: "pale" },
  { field: "max_ms", name: "worst", colour: "faint" },
] as const;

function Percentiles({ measure, history, route, whole }:
  { measure: Measure; history: History; route?: string; whole?: RouteActivity[Measure] }) {
  const series = percentiles.map((percentile) =>
    ({ ...percentile, values: history.points.map((point) => point[measure]?.[percentile.field]) }));
  return (
    <div>
      <h3>{measures[measure]}</h3>
      <div class="figures">
        {series.map(({ field, name, colour, values }) => {
          const ms = whole?.[field] ?? Math.max(...values.filter((value) => value !== undefined));
          const isPeak = !whole && ms >= 0 && field !== "max_ms";
          return (
            <span>
              <strong class={measure === "lateness" && field === "p99_ms" && ms > lateMs ? "bad" : ""}>
                {ms >= 0 ? duration(ms) : "–"}
              </strong>{" "}
              <span class={`swatch ${colour}`}>{isPeak ? `highest ${name}` : name}</span>
            </span>
          );
        })}
      </div>
      <Bars label={measures[measure]} empty="Nothing was measured." unit="duration" {...timesOf(history, route)}
        series={series} />
    </div>
  );
}
