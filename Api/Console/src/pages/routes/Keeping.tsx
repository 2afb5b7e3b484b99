// These components show the data that a route has kept, or offer to turn on the setting that keeps it.
import { useState } from "preact/hooks";
import { ifMatch, ok, rest } from "../../api/client";
import { readRoute } from "../../api/reads";
import { announce } from "../../parts/Announcements";
import { Failure, Message } from "../../parts/basics";
import { refresh, useLive } from "../../state/live";
import { isMapped } from "../../state/mapping";
import { may } from "../../state/session";
import type { Outcome } from "../../text/reasons";

const settings = {
  keep_responses: {
    verb: "Keep responses",
    off: "The route does not keep failed responses. If you turn this on, everyone who can read jobs sees them.",
    on: "The route keeps failed responses now. This one was empty, or arrived before the setting was turned on.",
    result: "The route keeps the response of each failed attempt from now on.",
  },
  keep_delivered: {
    verb: "Keep succeeded jobs",
    off: "A route can keep the data and attempts of succeeded jobs, so that you can read and replay them.",
    on: "The route keeps succeeded jobs now. This one finished before the setting was turned on.",
    result: "The route keeps each job that succeeds from now on.",
  },
};

interface RouteName {
  db: string;
  route: string;
}

/** Shows the text from the recipient or the worker. If a failed response was not kept, it says why. */
export const ResponseText = ({ outcome: { status, error, message }, ...name }: RouteName & { outcome: Outcome }) =>
  message ? <Message text={message} /> : status && error ? <KeepHint {...name} setting="keep_responses" /> : null;

export function KeepHint({ db, route: id, setting }: RouteName & { setting: keyof typeof settings }) {
  const { verb, off, on, result } = settings[setting];
  const { value: route, error } = useLive((signal) => readRoute(db, id, signal), [db, id], 15_000);
  const [change, setChange] = useState<Error | "waiting">();
  if (!route) return error ? <small>The route could not be checked: {error.message}</small> : null;
  const turnOn = async () => {
    setChange("waiting");
    try {
      const params = { path: { db, id }, header: ifMatch(route.version) };
      await ok(rest.PATCH("/route/{db}/{id}", { params, body: { [setting]: true } }));
      announce(result);
      setChange(undefined);
    } catch (failure) {
      setChange(failure as Error);
    }
    refresh();
  };
  return route[setting] ? <div class="hint">{on}</div> : (
    <div class="hint">
      <span>{off}</span>
      {may("admin", db) ? <button type="button" disabled={change === "waiting"} onClick={turnOn}>{verb}</button>
        : !isMapped && <span>A key with the scope admin can turn on <code>{setting}</code>.</span>}
      {change instanceof Error && <Failure error={change} />}
    </div>
  );
}
