import type { Hours, Route } from "../../api/types";
import { Card, Facts, Note, Time } from "../../parts/basics";
import { Field, ZoneField } from "../../parts/Dialog";
import { absolute } from "../../text/times";
import { hoursExample, hoursTextsOf } from "./hours";

export function HoursFields({ hours }: { hours?: Hours | null }) {
  const texts = hoursTextsOf(hours);
  return (
    <>
      <Field label="Opening hours" name="hours_open" defaultValue={texts.hours_open} placeholder="always open"
        hint={`Example: ${hoursExample}.`} />
      <div class="fields">
        <ZoneField label="Zone of the hours" name="hours_zone" initial={texts.hours_zone} />
        <Field label="Closed dates" name="hours_closed" defaultValue={texts.hours_closed}
          placeholder="e.g. 2030-12-25, 2031-01-01" />
      </div>
    </>
  );
}

export const ClosedNote = ({ route: { opens_at } }: { route: Route }) => (
  <Note tone="plain">
    The route is closed{opens_at ? <> until {absolute(opens_at)} (<Time at={opens_at} />)</> : ""}. Its jobs wait, lose
    no attempts, and do not count as late.
  </Note>
);

export function HoursCard({ route: { hours, open_now, opens_at, closes_at } }: { route: Route }) {
  const texts = hoursTextsOf(hours);
  return (
    <Card title="Opening hours">
      <Facts facts={{
        Now: open_now ? "open" : "closed",
        Opens: !open_now && opens_at && <Time at={opens_at} withDate />,
        Closes: open_now && closes_at && <Time at={closes_at} withDate />,
        Hours: texts.hours_open,
        "Time zone": texts.hours_zone,
        "Closed dates": texts.hours_closed,
      }} />
    </Card>
  );
}
