import { useEffect, useRef, useState } from "preact/hooks";
import { isLive } from "../state/live";
import { useStore } from "../state/store";
import { isPermanent, ok, rest } from "./client";
import type { JobEvent, JobQuery } from "./types";

export type EventQuery = Pick<JobQuery, "collection" | "route" | "state" | "id_prefix" | "tags">;

/** Gets the changes of one chunk of the stream. `hasGap` is true if changes were lost before them. */
type Listener = (events: JobEvent[], hasGap: boolean) => void;

const reconnectMs = 3_000;

/** A node sends a message at least every five seconds, so a stream that is silent for this long is broken. */
const silenceMsMax = 15_000;

/** Streams the changes of jobs while updates are live. Returns the reason while the stream is broken. */
export function useEvents(db: string, query: EventQuery, listener: Listener): Error | undefined {
  const [error, setError] = useState<Error>();
  const latest = useRef(listener);
  latest.current = listener;
  const live = useStore(isLive);
  const key = JSON.stringify([db, query]);
  const position = useRef<{ key: string; cursor?: string }>({ key });
  if (position.current.key !== key) position.current = { key };

  useEffect(() => {
    const stop = new AbortController();
    const resume = position.current;
    let timer: number | undefined;
    const connect = async () => {
      try {
        const params = { path: { db }, query: { ...query, cursor: resume.cursor } };
        const headers = { Accept: "text/event-stream" };
        const body = await ok(rest.GET("/event/{db}", { params, headers, parseAs: "stream", signal: stop.signal }));
        setError(undefined);
        await read(body!, resume, (events, hasGap) => latest.current(events, hasGap));
      } catch (failure) {
        if (!stop.signal.aborted) setError(failure as Error);
        if (isPermanent(failure)) return;
      }
      if (!stop.signal.aborted) timer = setTimeout(connect, reconnectMs);
    };
    if (live) void connect();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [key, live]);
  return error;
}

/** Parses server-sent events. The browser's EventSource cannot send the API key. */
async function read(body: ReadableStream<Uint8Array>, resume: { cursor?: string }, listener: Listener) {
  const [reader, decoder] = [body.getReader(), new TextDecoder()];
  let unfinished = "";
  for (let chunk = await next(reader); !chunk.done; chunk = await next(reader)) {
    const blocks = (unfinished + decoder.decode(chunk.value, { stream: true })).split("\n\n");
    unfinished = blocks.pop()!;
    const messages = blocks.map(fieldsOf);
    resume.cursor = messages.findLast((message) => message.id)?.id ?? resume.cursor;
    const events = messages.filter(({ event }) => event === "job" || event === "deleted")
      .map(({ data }) => JSON.parse(data!) as JobEvent);
    const hasGap = messages.some(({ event }) => event === "gap");
    if (events.length > 0 || hasGap) listener(events, hasGap);
  }
}

function next(reader: ReadableStreamDefaultReader<Uint8Array>) {
  return new Promise<ReadableStreamReadResult<Uint8Array>>((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new Error("The stream of changes is interrupted. The console connects again."));
      reader.cancel().catch(reject);
    }, silenceMsMax);
    reader.read().then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

const fieldsOf = (block: string): Record<string, string | undefined> =>
  Object.fromEntries(block.split("\n").map((line) => /^([^:]*):? ?(.*)$/s.exec(line)!.slice(1)));
