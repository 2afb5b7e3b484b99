// How a mapped console calls its application.

/**
 * Rewrites a percent-encoded path, so that no proxy or web server finds a slash, a dot segment or a file extension in a
 * name. Otherwise the id of a job could lead a request with the user's cookies to another page of the application.
 */
export const protectNames = (path: string): string => path.split("/").map(protectName).join("/");

function protectName(segment: string): string {
  if (/^[\w-]*$/.test(segment)) return segment;
  const bytes = new TextEncoder().encode(decodeURIComponent(segment));
  return `~${btoa(String.fromCharCode(...bytes)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`;
}

/** Returns why the application has not let a request through to the console's endpoint, or undefined if it has. */
export function lockoutOf({ type, status, ok, headers }: Response, body: ArrayBuffer): string | undefined {
  const isPage = ok && headers.get("Content-Type")?.startsWith("text/html");
  if (type === "opaqueredirect" || status === 401 || isPage) return "Your session in the application has ended.";

  // The endpoint's own refusals have this code, and concern only one request.
  const isOfEndpoint = () => new TextDecoder().decode(body).includes('"E025"');
  return status === 403 && !isOfEndpoint() ? "The application no longer lets you use the console." : undefined;
}
