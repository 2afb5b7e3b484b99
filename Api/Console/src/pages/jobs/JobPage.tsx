import { useState } from "preact/hooks";
import { okOrNull, rest } from "../../api/client";
import type { Job } from "../../api/types";
import type { PageProps } from "../../App";
import { Card, Code, Empty, Facts, Heading, Loaded, Note, StateBadge, Time } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { link, routeLink } from "../../state/address";
import { useLive } from "../../state/live";
import { may } from "../../state/session";
import { curl } from "../../text/curl";
import { indent, rawField, withRawMeta } from "../../text/json";
import { count } from "../../text/numbers";
import { duration } from "../../text/times";
import { ActionDialog } from "./ActionDialog";
import { actions, fits, rules } from "./actions";
import { Diagnosis } from "./Diagnosis";
import { Tags } from "./JobList";
import { NewJobDialog } from "./NewJobDialog";
import { paceMs } from "./pace";
import { Timeline } from "./Timeline";

interface Found {
  job: Job;
  /** The meta, byte for byte. */
  meta?: string;
}

export function JobPage({ db, params: { collection = "", id = "" } }: PageProps) {
  const found = useLive<Found | null>(async (signal) => {
    const params = { path: { db, collection, id } };
    const text = await okOrNull(rest.GET("/job/{db}/{collection}/{id}", { params, signal, parseAs: "text" }));
    return text === null ? null : { job: JSON.parse(text) as Job, meta: rawField(text, "meta") };
  }, [db, collection, id], (value) => (value ? paceMs(value.job) : 3_000));
  return (
    <>
      <Heading title={`Job ${id}`} badge={found.value && <StateBadge state={found.value.job.state} />}>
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
    {actions.filter((action) => fits(action, job)).map((action) => (
      <button key={action} onClick={() => open(<ActionDialog action={action} jobs={[job]} />)}>
        {rules[action].verb}
      </button>
    ))}
    <button onClick={() => open(<NewJobDialog db={job.db} original={job} meta={meta} />)}>Copy as new</button>
  </>
);

function Details({ job, meta }: Found) {
  const schedule = job.nominal_time ? job.id.slice(0, job.id.lastIndexOf("@")).replace(/^\{|\}$/g, "") : undefined;
  return (
    <>
      <Diagnosis job={job} />
      <div class="columns wide-left">
        <Card title="Timeline"><Timeline job={job} /></Card>
        <Card title="Details">
          <Facts facts={{
            Collection: <a href={link("jobs", { collection: job.collection })}>{job.collection}</a>,
            Route: <a href={routeLink(job.route)}>{job.route}</a>,
            Schedule: schedule && (
              <a href={link("schedule", { collection: job.collection, id: schedule })}>{schedule}</a>
            ),
            "Nominal time": job.nominal_time && <Time at={job.nominal_time} withDate />,
            Tags: Object.keys(job.tags ?? {}).length > 0 && <Tags job={job} />,
            Attempts: count(job.attempt_count),
            "Start of the last attempt": job.lateness_ms != null && `${duration(job.lateness_ms)} late`,
            Mode: job.mode?.replaceAll("_", " "),
            Expires: job.expire_after_ms && `${duration(job.expire_after_ms)} after its trigger time (expire_after_ms)`,
            Version: job.version,
          }} />
        </Card>
      </div>
      <Meta meta={meta} />
      <Commands job={job} meta={meta} />
    </>
  );
}

function Meta({ meta }: { meta?: string }) {
  const [isRaw, setIsRaw] = useState(false);
  const choice = meta && (
    <label class="check"><input type="checkbox" checked={isRaw} onChange={() => setIsRaw(!isRaw)} /> Exact bytes</label>
  );
  return (
    <Card title="Meta" aside={choice}>
      {meta ? <Code label="the meta" text={isRaw ? meta : indent(meta)} />
        : <Empty>The meta of a delivered, cancelled or expired job is deleted.</Empty>}
    </Card>
  );
}

function Commands({ job, meta }: Found) {
  const { db, collection, id, trigger_time, route, tags, mode, expire_after_ms } = job;
  const path = ["job", db, collection, id];
  const body = meta && withRawMeta({ trigger_time, route, tags, mode, expire_after_ms }, meta);
  return (
    <Card title="With curl">
      <h3>Read</h3>
      <Code label="the command that reads the job" text={curl("GET", path)} />
      {fits("redrive", job) && (
        <><h3>Redrive</h3><Code label="the command that redrives it" text={curl("POST", [...path, "redrive"])} /></>
      )}
      {body && !job.nominal_time && (
        <><h3>Create or replace</h3><Code label="the command that creates it" text={curl("PUT", path, { body })} /></>
      )}
    </Card>
  );
}
