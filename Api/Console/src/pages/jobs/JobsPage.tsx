import { ok, rest } from "../../api/client";
import { countJobs, readListPage } from "../../api/reads";
import { type Job, type JobState, jobStates } from "../../api/types";
import type { PageProps } from "../../App";
import { Code, Failure, Heading, stateTones } from "../../parts/basics";
import { open } from "../../parts/Dialog";
import { Menu } from "../../parts/Menu";
import { useLive } from "../../state/live";
import { isMapped } from "../../state/mapping";
import { may } from "../../state/session";
import { curl } from "../../text/curl";
import { type Filter, queryOf, statesOf } from "../../text/filter";
import { rawField, rawObjects } from "../../text/json";
import { atLeast, sum } from "../../text/numbers";
import { restNameHint, stateWord } from "../../text/states";
import { findInLanes, FoundInLanes } from "../lanes/FoundInLanes";
import { FoundSchedules } from "../schedules/FoundSchedules";
import { actions, rules } from "./actions";
import { BulkDialog, statesFor } from "./BulkDialog";
import { Changes } from "./Changes";
import { FailureGroups, hasFailureGroups } from "./FailureGroups";
import { FilterForm, type Search, useSearch } from "./FilterForm";
import { JobList } from "./JobList";
import { NewJobDialog } from "./NewJobDialog";
import { NoJob, UnfinishedNote } from "./NoJob";

const pageSize = 50;

type Counts = Awaited<ReturnType<typeof countJobs>>;

export function JobsPage({ db, params }: PageProps) {
  const search = useSearch(params);
  const { filter, isEdited } = search;
  const searchedId = filter.id_prefix ?? params.or_id;

  // With counters, the other states cost nothing, and their buttons show what they would find.
  // Any other count reads jobs, and needs the states to find them in an index.
  const hasCounters = Object.keys(filter).every((name) => ["collection", "route", "state"].includes(name));
  const counted = hasCounters ? { ...filter, state: undefined } : filter;
  const counts = useLive((signal) => countJobs(db, queryOf(counted), signal), [db, counted]);
  const inLanes = useLive(
    (signal) => findInLanes(db, filter, params.or_id, signal), [db, filter, searchedId], Infinity);
  const read = (signal: AbortSignal) => {
    const query = queryOf(filter);
    return readListPage(pageSize, params.cursor, async (limit, cursor) => {
      const request = { params: { path: { db }, query: { ...query, limit, cursor } }, signal };
      const text = await ok(rest.GET("/job/{db}", { ...request, parseAs: "text" }));
      const page = JSON.parse(text) as { jobs: Job[]; cursor?: string };
      const metas = rawObjects(rawField(text, "jobs")!).map((job) => rawField(job, "meta"));
      return { items: page.jobs.map((job, index) => ({ ...job, metaText: metas[index] })), cursor: page.cursor };
    }).then((page) => ({ ...page, command: curl("GET", ["job", db], { query }) }));
  };
  return (
    <>
      <Heading title="Jobs">
        <a class="button" {...search.linkTo({ watch: params.watch ? undefined : 1, cursor: params.cursor })}>
          {params.watch ? "Stop watching" : "Watch changes"}
        </a>
        {may("write", db) && <button class="primary" onClick={() => open(<NewJobDialog db={db} />)}>New job</button>}
      </Heading>
      {searchedId && <FoundSchedules db={db} text={searchedId} />}
      <FilterForm db={db} search={search} />
      <FoundInLanes found={inLanes} />
      <StateButtons search={search} counted={counted} counts={counts.value} />
      {filter.finished_to && !filter.state && <UnfinishedNote db={db} filter={filter} />}
      {hasFailureGroups(filter) && <FailureGroups db={db} search={search} />}
      {params.watch && <Changes key={JSON.stringify(filter)} db={db} filter={filter} />}
      <JobList key={JSON.stringify([filter, params.cursor])} db={db} cursor={params.cursor} read={read}
        empty={<NoJob db={db} params={params} inLanes={inLanes} />}
        summary={(hasFailed) => counts.value
          ? <Matches db={db} filter={filter} counts={counts.value} isEdited={isEdited} />
          : counts.error && !hasFailed ? <Failure error={counts.error}> The jobs were not counted.</Failure>
          : !hasFailed && <span class="muted">Counting…</span>}
        footer={({ command }) => !isMapped && (
          <>
            <details><summary>This search with curl</summary><Code label="the command" text={command} /></details>
            <p class="muted">
              In REST, a running job is <code>claimed</code>, and one that has succeeded
              is <code>delivered</code>.
            </p>
          </>
        )} />
    </>
  );
}

function StateButtons({ search, counted, counts }: { search: Search; counted: Filter; counts?: Counts }) {
  const isCounted = (state: JobState) => !counted.state || statesOf(counted).includes(state);
  const chosen = statesOf(search.filter);
  const toggle = (state: JobState) => search.apply({
    state: jobStates.filter((other) => chosen.includes(other) !== (other === state)).join(","),
  });
  return (
    <div class="buttons states" role="group" aria-label="States">
      {jobStates.map((state) => (
        <button class={counts?.states[state] ? stateTones[state] : "plain"} aria-pressed={chosen.includes(state)}
          title={restNameHint(state)} onClick={() => toggle(state)}>
          {stateWord(state)}{" "}
          <strong>{counts && isCounted(state) && atLeast(counts.states[state], counts.exact)}</strong>
        </button>
      ))}
    </div>
  );
}

/** An action uses the filter of the address, so it is disabled while the form shows another one. */
function Matches({ db, filter, counts: { states, exact }, isEdited }:
  { db: string; filter: Filter; counts: Counts; isEdited: boolean }) {
  const total = (chosen: JobState[]) => sum(chosen.map((state) => states[state] ?? 0));
  const matching = total(statesFor("delete", filter));
  const offered = actions.filter((action) => {
    const fitting = statesFor(action, filter);
    return may("write", db) && fitting.length > 0 && (!exact || total(fitting) > 0);
  });
  return (
    <>
      <strong>{atLeast(matching, exact)} {matching === 1 ? "job matches" : "jobs match"}</strong>
      {isEdited && <span class="muted">The filter has changed. Press Search to apply it.</span>}
      <Menu label="Bulk actions" isDisabled={isEdited} items={offered.map((action) => ({
        // The counts do not say how many of the delivered jobs were kept.
        text: action === "replay" ? "Replay matching"
          : `${rules[action].verb} ${atLeast(total(statesFor(action, filter)), exact)} matching`,
        destroys: rules[action].destroys,
        onChoose: () => open(<BulkDialog db={db} action={action} filter={filter} counts={{ states, exact }} />),
      }))} />
    </>
  );
}
