import { countJobs, readActivity } from "../../api/reads";
import type { PageProps } from "../../App";
import { Heading, Loaded, Ranges } from "../../parts/basics";
import { HistoryCharts, useHistory } from "../../parts/History";
import { StateTiles } from "../../parts/Tiles";
import { useLive } from "../../state/live";
import { hour, minute, second } from "../../text/times";
import { Attention } from "./Attention";
import { Delays } from "./Delays";
import { useDue } from "./due";
import { DueChart } from "./DueChart";
import { OtherDatabases } from "./OtherDatabases";

const laterSteps = { day: { stepMs: hour, stepCount: 24 }, week: { stepMs: 4 * hour, stepCount: 42 } };

export function NowPage({ db, params }: PageProps) {
  const history = useHistory(db, params);
  const ahead = params.ahead === "week" ? "week" : "day";
  const activity = useLive((signal) => readActivity(db, signal), [db], 2_000);
  const counts = useLive((signal) => countJobs(db, {}, signal), [db], 2_000);
  const nextMinute = useDue(db, { stepMs: second, stepCount: 60 }, 5_000);
  const nextHour = useDue(db, { stepMs: minute, stepCount: 60 }, 10_000);
  const later = useDue(db, laterSteps[ahead], 30_000);
  return (
    <>
      <Heading title={`Now in the database ${db}`} />
      <Attention db={db} activity={activity} states={counts} />
      <OtherDatabases db={db} />
      <Loaded live={counts}>{({ states }) => <StateTiles states={states} />}</Loaded>
      <div class="columns three">
        <DueChart title="Due in the next minute" due={nextMinute} />
        <DueChart title="Due in the next hour" due={nextHour} />
        <DueChart title={`Due within a ${ahead}`} due={later}>
          <Ranges label="Future range" name="ahead" options={Object.keys(laterSteps)} chosen={ahead} />
        </DueChart>
      </div>
      {later.value && <Delays range={ahead} due={later.value} />}
      <HistoryCharts {...history} lastHour={activity.value} />
    </>
  );
}
