import { useEffect } from "preact/hooks";
import { ok, rest } from "../api/client";
import type { Caller } from "../api/types";
import { useLive } from "../state/live";
import { caller, signInError } from "../state/session";
import { useStore } from "../state/store";
import { Failure } from "./basics";

/** Replaces the sign-in page in a mapped console, until the application has named the user, and after their session. */
export function MappedStart() {
  const lockout = useStore(signInError);
  return lockout ? <Notice error={lockout} action="Sign in again" /> : <Connecting />;
}

function Connecting() {
  const { value, error } = useLive(readCaller, [], Infinity);
  useEffect(() => value && caller.set(value), [value]);
  return error ? <Notice error={error} action="Try again" /> : <p class="empty loading">Loading…</p>;
}

async function readCaller(signal: AbortSignal): Promise<Caller> {
  const found = await ok(rest.GET("/whoami", { signal }));
  if (found.scopes.some((scope) => scope.startsWith("read:"))) return found;
  throw new Error("The console needs the scope read, which the application's key does not have for its database.");
}

/** After a reload, the application leads the user to its own sign-in if that is necessary. */
const Notice = ({ error, action }: { error: Error; action: string }) => (
  <main class="sign-in">
    <div class="card">
      <h1>Time Machine DB</h1>
      <Failure error={error} />
      <button class="primary" onClick={() => location.reload()}>{action}</button>
    </div>
  </main>
);
