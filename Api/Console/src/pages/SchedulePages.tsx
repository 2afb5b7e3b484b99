import { readExactSchedule, readSchedules } from "../api/reads";
import type { Schedule } from "../api/types";
import type { PageProps } from "../App";
import { Badge, Card, Code, Empty, Facts, Heading, Loaded, Name, Note, Pager, StateBadge, Time } from "../parts/basics";
import { open } from "../parts/Dialog";
import { ScheduleName, typeLink } from "../parts/JobName";
import { ListFilter, matches } from "../parts/ListFilter";
import { type Column, Table } from "../parts/Table";
import { jobLink, link, routeLink, scheduleLink } from "../state/address";
import { shownZone } from "../state/clock";
import { useLive } from "../state/live";
import { may } from "../state/session";
import { useTitle } from "../state/title";
import { indent } from "../text/json";
import { runText, scheduleNaming, scheduleText, typeOf } from "../text/names";
import { count } from "../text/numbers";
import { longReason } from "../text/reasons";
import { absolute, exactDuration } from "../text/times";
import { ResponseText } from "./routes/Keeping";
import { overdueText } from "./schedules/alert";
import { BackfillDialog } from "./schedules/BackfillDialog";
import { DeleteDialog, PauseDialog, RunDialog } from "./schedules/ChangeDialogs";
import { type CheckedSchedule, checkSchedules, failureWord, waitText } from "./schedules/failures";
import { localText } from "./schedules/Preview";
import { hasName, isReminder, keyOf, readCandidates, reminderLabel, withoutReminders } from "./schedules/reminders";
import { ScheduleDialog } from "./schedules/ScheduleDialog";

const pageSize = 1_000;
const rowCountMax = 200;
const tones = { active: "good", paused: "warn", finished: "plain" } as const;

const timing = ({ cron, dialect, description }: Schedule) =>
  <>
    <div class="name" title={description ?? undefined}>{description}</div>
    {cron && <div><code>{cron}</code>{dialect && ` (${dialect})`}</div>}
  </>;

const waits = { clock: "the clock", route: "its route", job: "a job" };

function stateBadge(schedule: CheckedSchedule) {
  const { state, waiting_for, failure, overdue } = schedule;
  return (
    <span class="badges">
      {waiting_for && waiting_for !== "route_deleted" ? <Badge tone="warn">waits for {waits[waiting_for]}</Badge>
        : !((failure || overdue) && state === "active") && <Badge tone={tones[state]}>{state}</Badge>}{" "}
      {failure && <Badge tone="bad">{failureWord(schedule)}</Badge>}
      {overdue && <Badge tone="bad">overdue</Badge>}
    </span>
  );
}

const rankOf = ({ failure, overdue }: CheckedSchedule) => (failure || overdue ? 0 : 1);

/** A filter finds both kinds. Without one, the list has either the reminders or the other schedules. */
async function readList(db: string, { q, reminders, cursor: start }: PageProps["params"], signal: AbortSignal) {
  if (q) {
    const { items, cursor } = await readCandidates(db, q, signal, start);
    return { cursor, items: items.filter((one) => hasName(q, one) || matches(q, one.collection, one.route)) };
  }
  const { items, cursor } = await readSchedules(db, pageSize, signal, start, reminders ? {} : withoutReminders);
  return { cursor, items: items.filter((one) => isReminder(one) === Boolean(reminders)) };
}

export function SchedulesPage({ db, params }: PageProps) {
  const { q, reminders, cursor: start } = params;
  const list = useLive(async (signal) => {
    const { items, cursor } = await readList(db, params, signal);
    return { cursor, ...await checkSchedules(items, signal) };
  }, [db, q, reminders, start], 10_000);
  const sample = useLive((signal) => readSchedules(db, rowCountMax, signal), [db], 60_000);
  const hasReminders = sample.value?.items.some(isReminder);
  const found = (list.value?.items ?? [])
    .toSorted((a, b) => rankOf(a) - rankOf(b) || scheduleText(a).localeCompare(scheduleText(b)));
  const rows = found.slice(0, rowCountMax);
  return (
    <>
      <Heading title={reminders && !q ? "Reminders" : "Schedules"}>
        {reminders ? <a href={link("schedules")}>Other schedules</a>
          : hasReminders && <a href={link("schedules", { reminders: 1 })}>Orleans reminders</a>}
        <ListFilter label="Filter by name or route" text={q} />
        {may("write", db) && (
          <button class="primary" onClick={() => open(<ScheduleDialog db={db} />)}>New schedule</button>
        )}
      </Heading>
      <Loaded live={list}>{({ cursor, isPartial }) => (
        <>
          {rows.length > 0 ? <Table label="Schedules" rows={rows} keyOf={keyOf} columns={columnsOf(rows)} />
            : q || cursor || reminders ? <Empty>No schedule {(start || cursor) && "on this page "}matches.</Empty>
            : <Empty>There are no schedules. A schedule creates a job at each of its times.</Empty>}
          {found.length > rowCountMax && (
            <p class="muted">These are {rowCountMax} of {count(found.length)} schedules. Use the filter.</p>
          )}
          {isPartial && <p class="muted">The jobs of some schedules were not checked. Use the filter to check them.</p>}
          <Pager current={start} next={cursor} />
        </>
      )}</Loaded>
    </>
  );
}

