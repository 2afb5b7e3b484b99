// Pull routes and their workers.
import assert from "node:assert/strict";
import { findingsOf } from "./accessibility.mjs";
import { button, confirm, link, region, show } from "./browser.mjs";
import { alter, cluster, scenario, screenshot, statesOf, waitForState } from "./scenario.mjs";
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

scenario("Dead jobs are grouped by reason, and one group is listed and redriven", async (page) => {
  const errorOf = (n) => n < 6 ? { error_type: "NotFoundError", error: `order ${n} not found` }
    : n < 9 ? { error_type: "TimeoutError", error: `no response from 10.0.0.${n}:5432 within ${n}000 ms` }
    : { error: "<img src=x onerror=alert(1)> & #+% is missing" };
  const jobs = await pullNewJobs("grouped", 10);
  await settle("grouped", jobs.map(({ lease, meta }) => ({ lease, outcome: "dead", ...errorOf(meta) })));
  await show(page, "now", { db: "grouped" });

  await link(page, "10 dead jobs").click();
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

  for (const text of ["Worker host-1", "Error type NotFound", "at <anonymous> (worker.js:40)"]) {
    await region(page, "Timeline").getByText(text).waitFor();
  }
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
