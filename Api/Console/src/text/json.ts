// A meta is shown and copied as text, because JSON.parse would round large numbers and reorder keys.
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g;

const depthChange = (text: string) => (text === "{" || text === "[" ? 1 : text === "}" || text === "]" ? -1 : 0);

/** Returns the text of a top-level field of a JSON object; undefined if it has none. */
export function rawField(json: string, name: string): string | undefined {
  let [depth, previous, start] = [0, "", -1];
  for (const { 0: text, index } of json.matchAll(token)) {
    if (depth === 1 && start >= 0 && (text === "," || text === "}")) return json.slice(start, index).trim();
    if (depth === 1 && text === ":" && previous === `"${name}"`) start = index + 1;
    depth += depthChange(text);
    previous = text;
  }
  return undefined;
}

/** Returns the texts of the objects in a JSON array. */
export function rawObjects(json: string): string[] {
  const objects = [];
  let [depth, start] = [0, 0];
  for (const { 0: text, index } of json.matchAll(token)) {
    if (depth === 1 && text === "{") start = index;
    depth += depthChange(text);
    if (depth === 1 && text === "}") objects.push(json.slice(start, index + 1));
  }
  return objects;
}

/** Returns a typed meta unchanged, or throws if it is not JSON. */
export function checkedMeta(text: string): string {
  try {
    JSON.parse(text);
    return text;
  } catch (error) {
    throw new Error(`This is not JSON: ${(error as Error).message}`);
  }
}

/** Returns a JSON object with these fields, and with a meta that is already JSON text. */
export const withRawMeta = (fields: object, meta: string) => `${JSON.stringify(fields).slice(0, -1)},"meta":${meta}}`;

export function indent(json: string): string {
  let [depth, previous, result] = [0, "", ""];
  for (const [text] of json.matchAll(token)) {
    const [closes, hasOpened] = [depthChange(text) < 0, depthChange(previous) > 0];
    if (closes) depth--;
    if (closes !== hasOpened || previous === ",") result += `\n${"  ".repeat(depth)}`;
    result += text === ":" ? ": " : text;
    if (depthChange(text) > 0) depth++;
    previous = text;
  }
  return result;
}
