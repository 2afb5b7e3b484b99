import type { ComponentChildren, TargetedEvent } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { address } from "../state/address";
import { refresh } from "../state/live";
import { Store, useStore } from "../state/store";
import { announce } from "./Announcements";
import { Failure, type Parent } from "./basics";

/** A dialog is outside of its page, so a live update neither closes it nor changes what the user confirms. */
const current = new Store<ComponentChildren>(null);
address.subscribe(() => current.set(null));

export function open(dialog: ComponentChildren) {
  // The result of an earlier action could be taken for that of this one.
  announce("");
  current.set(dialog);
}

export const Dialogs = () => <>{useStore(current)}</>;

export type FormValues = Record<string, string>;

/** Trims typed texts. A text that was not edited stays as it is, because a name may begin or end with a space. */
export const valuesOf = (form: HTMLFormElement): FormValues =>
  Object.fromEntries([...new FormData(form)].map(([name, value]) => {
    const { defaultValue } = form.elements.namedItem(name) as HTMLInputElement;
    return [name, value === defaultValue ? defaultValue : String(value).trim()];
  }));

interface Props extends Parent {
  title: string;
  /** The text of the button that submits. Without it, the dialog can only be closed. */
  confirm?: string;
  isDangerous?: boolean;
  isBlocked?: boolean;
  /** Returns the text to announce, if any. If it throws, the dialog stays open and shows the error. */
  onSubmit?: (values: FormValues) => Promise<string | void>;
}

export function Dialog({ title, confirm, isDangerous, isBlocked, onSubmit, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const [isBusy, setIsBusy] = useState(false);
  const [error, setError] = useState<Error>();
  const [self] = useState(() => ({ content: current.value }));
  useLayoutEffect(() => dialog.current!.showModal(), []);

  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    if (isBusy || isBlocked || !onSubmit) return;
    const before = location.href;
    setIsBusy(true);
    setError(undefined);
    try {
      const result = await onSubmit(valuesOf(event.currentTarget as HTMLFormElement));
      if (result) announce(result);
      dialog.current?.close();
    } catch (failure) {
      if (dialog.current?.open) setError(failure as Error);
      else announce(`${title}: ${(failure as Error).message}`);
    }
    setIsBusy(false);

    // Another page reads its own data.
    if (location.href === before) refresh();
  };
  return (
    // Closing would not abort the request, so it is blocked until the response has arrived.
    <dialog ref={dialog} aria-labelledby={titleId} closedby={isBusy ? "none" : "closerequest"}
      onCancel={(event) => isBusy && event.preventDefault()}
      onClose={() => current.value === self.content && current.set(null)}>
      <form onSubmit={submit}>
        <h2 id={titleId}>{title}</h2>
        {children}
        {error && <Failure error={error} />}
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

interface FieldProps extends Partial<Record<InputNames, string>> {
  label: string;
  hint?: ComponentChildren;
  required?: boolean;
  autofocus?: boolean;
  onInput?: (event: TargetedEvent<HTMLInputElement>) => void;
}

export function Field({ label, hint, ...input }: FieldProps) {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input id={id} aria-describedby={hint ? `${id}-hint` : undefined} autocomplete="off" autocapitalize="off"
        spellcheck={false} {...(input as object)} />
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

export function Choice({ label, name, options, initial, onChange }: Record<"label" | "name" | "initial", string>
  & { options: string[]; onChange?: (value: string) => void }) {
  const id = useId();
  const [value, setValue] = useState(initial);
  const choose = (option: string) => {
    setValue(option);
    onChange?.(option);
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select id={id} name={name} value={value} onChange={(event) => choose(event.currentTarget.value)}>
        {options.map((option) => <option value={option}>{option}</option>)}
      </select>
    </div>
  );
}

export const Check = ({ name, isOn, children }: Parent & { name: string; isOn?: boolean }) => (
  <label class="check"><input type="checkbox" name={name} defaultChecked={isOn} /> <span>{children}</span></label>
);
