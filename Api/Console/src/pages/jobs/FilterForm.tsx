import { useState } from "preact/hooks";
import { ok, rest } from "../../api/client";
import { Failure } from "../../parts/basics";
import { Field, valuesOf } from "../../parts/Dialog";
import { go, link, linkHere } from "../../state/address";
import { shownZone } from "../../state/clock";
import { refresh, useLive } from "../../state/live";
import { type Filter, filterLabels, parseTags, timeNames, timeText, timeValue } from "../../text/filter";
import { midnight } from "../../text/times";
import { overdueFilter } from "../now/Attention";

const suggestionCountMax = 200;

export function FilterForm({ db, filter }: { db: string; filter: Filter }) {
  const [error, setError] = useState<Error>();
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    try {
      const values = valuesOf(event.currentTarget as HTMLFormElement);
      if (values.tags) parseTags(values.tags);

      // An unchanged time keeps its milliseconds, which the form does not show.
      const times = timeNames.map((name) =>
        [name, values[name] === timeText(filter[name] ?? "") ? filter[name] : timeValue(values[name]!)]);
      go(linkHere({ ...values, ...Object.fromEntries(times) }));
      setError(undefined);
      refresh();
    } catch (failure) {
      setError(failure as Error);
    }
  };
  return (
    <form class="card filter" aria-label="Filter" onSubmit={submit}>
      <div class="fields">
        <FilterField name="id_prefix" value={filter.id_prefix} />
        <FilterField name="collection" value={filter.collection} list="collections" />
        <FilterField name="route" value={filter.route} list="routes" />
        <FilterField name="tags" value={filter.tags} placeholder="name=value" />
      </div>
      <details open={timeNames.some((name) => filter[name])}>
        <summary>Times</summary>
        <div class="fields">
          {timeNames.map((name) => <FilterField name={name} value={timeText(filter[name] ?? "")} />)}
        </div>
        <small>Examples: now, +1h, -2d, 2030-01-31 18:00 ({shownZone()}).</small>
      </details>
      {error && <Failure error={error} />}
      <div class="buttons">
        <button class="primary">Search</button>
        {Object.keys(filter).length > 0 && <a class="button" href={link("jobs")}>Clear</a>}
        <Presets />
      </div>
      <Suggestions db={db} group="collections" />
      <Suggestions db={db} group="routes" />
    </form>
  );
}

/** Shows the value of the address, until the user types another one. */
function FilterField({ name, value = "", ...input }:
  { name: keyof Filter; value?: string; list?: string; placeholder?: string }) {
  const [edit, setEdit] = useState({ of: value, text: value });
  if (edit.of !== value) setEdit({ of: value, text: value });
  return (
    <Field label={filterLabels[name]} name={name} value={edit.text} {...input}
      onInput={(event) => setEdit({ of: value, text: event.currentTarget.value })} />
  );
}

/** A preset replaces the states and the times, and keeps the other conditions. */
function Presets() {
  const presets = {
    "Due in the next hour": { state: "scheduled,retrying", due_from: "now", due_to: "+1h" },
    Late: overdueFilter,
    "Dead today": { state: "dead", finished_from: midnight(0) },
    "Dead yesterday": { state: "dead", finished_from: midnight(-1), finished_to: midnight(0) },
  };
  const noTimes = Object.fromEntries(timeNames.map((name) => [name, undefined]));
  return (
    <span class="presets">
      {Object.entries(presets).map(([title, values]) => <a href={linkHere({ ...noTimes, ...values })}>{title}</a>)}
    </span>
  );
}

/** The field works without suggestions, so a failure is not shown. */
function Suggestions({ db, group }: { db: string; group: "collections" | "routes" }) {
  const params = { path: { db }, query: { limit: suggestionCountMax } };
  const { value } = useLive((signal) => ok(rest.GET(`/count/{db}/${group}`, { params, signal })), [db], Infinity);
  return <datalist id={group}>{value?.groups.map(({ name }) => <option value={name} />)}</datalist>;
}
