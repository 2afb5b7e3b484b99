// These are part of ES2026, which the linters' TypeScript 6 does not accept as a target.
interface JSON {
  parse(text: string, reviver: (key: string, value: unknown, context: { source?: string }) => unknown): unknown;
  rawJSON(text: string): object;
}
