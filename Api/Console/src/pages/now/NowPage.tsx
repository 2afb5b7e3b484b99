import { countJobs, readActivity } from "../../api/reads";
import type { Activity } from "../../api/types";
import type { PageProps } from "../../App";
import { Bars } from "../../parts/Bars";
import { Badge, Card, Empty, Heading, Loaded } from "../../parts/basics";
import { StateTiles } from "../../parts/Tiles";
import { link } from "../../state/address";
import { useLive } from "../../state/live";
import { count, sum } from "../../text/numbers";
import { absolute, duration, hour, minute, second } from "../../text/times";
import { Attention } from "./Attention";
import { lateMs } from "./concerns";
import { DueChart } from "./DueChart";
import { OtherDatabases } from "./OtherDatabases";

export function NowPage({ db }: PageProps) {
  const activity = useLive((signal) => readActivity(db, signal), [db], 2_000);
  const counts = useLive((signal) => countJobs(db, {}, signal), [db], 2_000);
  return (
    <>
      <Heading title={`Now in the database ${db}`} />
      <Attention db={db} activity={activity} states={counts} />
      <OtherDatabases db={db} />
      <Loaded live={counts}>{({ states }) => <StateTiles states={states} />}</Loaded>
      <div class="columns three">
        <DueChart db={db} title="Due in the next minute" stepMs={second} stepCount={60} everyMs={2_000} />
        <DueChart db={db} title="Due in the next hour" stepMs={minute} stepCount={60} everyMs={10_000} />
        <DueChart db={db} title="Due this hour and the next 24" stepMs={hour} stepCount={25} everyMs={5_000} />
      </div>
      <div class="columns wide-left">
        <Card title="Attempts in the last hour">
          <Loaded live={activity}>{(value) => <Attempts activity={value} />}</Loaded>
        </Card>
        <Card title="Lateness in the last hour">
          <Loaded live={activity}>{(value) => <Lateness activity={value} />}</Loaded>
        </Card>
      </div>
    </>
  );
}

function Attempts({ activity: { minutes, now } }: { activity: Activity }) {
  // The newest minute has only begun, so the rate also uses the one before it.
  const recent = minutes.filter(({ at }) => at > now - 2 * minute);
  const seconds = Math.max(1, (now - (recent[0]?.at ?? now)) / second);
  const rate = sum(recent.map(({ succeeded, failed }) => succeeded + failed)) / seconds;
  const failedCount = sum(minutes.map(({ failed }) => failed));
  const bars = minutes.map(({ at, succeeded, failed }) => ({
    value: succeeded,
    failed,
    text: `${absolute(at).slice(11, 16)}: ${count(succeeded)} succeeded, ${count(failed)} failed`,
    href: link("jobs", { finished_from: at, finished_to: at + minute }),
  }));
  return (
    <>
      <div class="figures">
        <span><strong>{count(Number(rate.toFixed(rate < 10 ? 2 : 0)))}</strong> a second</span>
        <span><strong class="good">{count(sum(minutes.map(({ succeeded }) => succeeded)))}</strong> succeeded</span>
        <span><strong class={failedCount > 0 ? "bad" : ""}>{count(failedCount)}</strong> failed</span>
      </div>
      <Bars label="Attempts by minute" bars={bars} ends={["an hour ago", "now"]} tone="good" />
    </>
  );
}

function Lateness({ activity: { lateness } }: { activity: Activity }) {
  if (!lateness) return <Empty>No job was sent.</Empty>;
  const isOnTime = lateness.p99_ms <= lateMs;
  return (
    <>
      <div class="figures">
        <span><strong>{duration(lateness.p50_ms)}</strong> median</span>
        <span><strong class={isOnTime ? "" : "bad"}>{duration(lateness.p99_ms)}</strong> p99</span>
        <span><strong>{duration(lateness.max_ms)}</strong> worst</span>
      </div>
      <p>
        <Badge tone={isOnTime ? "good" : "bad"}>{isOnTime ? "on time" : "late"}</Badge>{" "}
        {isOnTime ? "At least 99 % of the attempts began within" : "More than 1 % of the attempts were later than"}{" "}
        {duration(lateMs)}.
      </p>
      <p class="muted">
        A node reports an error if it delays a job by more than {duration(lateMs)}. Jobs also wait while their route is
        paused, held or at its limit. <a href={link("routes")}>Lateness by route</a>
      </p>
    </>
  );
}