function nameOf(schedule: Schedule) {
  const reminder = reminderLabel(schedule);
  if (!reminder) return <ScheduleName schedule={schedule} />;
  return <><Name text={reminder} href={scheduleLink(schedule)} /><small><Name text={schedule.collection} /></small></>;
}

const hasOtherRoute = (schedule: Schedule) => schedule.route !== typeOf(schedule);

/** By default, a route has the name of its type. It is shown only where it differs. */
const columnsOf = (rows: Schedule[]): (Column<Schedule> | false)[] => [
  { title: "Schedule", kind: "main", cell: nameOf },
  { title: "State", kind: "state", cell: stateBadge },
  { title: "Timing", cell: timing },
  { title: "Next", cell: ({ next: [first] }) => first && <Time at={first.at} withDate /> },
  {
    title: "Next, in its zone",
    kind: "minor",
    cell: ({ next: [first], time_zone }) => <><time>{first && localText(first)}</time><small>{time_zone}</small></>,
  },
  rows.some(hasOtherRoute) && {
    title: "Route",
    cell: (schedule) => hasOtherRoute(schedule) && <Name text={schedule.route} href={routeLink(schedule.route)} />,
  },
  {
    title: "Last job",
    cell: ({ collection, finished_jobs }) => finished_jobs.slice(-1).map(({ id, state }) => (
      <a href={jobLink({ collection, id })}><StateBadge state={state} /></a>
    )),
  },
  { title: "Skipped", kind: "number", cell: ({ skipped_count }) => count(skipped_count) },
];

export function SchedulePage({ db, params: { collection = "", id = "" } }: PageProps) {
  const live = useLive(async (signal) => {
    const { schedule, meta } = await readExactSchedule(db, collection, id, signal);
    return { schedule: (await checkSchedules([schedule], signal)).items[0]!, meta };
  }, [db, collection, id]);
  const found = live.value?.schedule;
  const { type, label } = scheduleNaming(found ?? { collection, id });
  useTitle(found && scheduleText(found), db);
  return (
    <>
      <Heading title={type} label={`schedule ${label}`} badge={found && stateBadge(found)}>
        {live.value && may("write", db) && <ScheduleButtons {...live.value} />}
      </Heading>
      <Loaded live={live}>{({ schedule, meta }) => (
        <>
          {schedule.overdue && <Note tone="bad"><strong>It is overdue.</strong> {overdueText(schedule)}</Note>}
          {schedule.waiting_for === "route" && <Note tone="warn">{waitText(schedule)}</Note>}
          <FailureNote schedule={schedule} />
          <div class="columns">
            <Card title="Settings"><Settings schedule={schedule} /></Card>
            <Card title="Next times"><NextTimes schedule={schedule} /></Card>
          </div>
          <History schedule={schedule} />
          {meta && <Card title="Data (meta)"><Code label="the data" text={indent(meta)} /></Card>}
        </>
      )}</Loaded>
    </>
  );
}

const ScheduleButtons = ({ schedule, meta }: { schedule: Schedule; meta?: string }) => (
  <>
    <button onClick={() => open(<ScheduleDialog db={schedule.db} schedule={schedule} meta={meta} />)}>Edit</button>
    <button onClick={() => open(<RunDialog schedule={schedule} />)}>Run now</button>
    <button onClick={() => open(<PauseDialog schedule={schedule} />)}>
      {schedule.state === "paused" ? "Resume" : "Pause"}
    </button>
    <button onClick={() => open(<BackfillDialog schedule={schedule} />)}>Backfill</button>
    <button class="destroys" onClick={() => open(<DeleteDialog schedule={schedule} meta={meta} />)}>Delete</button>
  </>
);

