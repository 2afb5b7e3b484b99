import { useState } from "preact/hooks";
import { Excerpt } from "../../parts/basics";
import { link } from "../../state/address";
import { isMapped } from "../../state/mapping";
import { count } from "../../text/numbers";
import type { Concern } from "./concerns";

/** A folded list has at most this many boxes. The styles for a phone show fewer, and only their titles and errors. */
const boxCountMax = 8;
const partCountMax = 6;

export function ConcernList({ concerns }: { concerns: Concern[] }) {
  const [isFolded, setIsFolded] = useState(true);
  const isCut = concerns.length > boxCountMax || concerns.some(({ parts = [] }) => parts.length > partCountMax);
  return (
    <>
      <ul class={isFolded ? "concerns folded" : "concerns"}>
        {(isFolded ? concerns.slice(0, boxCountMax) : concerns).map((one) => <Box concern={one} isFolded={isFolded} />)}
      </ul>
      <button class={isCut ? "unfold" : "unfold on-phone"} aria-expanded={!isFolded}
        onClick={() => setIsFolded(!isFolded)}>
        {!isFolded ? "Show less" : concerns.length > 1 ? `Show all ${count(concerns.length)} in full` : "Show in full"}
      </button>
    </>
  );
}

const DeadLink = ({ concern: { deadHref } }: { concern: Concern }) =>
  (deadHref ? <a href={deadHref}>Show the dead jobs</a> : null);

function Box({ concern, isFolded }: { concern: Concern; isFolded: boolean }) {
  const { tone, title, detail, cause, href, jobHref, parts = [] } = concern;
  const shown = isFolded ? parts.slice(0, partCountMax) : parts;
  const hasPage = !isMapped || href !== link("cluster");
  return (
    <li class={tone}>
      {hasPage ? <a href={href}>{title}</a> : <strong>{title}</strong>} <span>{detail} {cause?.detail}</span>{" "}
      {jobHref && <a href={jobHref}>Show a failed job</a>} <DeadLink concern={concern} />
      {cause?.short && <small class="short">{cause.short}</small>}
      {cause?.message && <Excerpt text={[cause.errorType, cause.message].filter(Boolean).join(": ")} />}
      {shown.map((part) => (
        <div>
          <a href={part.href}>{part.title}</a> {part.detail} {!concern.deadHref && <DeadLink concern={part} />}
        </div>
      ))}
      {shown.length < parts.length && <div>and {count(parts.length - shown.length)} more</div>}
    </li>
  );
}
