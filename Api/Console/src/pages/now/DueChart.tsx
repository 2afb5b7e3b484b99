import { Bars } from "../../parts/Bars";
import { Card, Loaded, type Parent } from "../../parts/basics";
import type { Series } from "../../parts/plot";
import { link } from "../../state/address";
import type { Live } from "../../state/live";
import { about, sum } from "../../text/numbers";
import type { Due } from "./due";

const jobsLink = (from: number, to: number) =>
  link("jobs", { state: "scheduled,claimed,retrying", due_from: from, due_to: to });

export const DueChart = ({ title, due, children }: Parent & { title: string; due: Live<Due> }) => (
  <Card title={title} aside={<>{children}{due.value && <Total {...due.value} />}</>}>
    <Loaded live={due}>{(value) => (
      <>
        <Bars label={title} empty={value.exact ? "No job is due." : ""} unit="count"
          from={value.from} stepMs={value.step_ms} linkOf={jobsLink} series={seriesOf(value)} />
        <Legend {...value} />
      </>
    )}</Loaded>
  </Card>
);

const Total = ({ from, step_ms, stored, coming, exact }: Due) => (
  <a class="total" href={jobsLink(from, from + stored.length * step_ms)}>
    {about(sum(stored) + sum(coming), exact)}
  </a>
);

function seriesOf({ stored, coming, exact }: Due): Series[] {
  const mark = exact ? "" : " (estimated)";
  return [
    { name: `stored${mark}`, colour: "busy", values: stored },
    { name: `from schedules${mark}`, colour: "pale", values: coming },
  ];
}

const Legend = ({ stored, coming, exact }: Due) => (
  <small class="legend">
    <span class="swatch busy">{about(sum(stored), exact)} stored</span>{" "}
    <span class="swatch pale">{about(sum(coming), exact)} from schedules</span>{" "}
    {!exact && <span>Estimated from a sample.</span>}
  </small>
);
