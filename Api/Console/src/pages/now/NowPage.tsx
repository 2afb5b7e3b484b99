import { countJobs, readActivity } from "../../api/reads";
import type { PageProps } from "../../App";
import { Heading, Loaded } from "../../parts/basics";
import { HistoryCharts, useHistory } from "../../parts/History";
import { StateTiles } from "../../parts/Tiles";
import { useLive } from "../../state/live";
import { minute, second } from "../../text/times";
import { Attention } from "./Attention";
import { Delays } from "./Delays";
import { useDue } from "./due";
import { DueChart } from "./DueChart";
import { LaterChart, useLater } from "./later";
import { OtherDatabases } from "./OtherDatabases";

export function NowPage({ db, params }: PageProps) {
  const history = useHistory(db, params);
  const activity = useLive((signal) => readActivity(db, signal), [db], 2_000);
  const counts = useLive((signal) => countJobs(db, {}, signal), [db], 2_000);
  const nextMinute = useDue(db, { stepMs: second, stepCount: 60 }, 5_000);
  const nextHour = useDue(db, { stepMs: minute, stepCount: 60 }, 10_000);
  const later = useLater(db, params);
  return (
    <>
      <Heading title={`Now in the database ${db}`} />
      <Attention db={db} activity={activity} states={counts} />
      <OtherDatabases db={db} />
      <Loaded live={counts}>{({ states }) => <StateTiles states={states} />}</Loaded>
      <div class="columns three">
        <DueChart title="Due in the next minute" due={nextMinute} />
        <DueChart title="Due in the next hour" due={nextHour} />
        <LaterChart {...later} />
      </div>
      {later.due.value && <Delays span={later.span} due={later.due.value} />}
      <HistoryCharts {...history} lastHour={activity.value} />
    </>
  );
}
