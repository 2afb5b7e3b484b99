// Shows the settings that an application's code declares, because its next start reverts changes to them.
import { type ComponentChildren, createContext, type JSX } from "preact";
import { useContext } from "preact/hooks";
import { ok, rest } from "../api/client";
import { readPages } from "../api/reads";
import { type Live, useLive } from "../state/live";
import { Failure, Note } from "./basics";

const applicationCountMax = 1_000;

/** A schedule has a collection, and a route has none. */
interface Subject {
  db: string;
  id: string;
  collection?: string;
}

interface Declaration {
  /** The start of a sentence, such as "The application shop declares". */
  by: string;
  fields: string[];
}

async function readDeclaration({ db, id, collection }: Subject, signal: AbortSignal): Promise<Declaration | null> {
  const { items } = await readPages(applicationCountMax, undefined, async (limit, cursor) => {
    const params = { path: { db }, query: { limit, cursor } };
    const page = await ok(rest.GET("/application/{db}", { params, signal }));
    return { items: page.applications, cursor: page.cursor };
  });
  const found = items.flatMap((application) => [...application.routes, ...application.schedules]
    .filter((one) => one.id === id && (one.collection ?? undefined) === collection)
    .map(({ fields }) => ({ name: application.id, fields })));
  const names = new Intl.ListFormat("en-GB").format(found.map(({ name }) => name));
  return found.length === 0 ? null : {
    by: found.length === 1 ? `The application ${names} declares` : `The applications ${names} declare`,
    fields: found.flatMap(({ fields }) => fields),
  };
}

/** The value is null if no application declares the subject. */
export const useDeclaration = (subject?: Subject): Live<Declaration | null> => useLive(
  async (signal) => (subject ? readDeclaration(subject, signal) : null),
  [subject?.db, subject?.collection, subject?.id], Infinity);

/** `children` say what the next start does. */
export function DeclaredNote({ live, children }: { live: Live<Declaration | null>; children: ComponentChildren }) {
  if (live.error) return <Failure error={live.error}> It is unknown whether an application declares this.</Failure>;
  return live.value ? <Note tone="warn">{live.value.by} this in its code. {children}</Note> : null;
}

const DeclaredNames = createContext<string[]>([]);

/** Marks the declared fields of a form. `subject` is absent if the form creates it. */
export function DeclaredFields({ subject, children }: { subject?: Subject; children: ComponentChildren }): JSX.Element {
  const live = useDeclaration(subject);
  return (
    <DeclaredNames.Provider value={live.value?.fields ?? []}>
      <DeclaredNote live={live}>
        Its next start resets the marked fields. For a lasting change of those, edit the code.
      </DeclaredNote>
      {children}
    </DeclaredNames.Provider>
  );
}

/** An input has the name of its field. The inputs for the parts of `hours` and `alert` begin with that name. */
export function DeclaredMark({ name = "" }: { name?: string }): JSX.Element | null {
  const isDeclared = useContext(DeclaredNames).includes(/^(hours|alert)_/.exec(name)?.[1] ?? name);
  return isDeclared ? <small class="problem">The next start resets this.</small> : null;
}
