import { useState } from "preact/hooks";
import { ApiError, ifMatch, ok, rest } from "../../api/client";
import { useKnownVersion } from "../../api/conflicts";
import { readRoute } from "../../api/reads";
import type { Route } from "../../api/types";
import { Note } from "../../parts/basics";
import { DeclaredNote, useDeclaration } from "../../parts/Declared";
import { Check, Dialog, type FormValues } from "../../parts/Dialog";
import { go, link } from "../../state/address";
import { routeTextsOf } from "./fields";

/** Deletes a route. It offers force only after the cluster has refused because the route is in use. */
export function DeleteRouteDialog({ route }: { route: Route }) {
  const { db, id } = route;
  const [isInUse, setIsInUse] = useState(false);
  const change = useKnownVersion(route, () => readRoute(db, id), routeTextsOf);
  const declaration = useDeclaration({ db, id });
  const submit = (values: FormValues) => change(async ({ version }) => {
    const params = { path: { db, id }, query: { force: "force" in values }, header: ifMatch(version) };
    try {
      await ok(rest.DELETE("/route/{db}/{id}", { params }));
    } catch (error) {
      if (!(error instanceof ApiError && error.problem?.code === "E012")) throw error;
      setIsInUse(true);
      throw new ApiError("The route was not deleted, because it is in use.", error.status, error.problem);
    }
    go(link("routes", { db }));
    return "The route is deleted.";
  });
  return (
    <Dialog title={`Delete the route ${id}`} confirm="Delete" isDangerous onSubmit={submit}>
      <DeclaredNote live={declaration}>
        Its next start creates the route again. To stop its jobs, pause the route instead.
      </DeclaredNote>
      <p>The route is removed with its headers and secrets, and new jobs for it are refused. This cannot be undone.</p>
      {isInUse && (
        <Note tone="warn">
          The route has <a href={link("jobs", { route: id, state: "scheduled,claimed,retrying" })}>unfinished jobs</a>
          {" "}or <a href={link("schedules", { q: id })}>schedules</a>. Without it, each job becomes dead at its trigger
          time, and the schedules skip their times. Creating the route again does not undo that: you must also move or
          run its jobs, and save each of its schedules.
          <Check name="force">Delete it anyway</Check>
        </Note>
      )}
    </Dialog>
  );
}
