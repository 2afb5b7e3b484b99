// Mistakes of the user, and faults of the cluster or the network.
import assert from "node:assert/strict";
import { findingsOf } from "./accessibility.mjs";
import { bulk, button, confirm, link, show } from "./browser.mjs";
import { startProxy } from "./cluster.mjs";
import { alter, cluster, createDeadJobs, createJobs, scenario, statesOf } from "./scenario.mjs";

const isStart = (request) => request.method() === "POST" && !request.postDataJSON().dry_run;

const problem = (status, code, error, details = {}) => ({ status, json: { code, error, details } });

scenario("No operation starts while the form has a condition that was not applied", async (page) => {
  await createJobs("typed", 4, (n) => ({ customer: String(7 + (n % 2)) }));
  await show(page, "jobs", { db: "typed", route: "hook" });

  await page.getByLabel("Tags").fill("customer=7");
  assert.ok(await button(page, "Bulk actions").isDisabled());
  await button(page, "Search").click();

  await page.getByText("2 jobs match").waitFor();
  await bulk(page, "Cancel 2 matching");
});

scenario("A count that reads jobs keeps its states, and a lower bound is marked", async (page) => {
  await createJobs("bound", 2);
  await alter(page, /\/count\/bound\?/, (counts) => ({ ...counts, exact: false }));
  const request = page.waitForRequest(/\/count\/bound\?/);

  await show(page, "jobs", { db: "bound", state: "scheduled", due_to: "+2d" });

  assert.equal(new URL((await request).url()).searchParams.get("state"), "scheduled");
  await page.getByText("≥ 2 jobs match").waitFor();
  await button(page, "dead").waitFor();
  await bulk(page, "Cancel ≥ 2 matching");
});

scenario("An empty page with a cursor says that the search continues", async (page) => {
  await createJobs("sparse", 1);
  await page.route(/\/job\/sparse\?/, (route) => route.fulfill({ json: { jobs: [], cursor: "further" } }));

  await show(page, "jobs", { db: "sparse" });

  await page.getByText("The search continues on the next page.").waitFor();
  assert.match(await link(page, "Next page").getAttribute("href"), /cursor=further/);
});

scenario("A bulk delete removes the matching jobs, and its dialog stays open until it has started", async (page) => {
  await createJobs("purge", 4, (n) => ({ customer: String(7 + (n % 2)) }));
  await show(page, "jobs", { db: "purge", tags: "customer=7" });
  let onStart;
  const start = new Promise((resolve) => (onStart = resolve));
  await page.route("**/operation/purge", (route) => (isStart(route.request()) ? onStart(route) : route.continue()));

  await bulk(page, "Delete 2 matching");
  await button(page, "Delete 2 jobs").click();
  const held = await start;
  await page.keyboard.press("Escape");
  await page.keyboard.press("Escape");
  assert.ok(await page.getByRole("dialog").isVisible());
  assert.ok(await button(page, "Close").isDisabled());
  await held.continue();

  await page.getByRole("heading", { name: "Delete operation done" }).waitFor();
  assert.deepEqual((await cluster.send("GET", "/job/purge")).jobs.map(({ id }) => id), ["order-1", "order-3"]);
});

scenario("Deleting dead jobs skips one that was redriven meanwhile", async (page) => {
  await createDeadJobs("revived", 2);
  await show(page, "jobs", { db: "revived" });
  await page.getByLabel("Select all on this page").check();
  await bulk(page, "Delete 2 selected");

  await cluster.send("POST", "/route/revived/fax/pause");
  await cluster.send("POST", "/job/revived/faxes/fax-0/redrive");
  await confirm(page, "Delete 2 jobs");

  await page.getByRole("status").filter({ hasText: "1 job skipped" }).filter({ hasText: "1 job erased" }).waitFor();
  const { retrying, cancelled } = await statesOf("revived");
  assert.deepEqual({ retrying, cancelled }, { retrying: 1, cancelled: 1 });
});

scenario("An incomplete move is repeated with the same key, and moves each job once", async (page) => {
  await createJobs("half", 2);
  const times = async () => (await cluster.send("GET", "/job/half")).jobs.map((job) => job.trigger_time);
  const [before, starts] = [await times(), []];
  await page.route("**/operation/half", async (route) => {
    const request = route.request();
    if (isStart(request)) starts.push([request.headers()["idempotency-key"], request.postData()]);
    if (!isStart(request) || starts.length > 1) return route.continue();
    const { id } = await (await route.fetch()).json();
    await route.fulfill(problem(503, "E017", "The outcome is unknown.", { operation: id }));
  });
  await alter(page, "**/operation/half/*", (found) => (starts.length > 1 ? found : { ...found, state: "incomplete" }));
  await show(page, "jobs", { db: "half" });
  await bulk(page, "Move 2 matching");
  await page.getByLabel("Move by").fill("1h");
  await button(page, "Move 2 jobs").click();

  await link(page, "Show the operation").click();
  await page.getByText("A new move with this filter would also move").waitFor();
  await page.reload();
  await button(page, "Repeat the start").click();
  assert.deepEqual(await findingsOf(page, "Repeat"), []);
  await confirm(page, "Repeat");

  await page.getByRole("heading", { name: "Move operation done" }).waitFor();
  assert.deepEqual(starts[1], starts[0]);
  assert.deepEqual(await times(), before.map((at) => at + 3_600_000));
});