function FailureNote({ schedule: { db, route, failure } }: { schedule: CheckedSchedule }) {
  const last = failure?.job?.attempts?.at(-1) ?? {};
  return !failure ? null : (
    <Note tone="bad">
      <strong>{failure.text}</strong> {longReason(last)}{" "}
      {failure.job && <a href={jobLink(failure.job)}>Show the job</a>}
      <ResponseText db={db} route={route} outcome={last} />
    </Note>
  );
}

const NextTimes = ({ schedule: { next, state, time_zone } }: { schedule: Schedule }) => next.length === 0
  ? <Empty>The schedule is {state === "active" ? "waiting" : state}, and has no next time.</Empty>
  : (
    <Table label="Next times" rows={next} keyOf={({ at }) => at} columns={[
      { title: "When", kind: "minor", cell: ({ at }) => <Time at={at} /> },
      { title: `Its zone: ${time_zone}`, cell: (time) => <time>{localText(time)}</time> },
      ...(next.every((time) => localText(time) === absolute(time.at)) ? []
        : [{ title: `Yours: ${shownZone()}`, cell: ({ at }: { at: number }) => <time>{absolute(at)}</time> }]),
    ]} />
  );

const Settings = ({ schedule }: { schedule: Schedule }) => (
  <Facts facts={{
    Timing: timing(schedule),
    Warning: schedule.warning,
    "Time zone": schedule.time_zone,
    Type: <Name text={typeOf(schedule)} href={typeLink(schedule)} />,
    Collection: schedule.collection !== typeOf(schedule)
      && <Name text={schedule.collection} href={link("jobs", { collection: schedule.collection })} />,
    Route: (
      <Name text={hasOtherRoute(schedule) ? schedule.route : "same as the type"} href={routeLink(schedule.route)} />
    ),
    "Last success": schedule.last_success_at ? <Time at={schedule.last_success_at} withDate /> : "none is known",
    Alert: schedule.alert && (
      <>
        after {exactDuration(schedule.alert.after_ms)} without a success, to{" "}
        <a href={routeLink(schedule.alert.route)}>{schedule.alert.route}</a>
        {schedule.alert.on_recovery && ", and again after the recovery"}
      </>
    ),
    Starts: schedule.start_at && absolute(schedule.start_at),
    Ends: schedule.end_at && absolute(schedule.end_at),
    "Excluded days": schedule.exclude_dates?.join(", "),
    "Missed times": { latest: "the latest one gets a job", all: "all get a job", none: "are skipped" }[schedule.missed],
    "Paused route": schedule.pause_with_route && "its times count as missed",
    Tags: schedule.tags && Object.entries(schedule.tags).map((tag) => tag.join("=")).join(", "),
    Lane: schedule.lane?.key,
    Overlap: schedule.overlap,
    Retries: schedule.replace_retries && "a new run cancels earlier ones that wait for a retry",
    "Delay by jitter": schedule.delay_ms > 0 && exactDuration(schedule.delay_ms),
    "Regular jobs": count(schedule.created_count) + (schedule.count ? ` of ${count(schedule.count)}` : "")
      + " (without backfills and extra runs)",
    "Times skipped": count(schedule.skipped_count),
  }} />
);

function History({ schedule }: { schedule: Schedule }) {
  const { collection, open_jobs, finished_jobs, skipped, created_count } = schedule;
  const jobs = [...finished_jobs, ...open_jobs.map((id) => ({ id, state: undefined }))].reverse();
  return (
    <div class="columns">
      <Card title="Newest jobs">
        {jobs.length === 0 ? <Empty>It has no job{created_count > 0 ? " any more" : " yet"}.</Empty> : (
          <Table label="Newest jobs" rows={jobs} keyOf={({ id }) => id} columns={[
            {
              title: "Job",
              kind: "main",
              cell: ({ id }) => <Name text={runText(id)} href={jobLink({ collection, id })} />,
            },
            { title: "State", cell: ({ state }) => (state ? <StateBadge state={state} /> : "unfinished") },
          ]} />
        )}
      </Card>
      <Card title="Skipped times">
        {skipped.length === 0 ? <Empty>No time was skipped.</Empty> : (
          <Table label="Skipped times" rows={skipped.toReversed()} keyOf={({ first_at }) => first_at} columns={[
            { title: "Reason", cell: ({ reason }) => reason.replace("_", " ") },
            { title: "Times", kind: "number", cell: (run) => count(run.count) },
            { title: "First", cell: ({ first_at }) => <time>{absolute(first_at)}</time> },
            { title: "Last", cell: ({ last_at }) => <time>{absolute(last_at)}</time> },
          ]} />
        )}
      </Card>
    </div>
  );
}
