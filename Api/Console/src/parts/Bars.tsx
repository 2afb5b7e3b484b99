import { useState } from "preact/hooks";
import { count } from "../text/numbers";

export interface Bar {
  value: number;
  /** A second value, in red on top of the first one. */
  failed?: number;
  text: string;
  href: string;
}

interface Props {
  label: string;
  bars: Bar[];
  /** The labels of the two ends of the time axis. */
  ends: [string, string];
  tone: "good" | "busy";
}

/** A bar chart in which each bar is a link. It is one stop of the Tab key; the arrow keys move within it. */
export function Bars({ label, bars, ends, tone }: Props) {
  const [pointed, setPointed] = useState<number>();
  const highest = Math.max(0, ...bars.map((bar) => bar.value + (bar.failed ?? 0)));
  const height = (value = 0) => ({ height: value > 0 ? `max(2px, ${(100 * value) / highest}%)` : "0" });
  const move = (event: KeyboardEvent) => {
    const from = event.target as HTMLElement;
    const to = { ArrowLeft: from.previousElementSibling, ArrowRight: from.nextElementSibling }[event.key];
    (to as HTMLElement | null | undefined)?.focus();
  };
  return (
    <figure class="chart">
      <figcaption>{bars[pointed ?? -1]?.text ?? (highest > 0 ? `Highest bar: ${count(highest)}` : "None")}</figcaption>
      <div class={`bars ${tone}`} role="group" aria-label={label} onKeyDown={move}
        onMouseLeave={() => setPointed(undefined)} onFocusOut={() => setPointed(undefined)}>
        {bars.map((bar, index) => (
          <a href={bar.href} aria-label={bar.text} tabIndex={index === 0 ? 0 : -1}
            onMouseEnter={() => setPointed(index)} onFocus={() => setPointed(index)}>
            <span class="bad" style={height(bar.failed)} />
            <span style={height(bar.value)} />
          </a>
        ))}
      </div>
      <div class="axis"><span>{ends[0]}</span><span>{ends[1]}</span></div>
    </figure>
  );
}