scenario("A running operation is stopped after a confirmation", async (page) => {
  await createJobs("halt", 1);
  const { id } = await cluster.send("POST", "/operation/halt", { action: "cancel", all: true });
  let state = "running";
  await alter(page, `**/operation/halt/${id}`, (operation) => ({ ...operation, state }));
  await page.route(`**/operation/halt/${id}/stop`, (route) => {
    state = "stopped";
    return route.continue();
  });
  await show(page, "operation", { db: "halt", id });

  await button(page, "Stop").click();
  assert.deepEqual(await findingsOf(page, "Stop"), []);
  await confirm(page, "Stop");

  await page.getByRole("heading", { name: "Cancel operation stopped" }).waitFor();
  assert.equal(await button(page, "Stop").count(), 0);
});

scenario("An operation that could not count warns if it has covered fewer jobs than its limit", async (page) => {
  await createJobs("short", 3);
  await alter(page, "**/operation/short/*", (operation) => ({ ...operation, expected: undefined }));
  await show(page, "jobs", { db: "short", route: "hook" });
  await bulk(page, "Cancel 3 matching");
  await button(page, "Cancel 3 jobs").waitFor();

  await cluster.send("DELETE", "/job/short/orders/order-0");
  await confirm(page, "Cancel 3 jobs");

  await page.getByText("The operation has covered only 2 of 3 jobs.").waitFor();
});

scenario("A copy of a job keeps the spaces of its collection", async (page) => {
  await createJobs("spaces", 1);
  await cluster.send("PUT", "/job/spaces/%20a%20/b", { route: "hook", delay_ms: 86_400_000, meta: 1 });
  await show(page, "job", { db: "spaces", collection: " a ", id: "b" });

  await button(page, "Copy as new").click();
  await confirm(page, "Create");

  assert.equal((await cluster.send("GET", "/count/spaces?collection=%20a%20")).total, 2);
});

scenario("A failure of the list of databases is shown", async (page) => {
  await page.route(/\/database\?/, (route) => route.fulfill(problem(503, "E018", "No leader responds.")));

  await page.goto(`${cluster.url}/console/`);

  await page.getByRole("alert").filter({ hasText: "No leader responds." }).waitFor();
  assert.equal(await page.getByText("No database was found").count(), 0);
});

scenario("A silent stream of changes is connected again", async (page) => {
  await createJobs("silent", 1);
  await page.evaluate(() => {
    const original = fetch;
    window.fetch = async (request, options) => {
      if (!request.url.includes("/event/")) return original(request, options);
      window.fetch = original;
      return new Response(new ReadableStream(), { headers: { "Content-Type": "text/event-stream" } });
    };
  });
  const second = page.waitForResponse(/\/event\/silent/);

  await show(page, "jobs", { db: "silent", watch: 1 });

  await page.getByText("The stream of changes is interrupted.").waitFor();
  assert.ok((await second).ok());
});

scenario("A key is not sent to another prefix of the same proxy", async (page) => {
  const proxy = await startProxy(cluster.url, "/prod", "/staging");
  const other = await page.context().newPage();
  try {
    await other.goto(`${proxy.origin}/prod/console/`);
    await other.getByLabel("API key").fill(cluster.key);
    await other.getByLabel("Remember the key").check();
    await button(other, "Sign in").click();
    await other.waitForURL(/[?&]db=/);
    const request = other.waitForRequest("**/staging/whoami");

    await other.goto(`${proxy.origin}/staging/console/`);

    assert.equal((await request).headers().authorization, undefined);
  } finally {
    proxy.stop();
  }
});

scenario("A search in the wrong database leads to the right one", async (page) => {
  await createJobs("astray", 1);
  await createJobs("awaited", 1, () => ({ lost: "yes" }));
  await show(page, "now", { db: "astray" });
  await page.reload();

  await page.getByLabel("Find jobs").fill("lost=yes");
  await page.keyboard.press("Enter");
  await page.getByText("No job was found in the database astray.").waitFor();
  await link(page, "Found in the database awaited").click();

  await link(page, "orders order-0").waitFor();
  await page.getByLabel("Database").selectOption("astray");
  await page.getByText("No job was found in the database astray.").waitFor();
});

scenario("Now shows expired jobs, and failing routes of other databases", async (page) => {
  await createDeadJobs("ailing", 1);
  await createJobs("aged", 1);
  const job = { route: "hook", trigger_time: Date.UTC(2020, 0), expire_after_ms: 1_000, meta: 1 };
  await cluster.send("PUT", "/job/aged/orders/old", job);
  await show(page, "now", { db: "aged" });
  await page.reload();

  await link(page, "The database ailing").waitFor();
  await link(page, "1 job expired in the last hour").click();
  await link(page, "orders old").click();

  await page.getByText("It had no attempt.").waitFor();
});
