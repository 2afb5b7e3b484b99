import { useState } from "preact/hooks";
import { ok, rest } from "../../api/client";
import { countJobs, readActivity, readRoute } from "../../api/reads";
import { noTimeout, type Route, type RouteActivity } from "../../api/types";
import type { PageProps } from "../../App";
import { Badge, Card, Facts, Failure, Heading, Loaded, Note, Time } from "../../parts/basics";
import { Dialog, open } from "../../parts/Dialog";
import { HistoryCharts, useHistory } from "../../parts/History";
import { StateTiles } from "../../parts/Tiles";
import { jobLink, link, routeLink, workerLink } from "../../state/address";
import { type Live, useLive } from "../../state/live";
import { may } from "../../state/session";
import { count, plural } from "../../text/numbers";
import { longReason } from "../../text/reasons";
import { duration, exactDuration } from "../../text/times";
import { BulkDialog } from "../jobs/BulkDialog";
import { Delays } from "../now/Delays";
import { LaterChart, useLater } from "../now/later";
import { DeleteRouteDialog } from "./DeleteRouteDialog";
import { healthOf, isBusy, lacksWorker } from "./health";
import { ResponseText } from "./Keeping";
import { ClosedNote, HoursCard } from "./OpeningHours";
import { RouteDialog } from "./RouteDialog";
import { RecentAttempts, RouteChanges } from "./RouteLog";

export function RoutePage({ db, params }: PageProps) {
  const id = params.id ?? "";
  const route = useLive((signal) => readRoute(db, id, signal), [db, id]);
  const Content = route.value === null ? MissingRoute : KnownRoute;
  return <Content db={db} params={params} id={id} route={route} />;
}

interface Props extends PageProps {
  id: string;
  route: Live<Route | null>;
}

function MissingRoute({ db, id }: Props) {
  const counts = useLive((signal) => countJobs(db, { route: id }, signal), [db, id]);
  return (
    <>
      <Heading title={`Route ${id}`}>
        {may("admin", db) && (
          <button class="primary" onClick={() => open(<RouteDialog db={db} newId={id} />)}>Create the route</button>
        )}
      </Heading>
      <Note tone="bad">
        This route does not exist. Jobs that name it cannot run. After you have created it, move or run its waiting
        jobs, and save each of its <a href={link("schedules", { q: id })}>schedules</a>.
      </Note>
      <Loaded live={counts}>{({ states }) => <StateTiles states={states} route={id} />}</Loaded>
    </>
  );
}

function KnownRoute({ db, params, id, route }: Props) {
  const history = useHistory(db, params, id);
  const later = useLater(db, params, id);
  const all = useLive((signal) => readActivity(db, signal), [db], 2_000);
  const counts = useLive((signal) => countJobs(db, { route: id }, signal), [db, id], 2_000);
  const activity = all.value?.routes.find((found) => found.id === id);
  const health = healthOf(route.value, activity);
  const deadCount = counts.value?.states.dead ?? 0;
  const redrive = () => open(<BulkDialog db={db} action="redrive" filter={{ route: id, state: "dead" }} />);
  return (
    <>
      <Heading title={`Route ${id}`}
        badge={route.value && all.value && <Badge tone={health.tone}>{health.word}</Badge>}>
        {route.value && may("write", db) && deadCount > 0 && (
          <button onClick={redrive}>Redrive {plural(deadCount, "dead job")}</button>
        )}
        {route.value && may("admin", db) && <RouteButtons route={route.value} />}
      </Heading>
      {all.error && <Failure error={all.error}> The health of the route is not up to date.</Failure>}
      {route.value?.paused && <Note tone="warn">The route is paused. Its jobs wait until you resume it.</Note>}
      {route.value?.open_now === false && <ClosedNote route={route.value} />}
      {lacksWorker(route.value, activity) && (
        <Note tone="warn">No worker is connected. The jobs of this route wait until a worker fetches them.</Note>
      )}
      {isBusy(activity) && <Note tone="plain">All workers are busy. Due jobs wait until a running job ends.</Note>}
      {activity?.last_error && (
        <Note tone={health.tone === "bad" ? "bad" : "warn"}>
          <strong>Last error, <Time at={activity.last_error.at} />.</strong>{" "}
          {longReason(activity.last_error)}{" "}
          {activity.last_error.job && <a href={jobLink(activity.last_error.job)}>Show the job</a>}
          <ResponseText db={db} route={id} outcome={activity.last_error} />
          {activity.held && (
            <p>
              While the route is held, only probes are sent. Its jobs wait, and lose no attempts. Only a probe in the
              mode at most once is given up if it fails after it was sent.
            </p>
          )}
        </Note>
      )}
      <Loaded live={counts}>{({ states }) => <StateTiles states={states} route={id} />}</Loaded>
      <HistoryCharts {...history} lastHour={activity} />
      {route.value && <LaterChart {...later} />}
      {later.due.value && <Delays span={later.span} due={later.due.value} />}
      <Loaded live={route}>{(value) => value && (
        <div class="columns wide-left">
          <Card title="Recent attempts" aside={<small>At most four successes are listed.</small>}>
            {history.live.value && <RecentAttempts {...history.live.value} />}
          </Card>
          <div class="stack">
            {value.type === "pull" && activity && <Card title="Workers"><Workers activity={activity} /></Card>}
            {value.hours && <HoursCard route={value} />}
            <Card title="Settings"><Settings route={value} isPull={value.type === "pull"} /></Card>
            <Card title="Changes">{history.live.value && <RouteChanges {...history.live.value} />}</Card>
          </div>
        </div>
      )}</Loaded>
    </>
  );
}

