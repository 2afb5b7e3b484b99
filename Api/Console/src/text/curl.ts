import { baseUrl } from "../api/client";

const quoted = (text: string) => `'${text.replaceAll("'", `'\\''`)}'`;

/** Quotes a word for a shell, unless it needs no quotes. */
const shellWord = (text: string) => (/^[\w.@-]+$/.test(text) ? text : quoted(text));

/** Returns a command of tm for some names. Only a preceding `--` keeps the name `--all` from being an option. */
export function tm(command: string, names: string[], ...options: string[]): string {
  const words = names.map(shellWord);
  const rest = names.some((name) => name.startsWith("-")) ? [...options, "--", ...words] : [...words, ...options];
  return ["tm", command, ...rest].join(" ");
}

/** Returns the command for a request. It takes the key from the variable KEY, so it is safe to share. */
export function curl(method: string, segments: string[], parts: { query?: object; body?: string } = {}): string {
  const pairs = Object.entries(parts.query ?? {}).filter(([, value]) => value !== undefined);
  const query = pairs.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join("&");
  const url = `${baseUrl}/${segments.map(encodeURIComponent).join("/")}${query && "?"}${query}`;
  const body = parts.body === undefined ? "" : ` \\\n  --json ${quoted(parts.body)}`;
  return `curl -H "Authorization: Bearer $KEY" ${method === "GET" ? "" : `-X ${method} `}${quoted(url)}${body}`;
}
