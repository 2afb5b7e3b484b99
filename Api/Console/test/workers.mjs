// Pull routes and their workers.
import assert from "node:assert/strict";
import { findingsOf } from "./accessibility.mjs";
import { button, confirm, link, region, show } from "./browser.mjs";
import { alter, cluster, createDeadJobs, scenario, screenshot, statesOf, waitForState } from "./scenario.mjs";
import { range } from "./shop.mjs";

/** Creates the route `work` and the jobs 0 to `count` - 1, and returns them once a worker has pulled them all. */
async function pullNewJobs(db, count) {
  await cluster.send("PUT", `/route/${db}/work`, { type: "pull", lease_ms: 600_000 });
  const created = range(count).map((n) => ({ id: `${n}`, route: "work", delay_ms: 0, meta: n }));
  await cluster.send("POST", `/job/${db}/orders/batch`, created);
  const pulled = [];
  while (pulled.length < count) {
    pulled.push(...(await cluster.send("POST", `/route/${db}/work/pull`, { worker: "host-1", max: count })).jobs);
  }
  return pulled;
}

const settle = (db, jobs) => cluster.send("POST", `/route/${db}/work/settle`, { worker: "host-1", jobs });

scenario("A pull route is created and edited, and shows its worker and the worker's message", async (page) => {
  const message = "<img src=x onerror=alert(1)> is missing";
  await show(page, "routes", { db: "pulled" });

  await button(page, "New route").click();
  await page.getByLabel("Id", { exact: true }).fill("resize");
  await page.getByRole("dialog").getByLabel("Type").selectOption("pull");
  await page.getByLabel("First lease").fill("10m");
  await confirm(page, "Save");
  await page.getByText("No worker is connected. The jobs").waitFor();
  await button(page, "Edit").click();
  await page.getByLabel("Timeout").fill("2h");
  await page.getByLabel("Running jobs, at most").fill("3");
  await confirm(page, "Save");

  const { type, lease_ms, timeout_ms, concurrency } = await cluster.send("GET", "/route/pulled/resize");
  assert.deepEqual([type, lease_ms, timeout_ms, concurrency], ["pull", 600_000, 7_200_000, 3]);
  await region(page, "Settings").getByText("at most 3").waitFor();
  assert.equal(await button(page, "Test").count(), 0);

  await cluster.send("PUT", "/job/pulled/images/a", { route: "resize", delay_ms: 0, meta: 1 });
  const { jobs } = await cluster.send("POST", "/route/pulled/resize/pull", { worker: "host-1", wait_ms: 20_000 });
  await page.getByRole("region", { name: "Workers" }).getByText("host-1").waitFor();
  const failure = { lease: jobs[0].lease, outcome: "retry", error: message };
  await cluster.send("POST", "/route/pulled/resize/settle", { jobs: [failure] });
  await show(page, "job", { db: "pulled", collection: "images", id: "a" });

  await page.locator(".timeline").getByText(message).waitFor();
});

scenario("A worker without room for a job is shown as busy", async (page) => {
  await cluster.send("PUT", "/route/crowded/work", { type: "pull" });
  const watch = { routes: ["work"], wait_ms: 0, worker: "host-1" };
  const report = () => cluster.send("POST", "/watch/crowded", watch, { "Time-Machine-Worker-Busy": "true" });

  await report();
  await show(page, "route", { db: "crowded", id: "work" });
  await page.getByText("All workers are busy.").waitFor();

  await report();
  await show(page, "workers", { db: "crowded" });
  await page.getByText("busy", { exact: true }).waitFor();
});

scenario("Dead jobs are grouped by reason, and one group is listed and redriven", async (page) => {
  const errorOf = (n) => n < 6 ? { error_type: "NotFoundError", error: `order ${n} not found` }
    : n < 9 ? { error_type: "TimeoutError", error: `no response from 10.0.0.${n}:5432 within ${n}000 ms` }
    : { error: "<img src=x onerror=alert(1)> & #+% is missing" };
  const jobs = await pullNewJobs("grouped", 10);
  await settle("grouped", jobs.map(({ lease, meta }) => ({ lease, outcome: "dead", ...errorOf(meta) })));
  await show(page, "now", { db: "grouped" });

  await link(page, "Show the dead jobs").click();
  const rows = region(page, "Reasons").locator("tbody tr");
  await rows.first().waitFor();
  assert.deepEqual(await rows.locator("td:not(:last-child)").allTextContents(), [
    "NotFoundError: order * not found", "6", "TimeoutError: no response from * within * ms", "3",
    "worker: <img src=x onerror=alert(*)> & #+% is missing", "1",
  ]);
  await screenshot(page, "reasons");
  assert.deepEqual(await findingsOf(page, "the reasons"), []);

  await rows.last().getByRole("link").click();
  await page.getByText("1 job matches").waitFor();
  await page.goBack();
  await button(rows.nth(1), "Redrive group").click();
  await confirm(page, "Redrive 3 jobs");

  await waitForState("grouped", "retrying", 3);
  const left = await cluster.send("GET", "/count/grouped/reasons");
  assert.deepEqual([left.reasons.map(({ total }) => total), (await statesOf("grouped")).dead], [[6, 1], 7]);
});

