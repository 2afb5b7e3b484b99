import { ChevronDown } from "lucide-preact";
import { useState } from "preact/hooks";
import { Failure } from "../../parts/basics";
import { Field } from "../../parts/Dialog";
import { Suggestions } from "../../parts/Suggestions";
import { go, link, linkHere, type Params } from "../../state/address";
import { shownZone } from "../../state/clock";
import { refresh } from "../../state/live";
import {
  type Filter, filterLabels, filterNames, isTime, parseTags, textOf, timeNames, timeValue,
} from "../../text/filter";
import { midnight } from "../../text/times";
import { overdueFilter } from "../now/late";

/** The texts that the user has typed, but not submitted. Each change of the address discards them. */
export function useEdits(params: Params): [Filter, (edits: Filter) => void] {
  const [state, setState] = useState<{ params: Params; edits: Filter }>();
  return [state?.params === params ? state.edits : {}, (edits) => setState({ params, edits })];
}

/** Returns the names of the fields that differ from the address. */
export const editedNames = (filter: Filter, edits: Filter) =>
  filterNames.filter((name) => name in edits && edits[name] !== textOf(filter, name));

interface Props {
  db: string;
  filter: Filter;
  edits: Filter;
  setEdits: (edits: Filter) => void;
}

export function FilterForm({ db, filter, edits, setEdits }: Props) {
  const [error, setError] = useState<Error>();
  const [isOpen, setIsOpen] = useState(false);
  const conditions = filterNames.filter((name) => filter[name])
    .map((name) => `${filterLabels[name]}: ${textOf(filter, name)}`);
  const field = (name: keyof Filter, input?: { list?: string; placeholder?: string }) => (
    <Field label={filterLabels[name]} name={name} value={edits[name] ?? textOf(filter, name)} {...input}
      onInput={(event) => setEdits({ ...edits, [name]: event.currentTarget.value })} />
  );
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    try {
      // Other fields stay as they are: a name keeps its spaces, and a time its milliseconds.
      const values = Object.fromEntries(editedNames(filter, edits).map((name) =>
        [name, isTime(name) ? timeValue(edits[name]!.trim()) : edits[name]!.trim()]));
      if (values.tags) parseTags(values.tags);
      const before = location.href;
      go(linkHere(values));
      setError(undefined);
      setIsOpen(false);

      // A new address starts its own search.
      if (location.href !== before) return;
      setEdits({});
      refresh();
    } catch (failure) {
      setError(failure as Error);
    }
  };
  return (
    <form class="card filter" aria-label="Filter" onSubmit={submit}>
      <button type="button" class="fold" aria-expanded={isOpen} onClick={() => setIsOpen(!isOpen)}>
        Filter <span class="muted">{conditions.join("; ")}</span><ChevronDown />
      </button>
      <div class="fields">
        {field("id_prefix")}
        {field("collection", { list: "collections" })}
        {field("route", { list: "routes" })}
        {field("tags", { placeholder: "name=value" })}
        {filter.lane_id && field("lane_id")}
        {filter.reason && field("reason")}
      </div>
      <details open={timeNames.some((name) => filter[name])}>
        <summary>Times</summary>
        <div class="fields">
          {timeNames.map((name) => field(name))}
        </div>
        <small>Examples: now, +1h, -2d, 2030-01-31 18:00 ({shownZone()}).</small>
      </details>
      {error && <Failure error={error} />}
      <div class="buttons">
        <button>Search</button>
        {Object.keys(filter).length > 0 && <a class="button" href={link("jobs")}>Clear</a>}
        <Presets onChoose={() => setEdits({})} />
      </div>
      <Suggestions db={db} id="collections" group="collections" />
      <Suggestions db={db} id="routes" group="routes" />
    </form>
  );
}

/** A preset replaces the states, the times and the reason, and keeps the other conditions. */
function Presets({ onChoose }: { onChoose: () => void }) {
  const presets = {
    "Due in the next hour": { state: "scheduled,retrying", due_from: "now", due_to: "+1h" },
    Late: overdueFilter,
    "Dead today": { state: "dead", finished_from: midnight(0) },
    "Dead yesterday": { state: "dead", finished_from: midnight(-1), finished_to: midnight(0) },
    "Succeeded today": { state: "delivered", finished_from: midnight(0) },
    "Succeeded yesterday": { state: "delivered", finished_from: midnight(-1), finished_to: midnight(0) },
  };
  const noTimes = Object.fromEntries(timeNames.map((name) => [name, undefined]));
  return (
    <span class="presets">
      {Object.entries(presets).map(([title, values]) => (
        <a href={linkHere({ ...noTimes, reason: undefined, ...values })} onClick={onChoose}>{title}</a>
      ))}
    </span>
  );
}
