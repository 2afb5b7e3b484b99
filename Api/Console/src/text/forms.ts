// The texts of a form, and what can be wrong with them. parts/problems.tsx shows these errors.

/** The texts by the names of their fields. A checkbox that is not ticked has none. */
export type FormValues = Record<string, string>;

export class FieldError extends Error {
  constructor(readonly field: string, message: string) {
    super(message);
  }
}

/** Somebody else has changed the object of a form. Both arguments have that object's texts. */
export class Conflict extends Error {
  constructor(readonly before: FormValues, readonly after: FormValues) {
    super("Somebody else has made a change meanwhile, so yours was not made.");
  }
}

/** Converts the text of a field, so that an error appears at that field. Returns undefined if the field is empty. */
export function readField<T>(values: FormValues, name: string, parse: (text: string) => T): T | undefined {
  try {
    return values[name] ? parse(values[name]) : undefined;
  } catch (error) {
    throw new FieldError(name, (error as Error).message);
  }
}

/** Returns the names of the fields whose texts differ from those that the form has shown. */
export const touchedNames = (values: FormValues, shown: FormValues) =>
  Object.keys(shown).filter((name) => (values[name] ?? "") !== shown[name]);

export const flagText = (isOn?: boolean | null) => (isOn ? "on" : "");

export const itemsOf = (text: string | undefined, separator: string) =>
  (text ?? "").split(separator).map((item) => item.trim()).filter(Boolean);
