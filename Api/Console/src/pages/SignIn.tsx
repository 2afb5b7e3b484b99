import { useEffect } from "preact/hooks";
import { ApiError, ok, okIfSupported, rest } from "../api/client";
import type { Caller } from "../api/types";
import { Failure } from "../parts/basics";
import { Check, Field, valuesOf } from "../parts/Dialog";
import { TokenFacts } from "../parts/TokenFacts";
import { accountClaims, connectIssuer, goToIssuer, hasAccount, offersAccounts } from "../state/account";
import { claimsOf, refusedClaims } from "../state/claims";
import { caller, saveKey, signInError, signOut, tryKey } from "../state/session";
import { useStore } from "../state/store";

const isRefusal = (error: unknown) => error instanceof ApiError && error.status === 401;

const setError = (error?: Error) => signInError.set(error);

/** A stored key or token may still be valid, or the node may allow requests without a key. */
async function resume() {
  // A key must work even if the sign-in does not.
  await okIfSupported(rest.GET("/sign-in")).then((issuer) => issuer && connectIssuer(issuer)).catch(setError);
  const hadAccount = hasAccount();
  try {
    admit(await ok(rest.GET("/whoami")));
  } catch (failure) {
    // A refused key already has an error message.
    if (hadAccount || !isRefusal(failure)) setError(failure as Error);
    caller.set(null);
  }
}

function admit(found: Caller) {
  if (hasAccount() && found.scopes.length === 0) {
    refusedClaims.set(accountClaims());
    throw new Error(`You are signed in as ${found.name}, but no entry of Api:SignIn:Grants gives you a scope.`);
  }
  setError(undefined);
  refusedClaims.set(undefined);
  caller.set(found);
}

const KeyHint = () => (
  <>
    For a local node, it is the file <code>key</code> in the node's directory. The application logs the path at its
    start.<br />
    After <code>deploy/demo.sh</code>, paste the content of the file <code>data/key</code>.<br />
    After <code>tm dev</code>, paste the key that it has printed.
  </>
);

export function SignIn() {
  const isAsking = useStore(caller) === undefined;
  const error = useStore(signInError);
  const claims = useStore(refusedClaims);

  useEffect(() => {
    if (isAsking) void resume();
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
      admit(found);
    } catch (failure) {
      if (claimsOf(text) || !isRefusal(failure)) setError(failure as Error);
      refusedClaims.set(claimsOf(text) ?? undefined);
    }
  };
  return isAsking ? <p class="empty loading">Loading…</p> : (
    <main class="sign-in">
      <form class="card" onSubmit={submit}>
        <h1><img src="icon.svg" alt="" width={28} height={28} /> Time Machine DB</h1>
        {offersAccounts() && (
          <button type="button" class="primary" autofocus onClick={() => goToIssuer().catch(setError)}>
            Sign in with your company account
          </button>
        )}
        {hasAccount() && <button type="button" onClick={signOut}>Sign out</button>}
        <Field label="API key" name="key" type="password" autocomplete="current-password" required
          autofocus={!offersAccounts()}
          hint={offersAccounts() ? "You need a key only without an account." : <KeyHint />} />
        <Check name="remember">Remember the key on this device</Check>
        {error && (
          <Failure error={error}>
            {claims !== undefined && isRefusal(error) && " Sign in again, or show the details below to the operator."}
          </Failure>
        )}
        {offersAccounts() ? <button>Use the key</button> : <button class="primary">Sign in</button>}
        {error && claims !== undefined && <TokenFacts claims={claims} />}
      </form>
    </main>
  );
}
