import type { ComponentChildren, TargetedEvent } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { address } from "../state/address";
import { clearCache } from "../state/cache";
import { refresh } from "../state/live";
import { Store, useStore } from "../state/store";
import { warnings } from "../state/warnings";
import { FieldError, type FormValues } from "../text/forms";
import { hiddenCodes } from "../text/visible";
import { announce } from "./Announcements";
import { Failure, type Parent } from "./basics";
import { DeclaredMark } from "./Declared";
import { FormError, placeError, useFieldError } from "./problems";
import { Suggestions } from "./Suggestions";

/** A dialog is outside of its page, so a live update neither closes it nor changes what the user confirms. */
const current = new Store<ComponentChildren>(null);
address.subscribe(() => current.set(null));

export function open(dialog: ComponentChildren) {
  // The result of an earlier action could be taken for that of this one.
  announce("");
  warnings.set([]);
  current.set(dialog);
}

export const Dialogs = () => <>{useStore(current)}</>;

export type { FormValues };

/** Trims typed texts. A text that was not edited stays as it is, because a name may begin or end with a space. */
export const valuesOf = (form: HTMLFormElement): FormValues =>
  Object.fromEntries([...new FormData(form)].map(([name, value]) => {
    const { defaultValue } = form.elements.namedItem(name) as HTMLInputElement;

    // A text area converts all line breaks to line feeds.
    return [name, value === defaultValue?.replace(/\r\n?/g, "\n") ? defaultValue : String(value).trim()];
  }));

/** The browser accepts a required field that has only spaces. */
function checkedValuesOf(form: HTMLFormElement): FormValues {
  const values = valuesOf(form);
  const empty = [...form.querySelectorAll<HTMLInputElement>("[name][required]")].find(({ name }) => !values[name]);
  if (empty) throw new FieldError(empty.name, "It must not be empty.");
  return values;
}

interface Props extends Parent {
  title: string;
  /** The text of the button that submits. Without it, the dialog can only be closed. */
  confirm?: string;
  isDangerous?: boolean;
  isBlocked?: boolean;
  /** Returns the text to announce, if any. If it throws, the dialog stays open and shows the error. */
  onSubmit?: (values: FormValues) => Promise<string | void>;
  /** The dialog calls this with the values of its form when it opens, and after each edit. */
  onValues?: (values: FormValues) => void;
}

export function Dialog({ title, confirm, isDangerous, isBlocked, onSubmit, onValues, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const [isBusy, setIsBusy] = useState(false);
  const [error, setError] = useState<Error>();
  const [self] = useState(() => ({ content: current.value }));
  useLayoutEffect(() => dialog.current!.showModal(), []);

  // The values are read after rendering, because an edit may add fields to the form.
  const [editCount, setEditCount] = useState(0);
  const onEdit = onValues && (() => setEditCount((count) => count + 1));
  useLayoutEffect(() => onValues?.(valuesOf(dialog.current!.querySelector("form")!)), [editCount]);

  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    if (isBusy || isBlocked || !onSubmit) return;
    const [form, before] = [event.currentTarget as HTMLFormElement, location.href];
    setIsBusy(true);
    setError(undefined);
    try {
      const result = await onSubmit(checkedValuesOf(form));
      if (result) announce(result);
      dialog.current?.close();
    } catch (failure) {
      if (dialog.current?.open) setError(placeError(form, failure as Error));
      else announce(`${title}: ${(failure as Error).message}`);
    }
    setIsBusy(false);
    clearCache();

    // Another page reads its own data.
    if (location.href === before) refresh();
  };
  return (
    // Closing would not abort the request, so it is blocked until the response has arrived.
    <dialog ref={dialog} aria-labelledby={titleId} closedby={isBusy ? "none" : "closerequest"}
      onCancel={(event) => isBusy && event.preventDefault()}
      onClose={() => current.value === self.content && current.set(null)}>
      <form onSubmit={submit} onInput={onEdit}>
        <h2 id={titleId}>{title}</h2>
        <div class="content"><FormError value={error}>{children}</FormError></div>
        {error && !(error instanceof FieldError) && <Failure error={error} />}
        <div class="buttons">
          <button type="button" disabled={isBusy} onClick={() => dialog.current!.close()}>Close</button>
          {confirm && (
            <button class={isDangerous ? "danger" : "primary"} disabled={isBlocked} aria-busy={isBusy}>
              {confirm}{isBusy && "…"}
            </button>
          )}
        </div>
      </form>
    </dialog>
  );
}

