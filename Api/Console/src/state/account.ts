// The sign-in at the company's issuer. The tokens belong to this tab.
import { ErrorResponse, OidcClient, type SigninResponse, WebStorageStateStore } from "oidc-client-ts";
import type { Issuer } from "../api/types";
import { replace } from "./address";
import { unattendedMs } from "./attention";
import { acceptedIssuers, type Claims, claimsOf, refusedClaims } from "./claims";
import { itemName } from "./storage";

type Tokens =
  Pick<SigninResponse, "scope" | "access_token" | "refresh_token" | "id_token" | "expires_at" | "profile">;

const tokensItem = itemName("tokens");
const home = new URL(".", location.href).href;
const waitSecondsMax = 10;
const renewAheadSeconds = 5;

/** After this time without input, the session ends with its token. Each renewal would extend it at the issuer. */
const unattendedMsMax = 30 * 60_000;
const passingErrors = ["server_error", "temporarily_unavailable"];

/**
 * Marks a trip that only asks for consent, and holds the page to return to. The library's state must remain that page
 * alone: during an upgrade, a console of another version may complete the trip.
 */
const consentItem = (stateId: string): string => itemName(`consent-${stateId}`);

let client: OidcClient | undefined;
let signOutParameters: Record<string, string> = {};
let tokens: Tokens | null = null;
let renewal: Promise<void> | undefined;

export const hasAccount = () => tokens !== null;

export const mayRenew = () => tokens?.refresh_token !== undefined;

export const offersAccounts = () => client !== undefined;

export const accountClaims = (): Claims | null => claimsOf(tokens?.access_token ?? "");

/** Restores the tokens of this tab, or completes a sign-in if the issuer has just sent the browser back. */
export async function connectIssuer(offer: Issuer) {
  const { issuer, client_id, scope, parameters } = offer;
  acceptedIssuers.set(offer.accepted ?? []);
  signOutParameters = offer.sign_out_parameters ?? {};
  if (!issuer || !client_id || !scope) return;
  client = new OidcClient({
    authority: issuer,
    client_id,
    scope,
    extraQueryParams: parameters ?? {},
    extraTokenParams: parameters?.resource ? { resource: parameters.resource } : {},
    redirect_uri: home,
    post_logout_redirect_uri: home,
    requestTimeoutInSeconds: waitSecondsMax,
    stateStore: new WebStorageStateStore({ store: sessionStorage }),
  });
  tokens = JSON.parse(sessionStorage.getItem(tokensItem) ?? "null") as Tokens | null;
  if (new URLSearchParams(location.search).has("state")) await completeSignIn();
}

async function completeSignIn(): Promise<void> {
  const item = consentItem(new URLSearchParams(location.search).get("state")!);
  const consentHash = sessionStorage.getItem(item);
  const isForConsent = consentHash !== null;
  sessionStorage.removeItem(item);

  // The code must not stay in the browser's history.
  const returned = location.href;
  replace(home);
  let response: SigninResponse;
  try {
    response = await client!.processSigninResponse(returned);
  } catch (failure) {
    // Without the consent, the first token lasts until it expires.
    return isForConsent ? replace(home + consentHash) : explain("The sign-in has failed")(failure as Error);
  }
  if (!claimsOf(response.access_token)) {
    refusedClaims.set(null);
    throw new Error("The access token is opaque or encrypted, but a node needs a signed JWT. Most issuers give one "
      + "only for a registered audience: see Api:SignIn:RequestScope and RequestParameters.");
  }
  const hash = response.userState as string;
  keep(response);
  replace(home + hash);
  if (!response.refresh_token && !isForConsent) await askForConsent(hash);
}

/**
 * OpenID Connect Core 11 lets an issuer ignore offline_access without prompt=consent. That is not sent at first,
 * because Entra ID then stops each person who may not give consent.
 */
