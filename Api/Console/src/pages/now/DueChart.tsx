import { Bars } from "../../parts/Bars";
import { Card, Loaded, type Parent } from "../../parts/basics";
import type { Series } from "../../parts/plot";
import { link } from "../../state/address";
import type { Live } from "../../state/live";
import { about, sum } from "../../text/numbers";
import type { Due } from "./due";

interface Props extends Parent {
  title: string;
  due: Live<Due>;
  route?: string;
}

export function DueChart({ title, due, route, children }: Props) {
  const linkOf = (from: number, to: number) =>
    link("jobs", { route, state: "scheduled,claimed,retrying", due_from: from, due_to: to });
  const storedLink = ({ from, step_ms, stored }: Due) => linkOf(from, from + stored.length * step_ms);
  return (
    <Card title={title} aside={<>{children}{due.value && <Total {...due.value} href={storedLink(due.value)} />}</>}>
      <Loaded live={due}>{(value) => (
        <>
          <Bars label={title} empty={value.exact ? "No job becomes due." : ""} unit="count"
            from={value.from} stepMs={value.step_ms} linkOf={linkOf} series={seriesOf(value)} />
          <Legend {...value} href={storedLink(value)} />
        </>
      )}</Loaded>
    </Card>
  );
}

/** No list has the jobs that schedules will create, so a total that includes some has no link. */
const Total = ({ stored, coming, exact, href }: Due & { href: string }) =>
  <a class="total" href={sum(coming) === 0 ? href : undefined}>{about(sum(stored) + sum(coming), exact)}</a>;

function seriesOf({ stored, coming, exact }: Due): Series[] {
  const mark = exact ? "" : " (estimated)";
  return [
    { name: `stored${mark}`, colour: "busy", values: stored },
    { name: `from schedules${mark}`, colour: "pale", values: coming },
  ];
}

const Legend = ({ stored, coming, exact, href }: Due & { href: string }) => (
  <small class="legend">
    <a class="swatch busy" href={href}>{about(sum(stored), exact)} stored</a>{" "}
    <span class="swatch pale">{about(sum(coming), exact)} from schedules</span>{" "}
    {!exact && <span>Estimated from a sample.</span>}
  </small>
);