type InputNames = "name" | "value" | "defaultValue" | "placeholder" | "pattern" | "list" | "type" | "autocomplete";

export interface FieldProps extends Partial<Record<InputNames, string>> {
  label: string;
  hint?: ComponentChildren;
  required?: boolean;
  autofocus?: boolean;
  onInput?: (event: TargetedEvent<HTMLInputElement>) => void;
}

export function Field({ label, hint, ...input }: FieldProps) {
  const id = useId();
  const [typed, setTyped] = useState(input.defaultValue);
  const error = useFieldError(input.name);
  return (
    <div class="field" onInput={(event) => setTyped((event.target as HTMLInputElement).value)}>
      <label for={id}>{label}</label>
      <input id={id} aria-describedby={hint ? `${id}-hint` : undefined} autocomplete="off" autocapitalize="off"
        spellcheck={false} aria-invalid={error && true} {...(input as object)} />
      <Problem name={input.name} />
      <DeclaredMark name={input.name} />
      {hint && <small id={`${id}-hint`}>{hint}</small>}
      <HiddenCharacters text={input.value ?? typed} />
    </div>
  );
}

function Problem({ name }: { name?: string }) {
  const error = useFieldError(name);
  const element = useRef<HTMLElement>(null);
  useLayoutEffect(() => void element.current?.scrollIntoView({ block: "nearest" }), [error]);
  return error ? <small ref={element} class="invalid" role="alert">{error.message}</small> : null;
}

/** A field must keep its exact value, so its hidden characters are named below it. */
function HiddenCharacters({ text = "" }: { text?: string }) {
  const codes = hiddenCodes(text);
  return codes.length === 0 ? null : <small class="problem">This text has hidden characters: {codes.join(" ")}</small>;
}

export function NameField({ db, name, initial }: { db: string; name: "collection" | "route"; initial?: string }) {
  const list = useId();
  return (
    <>
      <Field label={name === "route" ? "Route" : "Collection"} name={name} required defaultValue={initial}
        list={list} />
      <Suggestions db={db} id={list} group={`${name}s`} />
    </>
  );
}

const zones = [...new Set(["UTC", ...Intl.supportedValuesOf("timeZone")])];

export const ZoneField = ({ label, name, initial }: Record<"label" | "name" | "initial", string>) => (
  <>
    <Field label={label} name={name} list="zones" placeholder="UTC" defaultValue={initial} />
    <datalist id="zones">{zones.map((zone) => <option value={zone} />)}</datalist>
  </>
);

export function MetaField({ initial = "{}", rows }: { initial?: string; rows: number }) {
  const id = useId();
  const [typed, setTyped] = useState(initial);
  return (
    <div class="field">
      <label for={id}>Data (meta)</label>
      <textarea id={id} name="meta" rows={rows} required spellcheck={false} defaultValue={initial}
        onInput={(event) => setTyped(event.currentTarget.value)} />
      <Problem name="meta" />
      <DeclaredMark name="meta" />
      <HiddenCharacters text={typed} />
    </div>
  );
}

export function Choice({ label, name, options, titles, initial, onChange }: Record<"label" | "name" | "initial", string>
  & { options: string[]; titles?: Record<string, string>; onChange?: (value: string) => void }) {
  const id = useId();
  const [value, setValue] = useState(initial);
  const choose = (option: string) => {
    setValue(option);
    onChange?.(option);
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select id={id} name={name} value={value} onInput={(event) => choose(event.currentTarget.value)}>
        {options.map((option) => <option value={option}>{titles?.[option] ?? option}</option>)}
      </select>
      <Problem name={name} />
      <DeclaredMark name={name} />
    </div>
  );
}

export const Check = ({ name, isOn, children }: Parent & { name: string; isOn?: boolean | null }) => (
  <label class="check">
    <input type="checkbox" name={name} defaultChecked={!!isOn} /> <span>{children}<DeclaredMark name={name} /></span>
  </label>
);
