import { useLayoutEffect } from "preact/hooks";
import { ok, rest } from "../api/client";
import { address, go, link, replace } from "../state/address";
import { useLive } from "../state/live";
import { caller, hasScope, may } from "../state/session";
import { itemName } from "../state/storage";
import { Store, useStore } from "../state/store";
import { Empty, Failure } from "./basics";
import { Dialog, Field, open } from "./Dialog";

const lastItem = itemName("database");

/** A view of other databases reads at most this many of them. */
const otherCountMax = 20;

const listedNames = new Store<string[]>([]);

/** Returns the databases that the key can list. Puts one of them into the address if it names none. */
export function useDatabases(db: string | undefined): { names?: string[]; error?: Error } {
  const { value, error } = useLive(readNames, [], 30_000);
  const names = value ?? (error ? [] : undefined);
  useLayoutEffect(() => {
    if (db) return localStorage.setItem(lastItem, db);
    const last = localStorage.getItem(lastItem);
    const isUsable = last && may("read", last) && (names?.includes(last) || !hasScope("cluster:read"));
    const chosen = isUsable ? last : names?.[0];
    if (names && chosen) replace(link(address.value.page, { ...address.value.params, db: chosen }));
  }, [db, names?.length]);
  useLayoutEffect(() => listedNames.set(value ?? []), [value]);
  return { names, error };
}

/** Returns the first other databases that the key can read, and whether those are all. */
export function useOtherDatabases(db: string): { others: string[]; isAll: boolean } {
  const others = useStore(listedNames).filter((name) => name !== db);
  return { others: others.slice(0, otherCountMax), isAll: others.length <= otherCountMax };
}

async function readNames(signal: AbortSignal): Promise<string[]> {
  const ofScopes = caller.value!.scopes.filter((scope) => /^read:(?!\*$)/.test(scope)).map((scope) => scope.slice(5));
  const listed = hasScope("cluster:read")
    ? (await ok(rest.GET("/database", { params: { query: { limit: 1_000 } }, signal }))).databases
    : [];
  return [...new Set([...ofScopes, ...listed.map(({ db }) => db).filter((db) => may("read", db))])].sort();
}

export function DatabaseChoice({ section, db, names }: { section?: string; db?: string; names: string[] }) {
  const choose = (select: HTMLSelectElement) => {
    const { id_prefix, tags } = address.value.params;
    if (select.value) return go(link(section ?? "now", { db: select.value, id_prefix, tags }));
    select.value = db ?? "";
    open(<DatabaseDialog />);
  };
  return (
    <select aria-label="Database" value={db ?? ""} onChange={(event) => choose(event.currentTarget)}>
      {[...new Set(db ? [...names, db] : names)].map((name) => <option key={name} value={name}>{name}</option>)}
      <option value="">Other database…</option>
    </select>
  );
}

/** Replaces a page while the address names no database. `error` is that of the list of databases. */
export const NoDatabase = ({ error }: { error?: Error }) => (
  <>
    {error && <Failure error={error} />}
    <Empty>
      {error ? "The databases could not be listed."
        : hasScope("cluster:read") ? "No database was found. A database exists as soon as it has a route."
        : "This key cannot list databases. Enter a name."}
      <br />
      <button class="primary" onClick={() => open(<DatabaseDialog />)}>Open a database by name</button>
    </Empty>
  </>
);

const DatabaseDialog = () => (
  <Dialog title="Open a database" confirm="Open" onSubmit={async ({ db }) => go(link("now", { db }))}>
    <Field label="Name" name="db" required />
  </Dialog>
);
