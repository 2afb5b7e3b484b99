import createClient from "openapi-fetch";
import { accessToken, hasAccount, mayRenew } from "../state/account";
import { unattendedMs } from "../state/attention";
import { followClock } from "../state/clock";
import { folderUrl, isMapped } from "../state/mapping";
import { apiKey, endSession, refuseKey } from "../state/session";
import { noteWarning } from "../state/warnings";
import { plainRefusal } from "../text/refusals";
import { lockoutOf, protectNames } from "./mapped";
import type { Problem, paths } from "./types";

/** The REST interface is one level above a node's console, and below a mapped one, whatever prefix a proxy adds. */
export const baseUrl = new URL(isMapped ? "api" : "..", folderUrl).href.replace(/\/$/, "");

/** A request fails if its response is not complete after this time. A node takes up to a minute for a change. */
const readWaitMs = 40_000;
const changeWaitMs = 70_000;

/** For this long after the user's input, requests may renew the application's session. */
const attendedMs = 10_000;

export class ApiError extends Error {
  constructor(message: string, readonly status: number, readonly problem?: Partial<Problem>) {
    super(message);
  }
}

/** Returns whether the node has refused the request itself, so that a repeat would fail too. */
export const isPermanent = (error: unknown) =>
  error instanceof ApiError && error.status >= 400 && error.status < 500 && ![408, 429].includes(error.status);

/** Returns whether a node has certainly not made a change. */
export const isRefusal = (error: unknown) => error instanceof ApiError
  && ((error.status >= 400 && error.status < 500) || error.status === 507
    || ["E018", "E082"].includes(error.problem?.code ?? ""));

export const rest = createClient<paths>({ baseUrl, fetch: isMapped ? sendToApplication : sendToNode });

rest.use({
  async onResponse({ request, response, schemaPath }) {
    const isChange = request.method !== "GET" && !schemaPath.endsWith("/preview");
    const isJson = response.headers.get("Content-Type")?.startsWith("application/json");
    if (isChange && isJson && response.ok) noteWarning(await response.clone().json());
  },
});

/** Returns the body of a successful response, and throws an ApiError for any other. */
export async function ok<T>(call: Promise<{ data?: T; error?: unknown; response: Response }>): Promise<T> {
  const { data, error, response } = await call;
  if (response.ok) return data as T;

  // The error page of a proxy is not JSON.
  const problem = error as Partial<Problem> | undefined;
  const message = plainRefusal(problem?.error ?? `The response has status ${response.status}.`);
  throw new ApiError(message, response.status, problem);
}

/** Like ok, but returns null if the object does not exist. */
export async function okOrNull<T>(call: Parameters<typeof ok<T>>[0]): Promise<T | null> {
  const result = await call;
  // A proxy's 404, or a wrong path, says nothing about the object.
  const code = (result.error as Partial<Problem> | undefined)?.code;
  return result.response.status === 404 && code !== undefined && code !== "E026" ? null : ok(Promise.resolve(result));
}

/** Like ok, but returns null if the node refuses the request as invalid, or does not serve its path. */
export async function okIfSupported<T>(call: Parameters<typeof ok<T>>[0]): Promise<T | null> {
  const result = await call;
  const { code } = (result.error ?? {}) as Partial<Problem>;
  return code === "E001" || code === "E026" ? null : ok(Promise.resolve(result));
}

export const ifMatch = (version: number) => ({ "If-Match": `"${version}"` });

/** Returns 24 random bytes in base64. Browsers offer randomUUID only with HTTPS. */
export const randomText = () => btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(24))));

async function sendToApplication(request: Request): Promise<Response> {
  const { method, headers, signal } = request;
  const url = baseUrl + request.url.slice(baseUrl.length).replace(/^[^?]*/, protectNames);
  const body = method === "GET" ? null : await request.arrayBuffer();

  // With this header, ASP.NET Core responds with status 401 or 403 instead of a redirect to its sign-in.
  headers.set("X-Requested-With", "XMLHttpRequest");
  if (unattendedMs() > attendedMs) headers.set("Time-Machine-Unattended", "true");
  return sendPatiently(new Request(url, { method, headers, body, signal, redirect: "manual" }));
}

async function sendToNode(request: Request): Promise<Response> {
  let key = hasAccount() ? await accessToken() : apiKey();
  let response = await sendWith(key, request);

  // By the node's clock, the token may have expired earlier than expected.
  const renewed = response.status === 401 ? await accessToken(key) : "";
  if (renewed === key && mayRenew()) throw new ApiError("The issuer does not respond, so your token is too old.", 0);
  if (renewed && renewed !== key) {
    key = renewed;
    response = await sendWith(key, request);
  }
  if (response.status === 401) refuseKey(key);
  return response;
}

async function sendWith(key: string, request: Request): Promise<Response> {
  if (key) request.headers.set("Authorization", `Bearer ${key}`);
  // With this header, a node refuses the request if a proxy has decoded the path into that of another job.
  const path = request.url.slice(baseUrl.length).replace(/\?.*/, "");
  if (/%(2F|5C|25)/.test(path)) request.headers.set("Time-Machine-Path", path);
  return sendPatiently(request);
}

async function sendPatiently(request: Request): Promise<Response> {
  const patience = new AbortController();
  const timer = setTimeout(() => patience.abort(), request.method === "GET" ? readWaitMs : changeWaitMs);
  try {
    const response = await fetch(request.clone(), { signal: AbortSignal.any([request.signal, patience.signal]) });
    const isStream = response.headers.get("Content-Type")?.startsWith("text/event-stream");

    // An application passes the node's time on only with a complete, successful response.
    if (!isMapped || (response.ok && !isStream)) followClock(response.headers.get("Date"));
    if (isStream) return response;

    // The body is read here, so that the time limit also covers it.
    const body = await response.arrayBuffer();
    const lockout = isMapped && lockoutOf(response, body);
    if (lockout) throw endSession(new ApiError(lockout, 401));
    return new Response(body.byteLength > 0 ? body : null, response);
  } catch (error) {
    if (request.signal.aborted || error instanceof ApiError) throw error;
    const doubt = request.method === "GET" ? "" : " The change may or may not have been made.";
    throw new ApiError(`The ${isMapped ? "application" : "node"} does not respond.${doubt}`, 0);
  } finally {
    clearTimeout(timer);
  }
}
