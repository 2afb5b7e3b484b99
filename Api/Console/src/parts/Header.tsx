import {
  Activity, CalendarClock, Cpu, Folders, Globe, KeyRound, Layers, ListChecks, Route, Rows3, Search, Server,
} from "lucide-preact";
import { useEffect, useRef } from "preact/hooks";
import { baseUrl } from "../api/client";
import { hasAccount } from "../state/account";
import { go, link } from "../state/address";
import { browserZone, showsUtc } from "../state/clock";
import { failingReadCount, isPaused, refresh } from "../state/live";
import { folderUrl, isMapped } from "../state/mapping";
import { apiKey, caller, hasScope, may, signOut } from "../state/session";
import { useStore } from "../state/store";
import { searchOf } from "../text/filter";
import { Badge } from "./basics";
import { DatabaseChoice } from "./Databases";

export const sections = [
  { title: "Now", key: "n", Icon: Activity },
  { title: "Jobs", key: "j", Icon: ListChecks },
  { title: "Routes", key: "r", Icon: Route },
  { title: "Workers", key: "w", Icon: Cpu },
  { title: "Schedules", key: "s", Icon: CalendarClock },
  { title: "Lanes", key: "a", Icon: Rows3 },
  { title: "Collections", key: "l", Icon: Folders },
  { title: "Operations", key: "o", Icon: Layers },
  { title: "Cluster", key: "c", Icon: Server, isOfCluster: true },
  { title: "Keys", key: "k", Icon: KeyRound, isOfCluster: true },
].map((section) => ({ ...section, name: section.title.toLowerCase() }));

export function Header({ section, db, databases }: { section?: string; db?: string; databases: string[] }) {
  const search = useRef<HTMLInputElement>(null);
  const paused = useStore(isPaused);
  const isOutdated = useStore(failingReadCount) > 0;
  const isReadOnly = db && !may("write", db) && !may("admin", db) && !hasScope("cluster:admin");
  useEffect(() => listenToKeys(search.current!), []);
  const find = (event: SubmitEvent) => {
    event.preventDefault();
    const text = search.current!.value.trim();
    const before = location.href;
    go(link("jobs", searchOf(text)));
    if (location.href === before) refresh();
    search.current!.value = "";
    document.querySelector("main")!.focus();
  };
  return (
    <header class="top">
      <a class="brand" href={link("now")} aria-label="Time Machine DB">
        <img src={`${folderUrl}icon.svg`} alt="" width={24} height={24} /><span>Time Machine DB</span>
      </a>
      {!isMapped && <DatabaseChoice section={section} db={db} names={databases} />}
      <form role="search" onSubmit={find}>
        <Search />
        <input ref={search} type="search" aria-label="Find jobs and schedules"
          placeholder="Find a job, a schedule or tag=value" />
      </form>
      <div class="buttons">
        {isReadOnly && <Badge tone="plain">read-only</Badge>}
        <button class={paused || isOutdated ? "live warn" : "live good"} onClick={() => isPaused.set(!paused)}
          title={paused ? "Resume the updates" : "Pause the updates"}>
          {paused ? "Updates paused" : isOutdated ? "Not up to date" : "Live"}
        </button>
        <button onClick={() => showsUtc.set(!showsUtc.value)} title="Switch between your time zone and UTC">
          <Globe />{showsUtc.value ? "UTC" : browserZone}
        </button>
      </div>
      <Navigation section={section} />
    </header>
  );
}

function Navigation({ section }: { section?: string }) {
  const bar = useRef<HTMLElement>(null);

  // On a phone, the links scroll sideways.
  useEffect(() => {
    bar.current!.querySelector("[aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" });
  }, [section]);
  const allowed = sections.filter(({ isOfCluster }) => !isOfCluster || hasScope("cluster:read"));
  return (
    <nav ref={bar} aria-label="Pages">
      {allowed.map(({ name, title, key, Icon }) => (
        <a href={link(name)} aria-current={name === section ? "page" : undefined} title={`Press g and then ${key}.`}>
          <Icon />{title}
        </a>
      ))}
    </nav>
  );
}

export const Footer = () => (
  <footer>
    <span class="shortcuts"><kbd>/</kbd> starts a search. <kbd>g</kbd> <kbd>j</kbd> opens the jobs.</span>
    {isMapped ? <span>User: {caller.value!.name}</span> : <NodeLinks />}
  </footer>
);

const NodeLinks = () => (
  <>
    <a href={`${baseUrl}/swagger`} target="_blank">REST interface</a>
    <span title={caller.value!.scopes.join(" ")}>{hasAccount() ? "Account" : "Key"}: {caller.value!.name}</span>
    <button onClick={signOut}>{apiKey() || hasAccount() ? "Sign out" : "Use a key"}</button>
  </>
);

function listenToKeys(search: HTMLInputElement): () => void {
  let previous = "";
  const onKey = (event: KeyboardEvent) => {
    const isTyping = (event.target as Element).closest("input:not([type=checkbox]), textarea, select, dialog");
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    const section = previous === "g" && sections.find(({ key }) => key === event.key);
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
