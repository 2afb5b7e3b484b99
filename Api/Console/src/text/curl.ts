import { baseUrl } from "../api/client";

const quoted = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;

/** Quotes a word for a shell, unless it needs no quotes. */
export const shellWord = (text: string) => (/^[\w.@-]+$/.test(text) ? text : quoted(text));

/** Returns the command for a request. It takes the key from the variable KEY, so it is safe to share. */
export function curl(method: string, segments: string[], parts: { query?: object; body?: string } = {}): string {
  const pairs = Object.entries(parts.query ?? {}).filter(([, value]) => value !== undefined);
  const query = pairs.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join("&");
  const url = `${baseUrl}/${segments.map(encodeURIComponent).join("/")}${query && "?"}${query}`;
  const body = parts.body === undefined ? "" : ` \\\n  --json ${quoted(parts.body)}`;
  return `curl -H "Authorization: Bearer $KEY" ${method === "GET" ? "" : `-X ${method} `}${quoted(url)}${body}`;
}