const RouteButtons = ({ route }: { route: Route }) => (
  <>
    {route.type !== "pull" && <button onClick={() => open(<TestDialog route={route} />)}>Test</button>}
    <button onClick={() => open(<RouteDialog db={route.db} route={route} />)}>Edit</button>
    <button onClick={() => open(<PauseDialog route={route} />)}>{route.paused ? "Resume" : "Pause"}</button>
    <button class="destroys" onClick={() => open(<DeleteRouteDialog route={route} />)}>Delete</button>
  </>
);

function PauseDialog({ route: { db, id, paused } }: { route: Route }) {
  const verb = paused ? "Resume" : "Pause";
  const submit = async () => {
    await ok(rest.POST(`/route/{db}/{id}/${paused ? "resume" : "pause"}`, { params: { path: { db, id } } }));
    return `The route is ${paused ? "resumed" : "paused"}.`;
  };
  return (
    <Dialog title={`${verb} the route ${id}`} confirm={verb} onSubmit={submit}>
      <p>{paused ? "Its due jobs start, within its limits and opening hours. Those that have expired do not."
        : "None of its jobs starts until you resume it. They wait, and may expire if they have a time limit."}</p>
    </Dialog>
  );
}

/** The dialog stays open after a test, so that the user can repeat it. */
function TestDialog({ route: { db, id, method, webhook_url, secret_count } }: { route: Route }) {
  const test = () => ok(rest.POST("/route/{db}/{id}/test", { params: { path: { db, id } }, body: {} }));
  const [result, setResult] = useState<Awaited<ReturnType<typeof test>> | Error | "waiting">();
  const send = () => {
    setResult("waiting");
    test().then(setResult, setResult);
  };
  return (
    <Dialog title={`Test the route ${id}`}>
      <p>
        The test is a real request with the body <code>{"{}"}</code>: <code>{method} {webhook_url}</code>
      </p>
      <p>{secret_count ? "It is signed like a job." : "It is not signed, because the route has no secret."}</p>
      <p><button type="button" class="primary" aria-busy={result === "waiting"} onClick={send}>Send a test</button></p>
      <div aria-live="polite">
        {result === "waiting" ? <p class="muted">Waiting for the recipient…</p>
          : result instanceof Error ? <Failure error={result} />
          : result && (
            <Note tone={result.error ? "bad" : "good"}>
              <strong>{result.error ? "Failed" : "Accepted"} after {duration(result.ms)}.</strong> {longReason(result)}
              <ResponseText db={db} route={id} outcome={result} />
            </Note>
          )}
      </div>
    </Dialog>
  );
}

function pauseText({ backoff_initial_ms: firstMs, backoff_max_ms: lastMs }: Route): string {
  if (firstMs >= lastMs) return `random, up to ${exactDuration(lastMs)}`;
  return `random, up to ${exactDuration(firstMs)} at first. `
    + `That limit doubles with each failure, to ${exactDuration(lastMs)}.`;
}

const Settings = ({ route, isPull }: { route: Route; isPull: boolean }) => (
  <Facts facts={{
    Type: isPull && "pull: workers fetch the jobs",
    Address: !isPull && <code>{route.method} {route.webhook_url}</code>,
    Mode: route.mode.replaceAll("_", " "),
    "First lease": route.lease_ms && exactDuration(route.lease_ms),
    Timeout: route.timeout_ms === noTimeout ? "none, while the worker is alive" : exactDuration(route.timeout_ms),
    "Gives up": route.gives_up?.text
      ?? `after ${plural(route.attempts_max, "failure")} or ${exactDuration(route.retry_for_ms)}`,
    "Pause after a failure": pauseText(route),
    [isPull ? "Running jobs" : "Open requests"]: route.concurrency ? `at most ${count(route.concurrency)}` : "no limit",
    Rate: route.rate_per_s ? `at most ${count(route.rate_per_s)} a second` : "no limit",
    Order: route.prefer_new && "jobs that have just become due first",
    "Notifies of dead jobs": route.on_dead && <a href={routeLink(route.on_dead)}>{route.on_dead}</a>,
    "Failed responses": !isPull && (route.keep_responses ? "kept" : "not kept"),
    "Succeeded jobs": route.keep_delivered ? "kept" : "uses the database's setting",
    Headers: !isPull && (route.headers?.map(({ name }) => name).join(", ") || "none"),
    "Signing secrets": !isPull && (route.secret_count || "none: requests are not signed"),
    Authorities: route.authorities?.map(({ subject }) => subject).join("; "),
    "Client certificate": route.client_certificate && (
      <>{route.client_certificate.subject}, expiry <Time at={route.client_certificate.expires_at} /></>
    ),
  }} />
);

const Workers = ({ activity: { id, workers, open: runningCount } }: { activity: RouteActivity }) => (
  <Facts facts={{
    "Seen in the last 30 s": workers?.length
      ? <span class="tags">{workers.map((name) => <a href={workerLink(name)} title={name}>{name}</a>)}</span>
      : "none",
    "Running jobs": runningCount && <a href={link("jobs", { route: id, state: "claimed" })}>{count(runningCount)}</a>,
  }} />
);
