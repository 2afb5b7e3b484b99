import { Store } from "./store";

/** The warnings since the last dialog was opened. */
export const warnings = new Store<string[]>([]);

/** Notes the warning of a change. A dry run shows its own in its dialog. */
export function noteWarning(response: unknown) {
  const { warning, dry_run } = (response ?? {}) as { warning?: string | null; dry_run?: boolean };
  if (warning && !dry_run && !warnings.value.includes(warning)) warnings.set([...warnings.value, warning]);
}
