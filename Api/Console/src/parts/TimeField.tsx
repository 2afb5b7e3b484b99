import { useState } from "preact/hooks";
import { now, shownZone, tick } from "../state/clock";
import { useStore } from "../state/store";
import { absolute, relative } from "../text/times";
import { parseTime } from "../text/typed";
import type { Parent } from "./basics";
import { Field, type FieldProps } from "./Dialog";

interface Props extends FieldProps {
  parse?: (text: string) => number;
  /** Describes the effect of a past time. The user must then confirm each past time that they type. */
  ifPast?: string;
}

/** A field for a time, which shows how the typed text is interpreted. */
export function TimeField({ label, hint, parse = parseTime, ifPast, ...input }: Props) {
  const [typed, setTyped] = useState("");
  useStore(tick);
  const before = now();
  const at = typed === input.defaultValue ? undefined : readQuietly(typed, parse);
  return (
    <div class="with-consent">
      <Field label={`${label} (${shownZone()})`} {...input}
        onInput={(event) => setTyped(event.currentTarget.value.trim())}
        hint={at === undefined ? hint : `Read as ${absolute(at)}, ${relative(at)}.`} />
      {ifPast && at !== undefined && at < before && (
        <Consent key={typed}>{absolute(at)} is in the past. {ifPast}</Consent>
      )}
    </div>
  );
}

/** The form cannot be submitted until the user has ticked this box. */
export const Consent = ({ children }: Parent) =>
  <label class="check note warn"><input type="checkbox" required /> <span>{children}</span></label>;

/** A text is often incomplete while the user types. Its error appears when the form is submitted. */
export function readQuietly(text: string, parse: (text: string) => number): number | undefined {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}
