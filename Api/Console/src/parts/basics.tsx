import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { ApiError, baseUrl } from "../api/client";
import type { JobState } from "../api/types";
import { linkHere } from "../state/address";
import { browserZone, tick } from "../state/clock";
import type { Live } from "../state/live";
import { useStore } from "../state/store";
import { restNameHint, stateWord } from "../text/states";
import { absolute, relative } from "../text/times";
import { announce } from "./Announcements";

export type Tone = "good" | "warn" | "bad" | "busy" | "plain";
export interface Parent {
  children?: ComponentChildren;
}

export const stateTones: Record<JobState, Tone> = {
  scheduled: "busy", claimed: "busy", retrying: "warn", delivered: "good",
  dead: "bad", unknown: "bad", cancelled: "plain", expired: "warn",
};

export const Badge = ({ tone, children }: Parent & { tone: Tone }) => <span class={`badge ${tone}`}>{children}</span>;

export const StateBadge = ({ state }: { state: JobState }) =>
  <span class={`badge ${stateTones[state]}`} title={restNameHint(state)}>{stateWord(state)}</span>;

export const Note = ({ tone, children }: Parent & { tone: Tone }) => <div class={`note ${tone}`}>{children}</div>;

export const Empty = ({ children }: Parent) => <p class="empty">{children}</p>;

/** A name that a client has chosen. It may have 256 characters, so tables show only its first lines. */
export const Name = ({ text, href }: { text: string; href?: string }) =>
  href ? <a class="name" href={href} title={text}>{text}</a> : <span class="name" title={text}>{text}</span>;

/** Shows the text from a recipient or a worker in full. */
export const Message = ({ text }: { text: string }) => <pre class="message" tabIndex={0}>{text}</pre>;

/** Indents the continuation of a long frame, so that each frame can be told from the next. */
export const Stack = ({ text }: { text: string }) => (
  <pre class="message frames" tabIndex={0}>{text.split("\n").map((frame) => <span>{frame}</span>)}</pre>
);

const excerptLengthMax = 1_024;

/** Shows the start of a message or a meta in one line. */
export function Excerpt({ text }: { text: string }) {
  const start = text.length > excerptLengthMax ? `${text.slice(0, excerptLengthMax)}…` : text;
  return <code class="excerpt" title={start}>{start}</code>;
}

/** Shows links that set one parameter of the address. */
export const Ranges = ({ label, name, options, chosen }: Record<"label" | "name" | "chosen", string>
  & { options: string[] }) => (
  <div class="ranges" role="group" aria-label={label}>
    {options.map((option) => <a href={linkHere({ [name]: option })} aria-current={option === chosen}>{option}</a>)}
  </div>
);

/** A time relative to now. Its tooltip has the browser's zone and UTC. */
export function Time({ at, withDate }: { at: number; withDate?: boolean }) {
  useStore(tick);
  return (
    <time dateTime={new Date(at).toISOString()}
      title={`${absolute(at, browserZone)} ${browserZone}\n${absolute(at, "UTC")} UTC`}>
      {relative(at)}{withDate && <small>{absolute(at)}</small>}
    </time>
  );
}

interface HeadingProps extends Parent {
  title: string;
  /** Follows the title in a lighter type. */
  label?: string;
  badge?: ComponentChildren;
}

export const Heading = ({ title, label = "", badge, children }: HeadingProps) => (
  <div class="heading">
    <h1 class={title.length + label.length > 60 ? "long" : undefined}>
      {title} {label && <><span class="label">{label}</span> </>}{badge}
    </h1>
    <div class="buttons">{children}</div>
  </div>
);

export const Card = ({ title, aside, children }: Parent & { title: string; aside?: ComponentChildren }) => (
  <section class="card" aria-label={title}>
    <header><h2>{title}</h2>{aside}</header>
    {children}
  </section>
);

/** Pairs of a name and a value. Those without a value are left out. */
export const Facts = ({ facts }: { facts: Record<string, ComponentChildren> }) => (
  <dl class="facts">
    {Object.entries(facts).filter(([, value]) => value || value === 0).map(([name, value]) => (
      <div key={name}><dt>{name}</dt><dd>{value}</dd></div>
    ))}
  </dl>
);

export const Failure = ({ error, children }: Parent & { error: Error }) => (
  <div class="note bad" role="alert">
    {error.message}{" "}
    {error instanceof ApiError && error.problem?.code && (
      <a href={`${baseUrl}/errors/${encodeURIComponent(error.problem.code)}`} target="_blank">{error.problem.code}</a>
    )}
    {children}
  </div>
);

/** Shows a value when it is there. After a failed read, it marks the last value as old. */
export function Loaded<T>({ live, children }: { live: Live<T>; children: (value: T) => ComponentChildren }) {
  return (
    <>
      {live.error && (
        <Failure error={live.error}>{live.readAt && <> The data below was read <Time at={live.readAt} />.</>}</Failure>
      )}
      {live.value !== undefined ? children(live.value) : !live.error && <p class="empty loading">Loading…</p>}
    </>
  );
}

export const Pager = ({ current, next }: { current?: string; next?: string | null }) => (
  <div class="buttons pager">
    {current && <a class="button" href={linkHere({})}>First page</a>}
    {next && <a class="button" href={linkHere({ cursor: next })}>Next page</a>}
  </div>
);

export function Code({ text, label }: { text: string; label: string }) {
  const block = useRef<HTMLPreElement>(null);
  const copy = () => {
    // The clipboard API exists only with HTTPS.
    getSelection()?.selectAllChildren(block.current!);

    // The block shows hidden characters as codes, but the copy must be exact.
    const onCopy = (event: ClipboardEvent) => {
      event.clipboardData!.setData("text/plain", text);
      event.preventDefault();
    };
    document.addEventListener("copy", onCopy);
    announce(document.execCommand("copy") ? "Copied." : "The text is selected. Copy it with the keyboard.");
    document.removeEventListener("copy", onCopy);
  };
  return (
    <div class="code">
      <pre ref={block} role="group" tabIndex={0} aria-label={label}>{text}</pre>
      <button type="button" onClick={copy} aria-label={`Copy ${label}`}>Copy</button>
    </div>
  );
}
