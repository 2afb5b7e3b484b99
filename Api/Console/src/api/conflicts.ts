import { useRef } from "preact/hooks";
import { Conflict, type FormValues } from "../text/forms";
import { ApiError } from "./client";

export const isConflict = (error: unknown) => error instanceof ApiError && error.problem?.code === "E004";

/**
 * Returns a function that runs a change for the newest version of an object that the user knows of. If that version is
 * outdated, the function reads the object again, and throws an error that lists the changes. The next try uses the new
 * version.
 */
export function useKnownVersion<T>(shown: T, read: () => Promise<T | null>, textsOf: (known: T) => FormValues) {
  const known = useRef(shown);
  return async <R>(change: (known: T) => Promise<R>): Promise<R> => {
    const before = known.current;
    try {
      return await change(before);
    } catch (error) {
      const after = isConflict(error) && await read();
      if (!after) throw error;
      known.current = after;
      throw new Conflict(textsOf(before), textsOf(after));
    }
  };
}
