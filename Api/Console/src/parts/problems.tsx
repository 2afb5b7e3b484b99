// Puts the error of a form at its field, with the labels that the form shows.
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { ApiError } from "../api/client";
import { Conflict, FieldError, touchedNames } from "../text/forms";
import { fieldOfCode, formNamesOf, plainReason } from "../text/refusals";
import { shortened } from "../text/visible";

/** The error of the surrounding form. A field shows it if it has that field's name. */
export const FormError = createContext<Error | undefined>(undefined);

export function useFieldError(name?: string): FieldError | undefined {
  const error = useContext(FormError);
  return error instanceof FieldError && error.field === name ? error : undefined;
}

const inputOf = (form: HTMLFormElement, name: string) =>
  form.querySelector<HTMLInputElement>(`[name="${CSS.escape(name)}"]`);

const labelOf = (input: HTMLInputElement | null | undefined) =>
  (input?.labels?.[0]?.querySelector("span")?.firstChild ?? input?.labels?.[0])?.textContent?.replace(/ \(.*/, "");

/** Returns an error in the form's words, and moves the focus to its field. Only then is the result a FieldError. */
export function placeError(form: HTMLFormElement, error: Error): Error {
  if (error instanceof Conflict) return new Error(conflictText(form, error));
  const find = (field: string) => formNamesOf(field).map((name) => inputOf(form, name)).find(Boolean);
  const { code = "", details } = (error instanceof ApiError && error.problem) || {};
  const field = error instanceof FieldError ? error.field : details?.field ?? fieldOfCode[code];
  const input = field && find(field);
  if (!input) return error instanceof FieldError ? new Error(error.message) : error;
  input.closest("details")?.setAttribute("open", "");
  input.focus();
  const reason = details?.reason && plainReason(field, details.reason, (name) => labelOf(find(name)));
  return new FieldError(input.name, reason ? `"${labelOf(input)}" ${reason}.` : `${labelOf(input)}: ${error.message}`);
}

function conflictText(form: HTMLFormElement, { message, before, after }: Conflict): string {
  const text = (value?: string) => (value ? shortened(value) : "none");
  const changes = touchedNames(before, after).map((name) => {
    const label = labelOf(inputOf(form, name)) ?? name.replace(/_(ms|at)$/, "").replaceAll("_", " ");
    return `"${label}" was ${text(before[name])}, and is now ${text(after[name])}.`;
  });
  const advice = form.querySelector("input:not([type=checkbox])")
    ? "Your input is kept. Confirm again to save only the fields that you have edited."
    : "Confirm again if you still want this.";
  return [message, ...changes, advice].join(" ");
}
