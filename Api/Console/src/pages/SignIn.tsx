import { useEffect, useState } from "preact/hooks";
import { ApiError, ok, rest } from "../api/client";
import { Failure } from "../parts/basics";
import { Check, Field, open, valuesOf } from "../parts/Dialog";
import { apiKey, caller, saveKey, tryKey } from "../state/session";
import { useStore } from "../state/store";

const isRefusal = (error: unknown) => error instanceof ApiError && error.status === 401;

export function SignIn() {
  const isAsking = useStore(caller) === undefined;
  const [error, setError] = useState<Error>();

  // The stored key may still be valid, or the node may allow requests without a key.
  useEffect(() => {
    open(null);
    if (!isAsking) return;
    const hadKey = apiKey() !== "";
    ok(rest.GET("/whoami")).then((found) => caller.set(found), (failure: Error) => {
      if (hadKey || !isRefusal(failure)) setError(failure);
      caller.set(null);
    });
  }, []);

  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const { key, remember } = valuesOf(event.currentTarget as HTMLFormElement);
    const text = key!.replace(/^(Authorization:\s*)?Bearer\s+/i, "");
    try {
      if (!/^[!-~]+$/.test(text)) throw new Error("This is not an API key. A key has no spaces or special letters.");
      tryKey(text);
      const found = await ok(rest.GET("/whoami"));
      saveKey(remember !== undefined);
      caller.set(found);
    } catch (failure) {
      setError(failure as Error);
    }
  };
  return isAsking ? <p class="empty loading">Loading…</p> : (
    <main class="sign-in">
      <form class="card" onSubmit={submit}>
        <h1><img src="icon.svg" alt="" width={28} height={28} /> Time Machine DB</h1>
        <Field label="API key" name="key" type="password" autocomplete="current-password" required autofocus
          hint={<>After <code>deploy/demo.sh</code>, paste the content of the file <code>data/key</code>.<br />
            After <code>tm dev</code>, paste the key that it has printed.</>} />
        <Check name="remember">Remember the key on this device</Check>
        {error && <Failure error={error} />}
        <button class="primary">Sign in</button>
      </form>
    </main>
  );
}
