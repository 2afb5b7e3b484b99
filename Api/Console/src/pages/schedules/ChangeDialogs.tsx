// The dialogs that run, pause, resume and delete a schedule.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { ifMatch, ok, randomText, rest } from "../../api/client";
import { useKnownVersion } from "../../api/conflicts";
import { useIdempotencyKey } from "../../api/idempotency";
import { readExactSchedule } from "../../api/reads";
import type { Schedule } from "../../api/types";
import { DeclaredNote, useDeclaration } from "../../parts/Declared";
import { Dialog, open } from "../../parts/Dialog";
import { go, link } from "../../state/address";
import { scheduleText } from "../../text/names";
import { waitText } from "./failures";
import { scheduleTextsOf } from "./fields";

const pauseEffect = "The schedule creates no further jobs. Jobs that are already due still run, and are retried.";

const afterPause = {
  latest: "If it has missed times during the pause, the latest one gets a job, which is due now.",
  all: "Each time that it has missed within its window (a day by default) gets a job, which is due now.",
  none: "The times that it has missed during the pause are skipped.",
};

export function RunDialog({ schedule }: { schedule: Schedule }): JSX.Element {
  const { db, collection, id, overlap, open_jobs } = schedule;
  const [key] = useState(randomText);
  const isForced = overlap !== "allow" && open_jobs.length > 0;
  const submit = async (): Promise<string> => {
    const query = isForced ? { if_idle: false } : {};
    const params = { path: { db, collection, id }, query, header: { "Idempotency-Key": key } };
    await ok(rest.POST("/schedule/{db}/{collection}/{id}/run", { params }));
    return "The job is created.";
  };
  return (
    <Dialog title={`Run now: ${scheduleText(schedule)}`} confirm={isForced ? "Run beside it" : "Run now"}
      onSubmit={submit}>
      <p>One extra job is created, which is due now.</p>
      {isForced && <p>A job of this schedule is unfinished, and the schedule allows no overlap.</p>}
    </Dialog>
  );
}

/** Pauses a schedule, or resumes a paused one. */
export function PauseDialog({ schedule }: { schedule: Schedule }): JSX.Element {
  const { db, collection, id, state, missed } = schedule;
  const [key] = useState(randomText);
  const isPaused = state === "paused";
  const verb = isPaused ? "Resume" : "Pause";
  const submit = async (): Promise<string> => {
    const params = { path: { db, collection, id }, header: { "Idempotency-Key": key } };
    const change = isPaused ? "resume" : "pause";
    const changed = await ok(rest.POST(`/schedule/{db}/{collection}/{id}/${change}`, { params }));
    return `The schedule is ${changed.state}. ${waitText(changed)}`.trimEnd();
  };
  return (
    <Dialog title={`${verb}: ${scheduleText(schedule)}`} confirm={verb} onSubmit={submit}>
      <p>{isPaused ? `The pause ends. ${afterPause[missed]}` : pauseEffect}</p>
    </Dialog>
  );
}

export function DeleteDialog({ schedule, meta }: { schedule: Schedule; meta?: string }): JSX.Element {
  const { db, collection, id, state } = schedule;
  const keyOf = useIdempotencyKey();
  const change = useKnownVersion({ schedule, meta }, () => readExactSchedule(db, collection, id), scheduleTextsOf);
  const declaration = useDeclaration(schedule);
  const submit = () => change(async ({ schedule: { version } }) => {
    const params = { path: { db, collection, id }, header: { ...ifMatch(version), ...keyOf(String(version)) } };
    await ok(rest.DELETE("/schedule/{db}/{collection}/{id}", { params }));
    go(link("schedules", { db }));
    return `The schedule is deleted${declaration.value ? ", until its application starts again" : ""}.`;
  });
  return (
    <Dialog title={`Delete the schedule ${scheduleText(schedule)}`} confirm="Delete" isDangerous onSubmit={submit}
      isBlocked={declaration.value === undefined && !declaration.error}>
      <DeclaredNote live={declaration}>
        Its next start creates the schedule again, and the schedule then runs. A pause lasts through each start
        {state === "paused" ? ", so leave it paused instead." : (
          <>. <button type="button" onClick={() => open(<PauseDialog schedule={schedule} />)}>Pause instead</button></>
        )}
      </DeclaredNote>
      <p>{pauseEffect} Its finished jobs stay readable. {declaration.value === null && "This cannot be undone."}</p>
    </Dialog>
  );
}
