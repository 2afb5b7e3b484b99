import { useState } from "preact/hooks";
import { okOrNull, rest } from "../../api/client";
import type { Job } from "../../api/types";
import type { PageProps } from "../../App";
import { Card, Code, Facts, Heading, Loaded, Name, Note, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { link, routeLink, scheduleLink } from "../../state/address";
import { useLive } from "../../state/live";
import { may } from "../../state/session";
import { curl } from "../../text/curl";
import { indent, rawField, withRawMeta } from "../../text/json";
import { count } from "../../text/numbers";
import { duration } from "../../text/times";
import { GiveUpDialog } from "../lanes/GiveUpDialog";
import { laneLink, limitsText } from "../lanes/lanes";
import { KeepHint } from "../routes/Keeping";
import { ActionDialog } from "./ActionDialog";
import { actions, fits, rules } from "./actions";
import { Diagnosis } from "./Diagnosis";
import { EditJobDialog, isEditable } from "./EditJobDialog";
import { JobBadges, Tags } from "./JobList";
import { NewJobDialog } from "./NewJobDialog";
import { paceMs } from "./pace";
import { Timeline } from "./Timeline";

interface Found {
  job: Job;
  /** The meta, byte for byte. */
  meta?: string;
  /** The progress as text, so that large numbers keep their digits. */
  progress?: string;
}

export function JobPage({ db, params: { collection = "", id = "" } }: PageProps) {
  const found = useLive<Found | null>(async (signal) => {
    const params = { path: { db, collection, id } };
    const text = await okOrNull(rest.GET("/job/{db}/{collection}/{id}", { params, signal, parseAs: "text" }));
    if (text === null) return null;
    return { job: JSON.parse(text) as Job, meta: rawField(text, "meta"), progress: rawField(text, "progress") };
  }, [db, collection, id], (value) => (value ? paceMs(value.job) : 3_000));
  return (
    <>
      <Heading title={`Job ${id}`} badge={found.value && <JobBadges job={found.value.job} />}>
        {found.value && may("write", db) && <JobButtons {...found.value} />}
      </Heading>
      <Loaded live={found}>{(value) => value ? <Details {...value} /> : (
        <Note tone="warn">
          The collection {collection} has no such job. It was never created, or it has finished and was removed.{" "}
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
      <button onClick={() => open(<GiveUpDialog {...job} />)}>Give up</button>
    )}
    {actions.filter((action) => fits(action, job)).map((action) => (
      <button key={action} class={rules[action].destroys ? "destroys" : undefined}
        onClick={() => open(<ActionDialog action={action} jobs={[job]} />)}>{rules[action].verb}</button>
    ))}
  </>
);

function Details({ job, meta, progress }: Found) {
  const schedule = job.nominal_time ? job.id.slice(0, job.id.lastIndexOf("@")).replace(/^\{|\}$/g, "") : undefined;
  const traceId = job.attempts?.findLast((attempt) => attempt.trace_id)?.trace_id;
  return (
    <>
      <Diagnosis job={job} />
      <div class="columns wide-left">
        <Card title="Timeline"><Timeline job={job} /></Card>
        <Card title="Details">
          <Facts facts={{
            Collection: <Name text={job.collection} href={link("jobs", { collection: job.collection })} />,
            Route: <Name text={job.route} href={routeLink(job.route)} />,
            Lane: job.lane && (
              <><Name text={job.lane.key} href={laneLink(job.collection, job.lane.key)} />{limitsText(job.lane)}</>
            ),
            Worker: job.worker && <Name text={job.worker} />,
            Reason: job.reason && <Name text={job.reason} href={link("jobs", { reason: job.reason })} />,
            Schedule: schedule && <Name text={schedule} href={scheduleLink({ ...job, id: schedule })} />,
            "Nominal time": job.nominal_time && <Time at={job.nominal_time} withDate />,
            Tags: Object.keys(job.tags ?? {}).length > 0 && <Tags job={job} />,
            Attempts: count(job.attempt_count),
            "Last attempt": job.lateness_ms != null && `began ${duration(job.lateness_ms)} late`,
            Mode: job.mode?.replaceAll("_", " "),
            Expires: job.expire_after_ms && `${duration(job.expire_after_ms)} after its trigger time (expire_after_ms)`,
            Version: job.version,
            Successor: job.successor && (
              <>version {job.successor.version}, due <Time at={job.successor.trigger_time} withDate /></>
            ),
          }} />
          {progress && <><h3>Progress</h3><Code label="the progress" text={indent(progress)} /></>}
          {job.webhook_id && <><h3>webhook-id</h3><Code label="the webhook-id" text={job.webhook_id} /></>}
          {traceId && <><h3>Trace id</h3><Code label="the trace id" text={traceId} /></>}
        </Card>
      </div>
      <Meta job={job} meta={meta} />
      <Commands job={job} meta={meta} />
    </>
  );
}

function Meta({ job, meta }: Found) {
  const [isRaw, setIsRaw] = useState(false);
  const choice = meta && (
    <label class="check"><input type="checkbox" checked={isRaw} onChange={() => setIsRaw(!isRaw)} /> Exact bytes</label>
  );
  return (
    <Card title="Meta" aside={choice}>
      {meta ? <Code label="the meta" text={isRaw ? meta : indent(meta)} />
        : <p class="muted">The job is {job.state}, and its meta was not kept.</p>}
      {!meta && job.state === "delivered" && <KeepHint db={job.db} route={job.route} setting="keep_delivered" />}
    </Card>
  );
}

function Commands({ job, meta }: Found) {
  const { db, collection, id, trigger_time, route, tags, mode, expire_after_ms, lane } = job;
  const path = ["job", db, collection, id];
  const body = meta && withRawMeta({ trigger_time, route, tags, mode, expire_after_ms, lane }, meta);
  return (
    <Card title="With curl">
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
    </Card>
  );
}
