import { useState } from "preact/hooks";
import { readExactJob, readLinkTemplates, readRoute } from "../../api/reads";
import type { Job } from "../../api/types";
import type { PageProps } from "../../App";
import { Card, Code, Facts, Failure, Heading, Loaded, Name, Note, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { typeLink } from "../../parts/JobName";
import { link, routeLink, scheduleLink, workerLink } from "../../state/address";
import { useLive } from "../../state/live";
import { isMapped } from "../../state/mapping";
import { may } from "../../state/session";
import { useTitle } from "../../state/title";
import { curl } from "../../text/curl";
import { indent, withRawMeta } from "../../text/json";
import { jobNaming, jobText, scheduleIdOf, scheduleNaming, typeOf } from "../../text/names";
import { count } from "../../text/numbers";
import { restNameHint } from "../../text/states";
import { duration, exactDuration } from "../../text/times";
import { GiveUpDialog } from "../lanes/GiveUpDialog";
import { laneLink, limitsText } from "../lanes/lanes";
import { KeepHint } from "../routes/Keeping";
import { ActionDialog } from "./ActionDialog";
import { actions, fits, rules } from "./actions";
import { Diagnosis } from "./Diagnosis";
import { DoubtNote, isInDoubt } from "./doubts";
import { EditJobDialog, isEditable } from "./EditJobDialog";
import { JobBadges, Tags, tagsOf } from "./JobList";
import { LastAttempt, lastAttemptOf } from "./LastAttempt";
import { isLock, LockNote } from "./locks";
import { NewJobDialog } from "./NewJobDialog";
import { paceMs } from "./pace";
import { RunTime } from "./RunTime";
import { Timeline } from "./Timeline";

interface Found {
  job: Job;
  /** The meta, byte for byte. */
  meta?: string;
  /** The progress as text, so that large numbers keep their digits. */
  progress?: string;
}

export function JobPage({ db, params: { collection = "", id = "" } }: PageProps) {
  const found = useLive<Found | null>((signal) => readExactJob(db, collection, id, signal), [db, collection, id],
    (value) => (value ? paceMs(value.job) : 3_000));
  const { type, label } = jobNaming(found.value?.job ?? { collection, id });
  useTitle(found.value && jobText(found.value.job), db);
  return (
    <>
      <Heading title={type} label={label} badge={found.value && <JobBadges job={found.value.job} />}>
        {found.value && may("write", db) && !isLock(found.value.job) && <JobButtons {...found.value} />}
      </Heading>
      <Loaded live={found}>{(value) => value ? <Story {...value} /> : (
        <Note tone="warn">
          The collection {collection} has no such job. It was never created, or it was deleted or has been removed after
          its retention.{" "}
          <a href={link("jobs", { id_prefix: id })}>Search all collections</a>
        </Note>
      )}</Loaded>
    </>
  );
}

const JobButtons = ({ job, meta }: Found) => (
  <>
    {isEditable(job) && <button onClick={() => open(<EditJobDialog job={job} meta={meta} />)}>Edit</button>}
    <button onClick={() => open(<NewJobDialog db={job.db} original={job} meta={meta} />)}>Copy as new</button>
    {job.lane && job.state === "retrying" && (
      <button onClick={() => open(<GiveUpDialog db={job.db} job={job} />)}>Give up</button>
    )}
    {actions.filter((action) => fits(action, job)).map((action) => (
      <button key={action} class={rules[action].destroys ? "destroys" : undefined}
        onClick={() => open(<ActionDialog action={action} chosen={[job]} meta={meta} />)}>
        {rules[action].verb}
      </button>
    ))}
  </>
);

/** The data comes first, so that neither a stack nor a long timeline hides it. */
function Story({ job, meta, progress }: Found) {
  const { value: templates, error } = useLive(() => readLinkTemplates(job.db), [job.db], Infinity);
  const last = isInDoubt(job) ? undefined : lastAttemptOf(job);
  if (isLock(job)) return <LockNote job={job} />;
  return (
    <>
      {isInDoubt(job) ? <DoubtNote job={job} /> : <Diagnosis job={job} />}
      {error && <Failure error={error}> The links to traces and logs may be missing.</Failure>}
      <div class={last && "columns wide-right"}>
        <Data job={job} meta={meta} />
        {last && <LastAttempt job={job} attempt={last} templates={templates} />}
      </div>
      <div class="columns wide-right">
        <Details job={job} progress={progress} />
        <Card title="Timeline"><Timeline job={job} templates={templates} /></Card>
      </div>
      {!isMapped && <Commands job={job} meta={meta} />}
    </>
  );
}

function Details({ job, progress }: Found) {
  const scheduleId = scheduleIdOf(job.id);
  const schedule = scheduleId === undefined ? undefined : { ...job, id: scheduleId };
  const type = typeOf(job);
  const route = useLive((signal) => readRoute(job.db, job.route, signal), [job.db, job.route], Infinity);
  const mayBeWebhook = route.error !== undefined || (route.value !== undefined && route.value?.type !== "pull");
  return (
    <Card title="Details">
      <Facts facts={{
        Type: <Name text={type} href={typeLink(job)} />,
        "Stored id": jobNaming(job).label !== job.id && <code>{job.id}</code>,
        "State in REST": restNameHint(job.state) && <code>{job.state}</code>,
        "Run time": job.started_at && <RunTime job={job} />,
        "Running on": job.worker && <Name text={job.worker} href={workerLink(job.worker)} />,
        Collection: job.collection !== type
          && <Name text={job.collection} href={link("jobs", { collection: job.collection })} />,
        Route: <Name text={job.route === type ? "same as the type" : job.route} href={routeLink(job.route)} />,
        Lane: job.lane && (
          <><Name text={job.lane.key} href={laneLink(job.collection, job.lane.key)} />{limitsText(job.lane)}</>
        ),
        Reason: job.reason && <Name text={job.reason} href={link("jobs", { reason: job.reason })} />,
        Schedule: schedule
          && <Name text={scheduleNaming(schedule).label || "same as the type"} href={scheduleLink(schedule)} />,
        "Nominal time": job.nominal_time && <Time at={job.nominal_time} withDate />,
        Tags: tagsOf(job).length > 0 && <Tags job={job} />,
        Attempts: count(job.attempt_count),
        Lateness: job.lateness_ms != null && duration(job.lateness_ms),
        Mode: job.mode?.replaceAll("_", " "),
        Expires: job.expire_after_ms && `${exactDuration(job.expire_after_ms)} after its trigger time`,
        Version: job.version,
        Successor: job.successor && (
          <>version {job.successor.version}, due <Time at={job.successor.trigger_time} withDate /></>
        ),
      }} />
      {progress && <><h3>Progress</h3><Code label="the progress" text={indent(progress)} /></>}
      {job.webhook_id && mayBeWebhook && <><h3>webhook-id</h3><Code label="the webhook-id" text={job.webhook_id} /></>}
    </Card>
  );
}

function Data({ job, meta }: Found) {
  const [isRaw, setIsRaw] = useState(false);
  const choice = meta && (
    <label class="check"><input type="checkbox" checked={isRaw} onChange={() => setIsRaw(!isRaw)} /> Exact bytes</label>
  );
  return (
    <Card title="Data (meta)" aside={choice}>
      {meta ? <Code label="the data" text={isRaw ? meta : indent(meta)} />
        : <p class="muted">The job has finished, and its data was not kept.</p>}
      {!meta && job.state === "delivered" && <KeepHint db={job.db} route={job.route} setting="keep_delivered" />}
    </Card>
  );
}

function Commands({ job, meta }: Found) {
  const { db, collection, id, trigger_time, route, tags, mode, expire_after_ms, lane } = job;
  const path = ["job", db, collection, id];
  const body = meta && withRawMeta({ trigger_time, route, tags, mode, expire_after_ms, lane }, meta);
  return (
    <details class="commands">
      <summary>This job with curl</summary>
      <h3>Read</h3>
      <Code label="the command that reads the job" text={curl("GET", path)} />
      {fits("redrive", job) && (
        <><h3>Redrive</h3><Code label="the command that redrives it" text={curl("POST", [...path, "redrive"])} /></>
      )}
      {fits("replay", job) && (
        <><h3>Replay</h3><Code label="the command that replays it" text={curl("POST", [...path, "replay"])} /></>
      )}
      {body && !job.nominal_time && (
        <><h3>Create or replace</h3><Code label="the command that creates it" text={curl("PUT", path, { body })} /></>
      )}
    </details>
  );
}
