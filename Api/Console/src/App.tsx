import type { ComponentType } from "preact";
import { useEffect, useErrorBoundary, useRef } from "preact/hooks";
import { ok, rest } from "./api/client";
import { ClusterPage } from "./pages/ClusterPage";
import { CollectionsPage } from "./pages/CollectionsPage";
import { JobPage } from "./pages/jobs/JobPage";
import { JobsPage } from "./pages/jobs/JobsPage";
import { KeysPage } from "./pages/KeysPage";
import { LanesPage } from "./pages/lanes/LanesPage";
import { NowPage } from "./pages/now/NowPage";
import { OperationPage, OperationsPage } from "./pages/OperationPages";
import { RoutePage } from "./pages/routes/RoutePage";
import { RoutesPage } from "./pages/routes/RoutesPage";
import { SchedulePage, SchedulesPage } from "./pages/SchedulePages";
import { SignIn } from "./pages/SignIn";
import { WorkersPage } from "./pages/WorkersPage";
import { Announcements } from "./parts/Announcements";
import { Empty, Failure, Note } from "./parts/basics";
import { NoDatabase, useDatabases } from "./parts/Databases";
import { Dialogs, open } from "./parts/Dialog";
import { Footer, Header, sections } from "./parts/Header";
import { MappedStart } from "./parts/MappedStart";
import { TokenFacts } from "./parts/TokenFacts";
import { Warnings } from "./parts/Warnings";
import { accountClaims, hasAccount } from "./state/account";
import { address, link, type Params } from "./state/address";
import { showsUtc } from "./state/clock";
import { failingReadCount, isPaused } from "./state/live";
import { isMapped } from "./state/mapping";
import { caller, hasScope, may } from "./state/session";
import { useStore } from "./state/store";
import { setTitle } from "./state/title";

export interface PageProps {
  db: string;
  params: Params;
}

const pages = new Map<string, ComponentType<PageProps>>(Object.entries({
  now: NowPage, jobs: JobsPage, job: JobPage, routes: RoutesPage, route: RoutePage, schedules: SchedulesPage,
  schedule: SchedulePage, operations: OperationsPage, operation: OperationPage, cluster: ClusterPage, keys: KeysPage,
  collections: CollectionsPage, lanes: LanesPage, workers: WorkersPage,
}));

const Start = isMapped ? MappedStart : SignIn;

const sessionCheckMs = 3_000;

export const App = () => (useStore(caller) ? <Console /> : <Start />);

/** Detects the end of the session, even while updates are paused, and then clears the elements outside the pages. */
function watchSession(): () => void {
  let isAsking = false;
  const timer = setInterval(async () => {
    if (!isPaused.value || document.hidden || isAsking) return;
    isAsking = true;
    await ok(rest.GET("/whoami")).catch((error: unknown) => console.warn("The session was not checked.", error));
    isAsking = false;
  }, sessionCheckMs);
  return () => {
    clearInterval(timer);
    open(null);
    setTitle();
  };
}

function Console() {
  const { page, params } = useStore(address);
  const isUtc = useStore(showsUtc);
  const isOutdated = useStore(failingReadCount) > 0;
  const databases = useDatabases(params.db);
  const main = useRef<HTMLElement>(null);
  const section = sections.find(({ name }) => name === page || name === `${page}s`);
  const subject = JSON.stringify([page, params.db, params.id, params.id && params.collection]);

  useEffect(watchSession, []);
  useEffect(() => {
    setTitle(params.id ?? section?.title, params.db);
    main.current!.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [subject]);
  return (
    <>
      <button class="skip" onClick={() => main.current!.focus()}>Skip to the page</button>
      <Header section={section?.name} db={params.db} databases={databases.names ?? []} />
      <main ref={main} tabIndex={-1} class={isOutdated ? "outdated" : undefined}>
        <Warnings />
        {(databases.names || params.db) && (
          <Page key={subject + isUtc} page={page} params={params} listError={databases.error} />
        )}
      </main>
      <Footer />
      <Dialogs />
      <Announcements />
    </>
  );
}

function Page({ page, params, listError }: { page: string; params: Params; listError?: Error }) {
  const [error] = useErrorBoundary();
  const [Content, db] = [pages.get(page), params.db ?? ""];
  const isOfCluster = page === "cluster" || page === "keys";
  if (error) return <Failure error={error}> The page cannot be shown. Reload it to try again.</Failure>;
  if (!Content) return <Empty>There is no such page.</Empty>;
  if (!isOfCluster && !db) return <NoDatabase error={listError} />;
  if (isOfCluster ? !hasScope("cluster:read") : !may("read", db)) {
    return isMapped ? <OutOfReach /> : <MissingScope scope={isOfCluster ? "cluster:read" : `read:${db}`} />;
  }
  return <Content db={db} params={params} />;
}

const OutOfReach = () => (
  <Note tone="warn">
    This console shows only the application's database. <a href={link("now", { db: null })}>Open it</a>
  </Note>
);

const MissingScope = ({ scope }: { scope: string }) => (
  <>
    <Note tone="warn">This page needs {hasAccount() ? "an account" : "a key"} with the scope {scope}.</Note>
    {hasAccount() && <TokenFacts claims={accountClaims()} />}
  </>
);
