import { linkHere, replace } from "../state/address";

/** Narrows the rows that a page has read, by the parameter `q` of the address. */
export const ListFilter = ({ label, text, cursor }: { label: string; text?: string; cursor?: string }) => (
  <input type="search" aria-label={label} placeholder={label} value={text ?? ""}
    onInput={(event) => replace(linkHere({ q: event.currentTarget.value, cursor }))} />
);

export const matches = (text: string | undefined, ...names: (string | undefined)[]) =>
  names.some((name) => name?.toLowerCase().includes(text?.toLowerCase() ?? ""));
