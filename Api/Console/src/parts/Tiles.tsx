import { jobStates, type States } from "../api/types";
import { link } from "../state/address";
import { count } from "../text/numbers";
import { restNameHint, stateWord } from "../text/states";
import { stateTones } from "./basics";

/** The number of jobs in each state, each a link to these jobs. */
export const StateTiles = ({ states, route }: { states: States; route?: string }) => (
  <div class="tiles">
    {jobStates.map((state) => (
      <a class={`tile ${states[state] > 0 ? stateTones[state] : "plain"}`} href={link("jobs", { route, state })}
        title={restNameHint(state)}>
        <strong>{count(states[state])}</strong> {stateWord(state)}
      </a>
    ))}
  </div>
);
