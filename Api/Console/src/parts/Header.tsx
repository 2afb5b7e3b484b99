import { useEffect, useRef } from "preact/hooks";
import { baseUrl } from "../api/client";
import { go, link } from "../state/address";
import { browserZone, showsUtc } from "../state/clock";
import { isPaused } from "../state/live";
import { apiKey, caller, hasScope, may, signOut } from "../state/session";
import { useStore } from "../state/store";
import { Badge } from "./basics";
import { DatabaseChoice } from "./Databases";

export const sections = ["Now", "Jobs", "Routes", "Schedules", "Operations", "Cluster", "Keys"]
  .map((title) => ({ title, name: title.toLowerCase(), isOfCluster: title === "Cluster" || title === "Keys" }));

export function Header({ section, db, databases }: { section?: string; db?: string; databases: string[] }) {
  const search = useRef<HTMLInputElement>(null);
  const paused = useStore(isPaused);
  const isReadOnly = db && !may("write", db) && !may("admin", db) && !hasScope("cluster:admin");
  useEffect(() => listenToKeys(search.current!), []);
  const find = (event: SubmitEvent) => {
    event.preventDefault();
    const text = search.current!.value.trim();
    go(link("jobs", /^[\w.:/-]+=[^=]+$/.test(text) ? { tags: text } : { id_prefix: text }));
    search.current!.value = "";
    document.querySelector("main")!.focus();
  };
  return (
    <header class="top">
      <a class="brand" href={link("now")}><img src="icon.svg" alt="" width={22} height={22} /> Time Machine DB</a>
      <DatabaseChoice section={section} db={db} names={databases} />
      <form role="search" onSubmit={find}>
        <input ref={search} type="search" aria-label="Find jobs" placeholder="Find by id, or by tag=value" />
      </form>
      <div class="buttons">
        {isReadOnly && <Badge tone="plain">read-only</Badge>}
        <button class={paused ? "live warn" : "live good"} onClick={() => isPaused.set(!paused)}
          title={paused ? "Resume the updates" : "Pause the updates"}>{paused ? "Updates paused" : "Live"}</button>
        <button onClick={() => showsUtc.set(!showsUtc.value)} title="Switch between your time zone and UTC">
          {showsUtc.value ? "UTC" : browserZone}
        </button>
      </div>
      <nav aria-label="Pages">
        {sections.filter(({ isOfCluster }) => !isOfCluster || hasScope("cluster:read")).map(({ name, title }) => (
          <a href={link(name)} aria-current={name === section ? "page" : undefined}>{title}</a>
        ))}
      </nav>
    </header>
  );
}

export const Footer = () => (
  <footer>
    <span class="shortcuts"><kbd>/</kbd> finds a job. <kbd>g</kbd> and the first letter of a page opens it.</span>
    <a href={`${baseUrl}/swagger`} target="_blank">REST interface</a>
    <span title={caller.value!.scopes.join(" ")}>Key: {caller.value!.name}</span>
    <button onClick={signOut}>{apiKey() ? "Sign out" : "Use a key"}</button>
  </footer>
);

function listenToKeys(search: HTMLInputElement): () => void {
  let previous = "";
  const onKey = (event: KeyboardEvent) => {
    const isTyping = (event.target as Element).closest("input:not([type=checkbox]), textarea, select, dialog");
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    const section = previous === "g" && sections.find(({ name }) => name[0] === event.key);
    previous = event.key;
    if (section) go(link(section.name));
    if (event.key === "/") {
      event.preventDefault();
      search.focus();
    }
  };
  addEventListener("keydown", onKey);
  return () => removeEventListener("keydown", onKey);
}
