import { ChevronDown } from "lucide-preact";
import { useRef, useState } from "preact/hooks";
import { Field } from "../../parts/Dialog";
import { FormError, placeError } from "../../parts/problems";
import { Suggestions } from "../../parts/Suggestions";
import { go, link, linkHere, type Params } from "../../state/address";
import { shownZone } from "../../state/clock";
import { refresh } from "../../state/live";
import { addressValue, type Filter, filterLabels, filterNames, filterOf, textOf, timeNames } from "../../text/filter";
import { readField } from "../../text/forms";
import { midnight } from "../../text/times";
import { overdueFilter } from "../now/late";

type Values = Parameters<typeof linkHere>[0];

export type Search = ReturnType<typeof useSearch>;

/** Holds the texts that the user has typed, but not applied. Each change of the address discards them. */
export function useSearch(params: Params) {
  const [state, setState] = useState<{ params: Params; edits: Filter; error?: Error }>();
  const form = useRef<HTMLFormElement>(null);
  const filter = filterOf(params);
  const { edits = {}, error } = state?.params === params ? state : {};
  const edited = filterNames.filter((name) => name in edits && edits[name] !== textOf(filter, name));

  /** Applies the typed texts and further values. Returns false if a text is invalid. */
  const apply = (values: Values = {}) => {
    try {
      // Other fields stay as they are: a name keeps its spaces, and a time its milliseconds.
      const typed = edited.map((name) =>
        [name, readField({ [name]: edits[name]!.trim() }, name, (text) => addressValue(name, text, filter[name]))]);
      const before = location.href;
      go(linkHere({ ...(edited.includes("tags") && { or_id: undefined }), ...Object.fromEntries(typed), ...values }));

      // A new address starts its own search.
      if (location.href === before) {
        setState(undefined);
        refresh();
      }
      return true;
    } catch (failure) {
      setState({ params, edits, error: placeError(form.current!, failure as Error) });
      return false;
    }
  };

  /** Returns the properties of a link that changes some values. It does not drop the typed texts. */
  const linkTo = (values: Values) => ({
    href: linkHere(values),
    onClick: (event: MouseEvent) => {
      if (edited.length === 0) return;
      event.preventDefault();
      apply({ ...values, cursor: undefined });
    },
  });
  const edit = (name: keyof Filter, text: string) => setState({ params, edits: { ...edits, [name]: text } });
  return { filter, form, edits, error, isEdited: edited.length > 0, edit, apply, linkTo };
}

export function FilterForm({ db, search }: { db: string; search: Search }) {
  const { filter, form, edits, error, edit, apply } = search;
  const [isOpen, setIsOpen] = useState(false);
  const conditions = filterNames.filter((name) => filter[name])
    .map((name) => `${filterLabels[name]}: ${textOf(filter, name)}`);
  const field = (name: keyof Filter, input?: { list?: string; placeholder?: string }) => (
    <Field label={filterLabels[name]} name={name} value={edits[name] ?? textOf(filter, name)} {...input}
      onInput={(event) => edit(name, event.currentTarget.value)} />
  );
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (apply()) setIsOpen(false);
  };
  return (
    <form ref={form} class="card filter" aria-label="Filter" onSubmit={submit}>
      <button type="button" class="fold" aria-expanded={isOpen || Boolean(error)} onClick={() => setIsOpen(!isOpen)}>
        Filter <span class="muted">{conditions.join("; ")}</span><ChevronDown />
      </button>
      <FormError value={error}>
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
      </FormError>
      <div class="buttons">
        <button>Search</button>
        {Object.keys(filter).length > 0 && <a class="button" href={link("jobs")}>Clear</a>}
        <Presets search={search} />
      </div>
      <Suggestions db={db} id="collections" group="collections" />
      <Suggestions db={db} id="routes" group="routes" />
    </form>
  );
}

/** A preset replaces the states, the times and the reason, and keeps the other conditions. */
function Presets({ search }: { search: Search }) {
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
        <a {...search.linkTo({ ...noTimes, reason: undefined, ...values })}>{title}</a>
      ))}
    </span>
  );
}