async function askForConsent(hash: string): Promise<void> {
  if (!lacks("prompt", "offline_access")) return;
  const request = await client!.createSigninRequest({ state: hash, nonce: createNonce(), prompt: "consent" });
  sessionStorage.setItem(consentItem(request.state.id), hash);

  // This never ends, so that the console does not appear while the browser leaves.
  await new Promise(() => location.replace(request.url));
}

/** The code flow needs no nonce, but Glewlwyd demands one. */
function createNonce(): string | undefined {
  return lacks("nonce", "openid") ? crypto.randomUUID() : undefined;
}

/** Returns whether the settings request a scope without a parameter that belongs to it. */
function lacks(parameter: string, scope: string): boolean {
  const { settings } = client!;
  return settings.scope.split(" ").includes(scope) && !(parameter in settings.extraQueryParams);
}

export async function goToIssuer() {
  if (!isSecureContext) throw new Error("This sign-in needs HTTPS. Open the console with an https address.");
  const request = await client!.createSigninRequest({ state: location.hash, nonce: createNonce() })
    .catch(explain("The issuer cannot be reached. An API key still works"));
  location.assign(request.url);
}

/** Returns the access token, or "". It is renewed first if it is about to expire, or if a node has refused it. */
export async function accessToken(refused?: string): Promise<string> {
  if (tokens?.refresh_token && unattendedMs() > unattendedMsMax) keep({ ...tokens, refresh_token: undefined });
  const isOld = (tokens?.expires_at ?? Infinity) - Date.now() / 1000 < renewAheadSeconds;
  if (tokens?.refresh_token && (isOld || tokens.access_token === refused)) {
    // An issuer may end the session if a refresh token is used twice.
    renewal ??= renew(tokens, tokens.refresh_token).finally(() => (renewal = undefined));
    await renewal;
  }
  return tokens?.access_token ?? "";
}

export const isCurrentToken = (token: string) => tokens?.access_token === token;

export function forgetTokens() {
  tokens = null;
  sessionStorage.removeItem(tokensItem);
}

/** Revokes the refresh token and ends the session, as far as the issuer offers that. */
export async function leaveIssuer() {
  const { refresh_token, id_token } = tokens!;
  const failed = explain("You are signed out here, but not at the issuer");
  const offered = await client!.metadataService.getMetadata().catch(failed);
  try {
    if (refresh_token && offered.revocation_endpoint) {
      await client!.revokeToken(refresh_token, "refresh_token").catch(failed);
    }
  } finally {
    if (offered.end_session_endpoint) {
      const { client_id, ...extraQueryParams } = signOutParameters;
      const request = await client!.createSignoutRequest({ id_token_hint: id_token, client_id, extraQueryParams });
      location.assign(request.url);
    }
  }
}

async function renew(old: Tokens, refresh_token: string) {
  try {
    const response = await client!.useRefreshToken({
      state: { ...old, refresh_token, session_state: null },
      extraTokenParams: client!.settings.extraTokenParams,
      timeoutInSeconds: waitSecondsMax,
    });
    response.refresh_token ??= refresh_token;
    if (tokens === old) keep(response);
  } catch (failure) {
    // The old token is sent until a node refuses it. Only a refusal by the issuer ends the session then.
    if (isRefusal(failure as Error) && tokens === old) keep({ ...old, refresh_token: undefined });
    console.warn("The token could not be renewed.", failure);
  }
}

/** Glewlwyd refuses with status 400 and no body, which the library reports only in its message. */
const isRefusal = (failure: Error): boolean => (failure instanceof ErrorResponse
  ? !passingErrors.includes(failure.error ?? "")
  : failure.message.endsWith("(400): {}"));

function keep({ scope, access_token, refresh_token, id_token, expires_at, profile }: Tokens) {
  tokens = { scope, access_token, refresh_token, id_token, expires_at, profile };
  sessionStorage.setItem(tokensItem, JSON.stringify(tokens));
}

const explain = (what: string) => (cause: Error): never => {
  throw new Error(`${what}: ${cause.message}`, { cause });
};
