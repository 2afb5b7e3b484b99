import { useRef } from "preact/hooks";
import { useEvents } from "../../api/events";
import type { JobEvent } from "../../api/types";
import { Card, Empty, Failure, Name, StateBadge } from "../../parts/basics";
import { MentionedJob } from "../../parts/JobName";
import { Table } from "../../parts/Table";
import { tick } from "../../state/clock";
import { useStore } from "../../state/store";
import { type Filter, queryOf, timeNames } from "../../text/filter";
import { plural } from "../../text/numbers";
import { precise } from "../../text/times";
import { keyOfId } from "../lanes/lanes";

const shownCountMax = 10;

/** The newest changes of the jobs that match a filter. The stream has no conditions on times or reasons. */
export function Changes({ db, filter }: { db: string; filter: Filter }) {
  const { collection, route, state, id_prefix } = filter;
  const { tags } = queryOf({ tags: filter.tags });
  const seen = useRef({ newest: [] as (JobEvent & { number: number })[], count: 0, hasGap: false }).current;
  const error = useEvents(db, { collection, route, state, id_prefix, tags }, (events, hasGap) => {
    const matching = events.filter(({ id }) => !filter.lane_id || id === `{${keyOfId(id)}}${filter.lane_id}`);
    const numbered = matching.map((event) => ({ ...event, number: seen.count++ }));
    seen.newest = [...numbered.slice(-shownCountMax).reverse(), ...seen.newest].slice(0, shownCountMax);
    seen.hasGap ||= hasGap;
  });

  // Thousands of changes may arrive in a second. They are rendered only once in that time.
  useStore(tick);
  const total = `${plural(seen.count, "change")}${seen.hasGap ? ", and some were missed" : ""}`;
  return (
    <Card title="Changes" aside={<span class="muted">{total}</span>}>
      {error && <Failure error={error} />}
      {timeNames.some((name) => filter[name]) && <p class="muted">These changes ignore the times of the filter.</p>}
      {filter.reason && <p class="muted">These changes ignore the reason of the filter.</p>}
      {seen.count === 0 ? <Empty>Waiting for a matching job to change.</Empty> : (
        <Table label="Changes" rows={seen.newest} keyOf={(event) => event.number} columns={[
          { title: "Job", kind: "main", cell: (event) => <MentionedJob job={event} /> },
          { title: "Became", cell: (event) => (event.deleted ? "deleted" : <StateBadge state={event.state} />) },
          { title: "Route", cell: (event) => event.route !== event.collection && <Name text={event.route} /> },
          { title: "At", cell: (event) => <time>{precise(event.at)}</time> },
        ]} />
      )}
    </Card>
  );
}
