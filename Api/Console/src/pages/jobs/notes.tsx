// The parts that the dialogs for selected jobs and for all matching jobs share.
import { type JobState, jobStates, type States } from "../../api/types";
import { Note } from "../../parts/basics";
import { Field } from "../../parts/Dialog";
import { Consent } from "../../parts/TimeField";
import { atLeast } from "../../text/numbers";
import { stateWord } from "../../text/states";

export interface Counts {
  states: Partial<States>;
  exact: boolean;
}

const jobsText = (count: number, isExact: boolean, state?: JobState) =>
  [atLeast(count, isExact), state && stateWord(state), count === 1 ? "job" : "jobs"].filter(Boolean).join(" ");

/** Names the jobs that the user has chosen, but that the action does not change. */
export function LeftOut({ states, exact }: Counts) {
  const texts = jobStates.flatMap((state) => (states[state] ? jobsText(states[state], exact, state) : []));
  return texts.length === 0 ? null
    : <Note tone="warn">This leaves out {new Intl.ListFormat("en-GB").format(texts)}.</Note>;
}

export const MovedRetries = () => (
  <Note tone="warn">
    A retrying job may have run already. Once it is moved, it is a new job for its worker or recipient, with a new
    webhook-id.
  </Note>
);

/** `past` counts the waiting jobs that the typed span would move into the past. */
export const MoveByField = ({ typed, past }: { typed?: string; past?: { total: number; exact: boolean } }) => (
  <>
    <Field label="Move by" name="by" required placeholder="1h" hint="Examples: 90s, 2h, 1d. -2h moves earlier." />
    {past && (past.total > 0 || !past.exact) && (
      <Consent key={typed}>
        This moves {jobsText(past.total, past.exact)} into the past. Run {past.total === 1 ? "it" : "them"} now.
      </Consent>
    )}
  </>
);
