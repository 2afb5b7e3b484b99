import type { Caller } from "../api/types";
import { forgetTokens, hasAccount, isCurrentToken, leaveIssuer } from "./account";
import { claimsOf, refusedClaims } from "./claims";
import { itemName } from "./storage";
import { Store } from "./store";

const keyItem = itemName("key");

/** Undefined until a node has been asked, and null if it has refused the key. */
export const caller = new Store<Caller | null | undefined>(undefined);

/** The error that the sign-in page shows. */
export const signInError = new Store<Error | undefined>(undefined);

/** Each tab has its own copy of the key or the tokens. */
const signOuts = new BroadcastChannel(itemName("sign-out"));
signOuts.onmessage = forgetSession;

let key = sessionStorage.getItem(keyItem) ?? localStorage.getItem(keyItem) ?? "";

export const apiKey = () => key;

/** Sends this key from now on, without storing it. */
export function tryKey(text: string) {
  forgetTokens();
  key = text;
}

export function saveKey(isRemembered: boolean) {
  (isRemembered ? localStorage : sessionStorage).setItem(keyItem, key);
}

/** Signs out, unless the refusal belongs to a request with an earlier key or token. */
export function refuseKey(refused: string) {
  if (isCurrentToken(refused)) {
    signInError.set(new Error("Your sign-in has ended. Sign in again."));
    refusedClaims.set(claimsOf(refused));
    forgetTokens();
    forgetKey();
  } else if (refused === key && !hasAccount()) {
    if (key) signInError.set(new Error("The node does not accept this key. It is wrong, revoked or expired."));
    forgetKey();
  }
}

/** Removes the data from a mapped console whose user the application has refused. Returns the reason. */
export function endSession(reason: Error): Error {
  signInError.set(reason);
  caller.set(null);
  return reason;
}

export function signOut() {
  signOuts.postMessage(null);
  if (hasAccount()) leaveIssuer().catch((failure: Error) => signInError.set(failure));
  forgetSession();
}

function forgetSession() {
  signInError.set(undefined);
  refusedClaims.set(undefined);
  forgetTokens();
  forgetKey();
}

function forgetKey() {
  key = "";
  sessionStorage.removeItem(keyItem);
  localStorage.removeItem(keyItem);
  caller.set(null);
}

export const hasScope = (scope: string) => caller.value?.scopes.includes(scope) ?? false;

/** Decides only what the console shows. The node checks each request. */
export const may = (access: "read" | "write" | "admin", db: string) =>
  hasScope(`${access}:*`) || hasScope(`${access}:${db}`);
