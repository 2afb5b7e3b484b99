// The console uses the words of workers for two states. Addresses and requests keep the names of the REST interface.
import type { JobState } from "../api/types";

const words: Partial<Record<JobState, string>> = { claimed: "running", delivered: "succeeded" };

export const stateWord = (state: JobState) => words[state] ?? state;

/** Converts the console's word for a state to its REST name, so that a typed address may use either. */
export const restNameOf = (word: string) => Object.entries(words).find(([, shown]) => shown === word)?.[0] ?? word;

/** Returns undefined if the console shows the state under its own name. */
export const restNameHint = (state: JobState) => words[state] && `${state} in REST and tm`;