for (const [outcome, text] of [["dead", "most frequent reason, with 3 of them"], ["retry", "5 retrying jobs"]]) {
  scenario(`After the outcome ${outcome}, Now names the jobs once, with their most frequent error`, async (page) => {
    const db = `frequent-${outcome}`;
    const jobs = (await pullNewJobs(db, 5)).sort((a, b) => a.meta - b.meta);
    const delay_ms = outcome === "retry" ? 600_000 : undefined;
    for (const { lease, meta } of jobs) {
      await settle(db, [{ lease, outcome, delay_ms, error: meta % 4 ? `order ${meta} not found` : "a rare error" }]);
    }

    await show(page, "now", { db });

    const concerns = region(page, "Needs attention").getByRole("listitem");
    await concerns.filter({ hasText: text }).getByText(/order \d not found/).waitFor();
    assert.equal(await concerns.filter({ hasText: /(dead|retrying) job/ }).count(), 1);
  });
}

scenario("Now gives the total of the dead jobs if their routes do not name them all", async (page) => {
  await createDeadJobs("partly", 2);
  await cluster.send("POST", "/route/partly/fax/pause");
  await cluster.send("PUT", "/job/partly/faxes/later", { route: "fax", delay_ms: 86_400_000 });

  await show(page, "now", { db: "partly" });

  await link(page, "Route fax is paused").waitFor();
  await link(page, "2 dead jobs in total").waitFor();
});

scenario("The list of workers adds up the jobs of all nodes, and says when it is incomplete", async (page) => {
  const leases = (await pullNewJobs("staffed", 30)).map(({ lease }) => lease);
  const extend = (worker, version, part) => cluster.send(
    "POST", "/route/staffed/work/extend", { worker, leases: part }, { "Time-Machine-Worker-Version": version });
  await extend("host-1", "<b>1.0</b>", leases.slice(0, 20));
  await extend("host-10", `2.0+${"0123456789".repeat(4)}`, leases.slice(20));
  const cellsOf = (row) => row.locator("td:is(:nth-child(1), :nth-child(3), :nth-child(5))").allInnerTexts();
  const rows = page.locator("tbody tr");
  await show(page, "route", { db: "staffed", id: "work" });

  await page.keyboard.type("gw");
  await rows.filter({ has: page.getByRole("cell", { name: "10", exact: true }) }).waitFor();
  await rows.filter({ has: page.getByRole("cell", { name: "20", exact: true }) }).waitFor();
  assert.deepEqual(await cellsOf(rows.first()), ["host-1", "<b>1.0</b>\nnode", "20"]);
  assert.deepEqual(await cellsOf(rows.last()), ["host-10", "2.0+01234567\nnode", "10"]);

  await page.getByLabel("Name, version or route").fill("2.0");
  await rows.nth(1).waitFor({ state: "detached" });
  await show(page, "workers", { db: "staffed", name: "host" });
  await page.getByText("The worker host is not listed.").waitFor();
  await alter(page, "**/activity/staffed/workers", (list) => ({ ...list, complete: false }));
  await page.getByText("Workers or running jobs may be missing").waitFor();
});

scenario("An address with the state claimed lists the running jobs, and names both words", async (page) => {
  await pullNewJobs("worded", 1);
  await show(page, "jobs", { db: "worded", state: "claimed" });

  await page.getByRole("button", { name: "running 1", pressed: true }).waitFor();
  await link(page.getByRole("table"), "orders 0").click();

  await page.getByRole("heading", { name: "orders 0 running" }).waitFor();
  await region(page, "Details").getByText(/^State in RESTclaimed$/).waitFor();
});

scenario("Many reasons are folded, and an incomplete count says so", async (page) => {
  const reasons = range(8).map((n) => ({ reason: `status 40${n}`, total: 9 - n }));
  await alter(page, "**/count/shop/reasons?*", () => ({ reasons, other: 12, exact: false }));
  await show(page, "jobs", { db: "shop", state: "dead" });
  const card = region(page, "Reasons");

  await button(card, "Show 3 more reasons").click();

  await link(card, "status 407").waitFor();
  assert.match(await card.textContent(), /≥ ?9.*leaves out 12 jobs.*too many jobs or reasons/);
});

scenario("A job shows its worker and progress, and then the type and stack of its error", async (page) => {
  const [{ lease }] = await pullNewJobs("broken", 1);
  const progress = `[{"lease":"${lease}","sequence":1,"value":{"row":9007199254740993}}]`;
  const extend = `{"worker":"host-1","leases":["${lease}"],"progress":${progress}}`;
  await cluster.send("POST", "/route/broken/work/extend", extend);
  await show(page, "job", { db: "broken", collection: "orders", id: "0" });
  await region(page, "Details").getByText("host-1").waitFor();
  assert.match(await page.getByLabel("the progress", { exact: true }).textContent(), /9007199254740993/);

  const error_stack = "at load (orders.js:7)\nat <anonymous> (worker.js:40)";
  await settle("broken", [{ lease, outcome: "dead", error: "order 0 not found", error_type: "NotFound", error_stack }]);

  for (const text of ["Worker host-1", "Error type NotFound"]) await region(page, "Timeline").getByText(text).waitFor();
  await region(page, "Last attempt").getByText("at <anonymous> (worker.js:40)").waitFor();
  await screenshot(page, "failed-work");
  await link(page, "NotFound: order * not found").click();
  await page.getByText("1 job matches").waitFor();
});

scenario("A postponed and a declined job are explained", async (page) => {
  const jobs = await pullNewJobs("returned", 2);
  await settle("returned", jobs.map(({ lease, meta }) => ({ lease, outcome: ["postpone", "decline"][meta] })));

  for (const [id, text] of [["0", "The worker postponed the job"], ["1", "The worker did not begin the job"]]) {
    await show(page, "job", { db: "returned", collection: "orders", id });
    await page.locator(".note").getByText(text).waitFor();
  }
});
