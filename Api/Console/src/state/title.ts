import { useEffect } from "preact/hooks";
import { visible } from "../text/visible";

export function setTitle(subject?: string, db?: string) {
  document.title = visible([subject, db, "Time Machine DB"].filter(Boolean).join(" · "));
}

/** Replaces the title that the address gives a tab, once the page has read a better one. */
export function useTitle(subject: string | null | undefined, db: string) {
  useEffect(() => {
    if (subject) setTitle(subject, db);
  }, [subject, db]);
}
