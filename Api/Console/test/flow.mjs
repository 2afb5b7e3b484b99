// Lanes, debounce, opening hours, alerts and the forecast.
import assert from "node:assert/strict";
import { button, confirm, link, region, show } from "./browser.mjs";
import { alter, cluster, createBlockedLane, createClosedRoute, recipient, scenario, screenshot, waitForState }
  from "./scenario.mjs";
import { range } from "./shop.mjs";

const hour = 3_600_000;
const read = (path) => cluster.send("GET", path);
const field = (page, label) => page.getByRole("dialog").getByLabel(label, { exact: true });

async function refusalOf(page, name) {
  await button(page.getByRole("dialog"), name).click();
  return page.getByRole("dialog").getByRole("alert").textContent();
}

scenario("A waiting job links to its blocker, and giving that up frees the lane", async (page) => {
  await createBlockedLane("lanes", "customer-7");
  await cluster.send("PUT", "/route/lanes/idle", { type: "pull" });
  await cluster.send("POST", "/job/lanes/invoices/batch", range(3).map((n) => (
    { id: `{customer-8}${n}`, route: "idle", delay_ms: 0, lane: {} })));

  await show(page, "job", { db: "lanes", collection: "invoices", id: "{customer-7}second" });
  await page.getByText(/It waits in its lane, behind/).waitFor();
  await screenshot(page, "job-in-lane");
  await link(page, "{customer-7}first").click();
  await button(page, "Give up").waitFor();
  await link(page, "Lanes").click();
  await page.getByRole("row", { name: /customer-8.*The job is unsent/ }).waitFor();
  await screenshot(page, "lanes");
  await button(page, "Give up {customer-7}first").click();
  await confirm(page, "Give up");

  await recipient.waitFor(1, ({ id, path }) => id === "{customer-7}second" && path === "/lanes");
  assert.equal((await read("/job/lanes/invoices/{customer-7}first")).state, "dead");
});

scenario("A new job gets a lane, and a copy and an edit keep it", async (page) => {
  const lane = { key: "k", concurrency: 1, gap_ms: 90_000 };
  await cluster.send("PUT", "/route/keyed/idle", { type: "pull" });
  await show(page, "jobs", { db: "keyed" });
  await button(page, "New job").click();
  const typed = { Collection: "c", Route: "idle", Id: "a", Lane: "k", "Gap between jobs": "90s" };
  for (const [label, text] of Object.entries(typed)) await field(page, label).fill(text);
  await confirm(page, "Create");
  await region(page, "Details").getByText("1 at a time, with a gap of 1 min 30 s").waitFor();
  await button(page, "Copy as new").click();
  await field(page, "Id").fill("b");
  await confirm(page, "Create");
  await page.getByRole("heading", { name: "Job {k}b" }).waitFor();
  await button(page, "Edit").click();
  await field(page, "Meta").fill("2");
  await confirm(page, "Save");

  const edited = await read("/job/keyed/c/{k}b");
  assert.deepEqual([edited.meta, edited.lane], [2, lane]);
  assert.match(await region(page, "With curl").textContent(), /"lane":/);

  await region(page, "Meta").getByText("2", { exact: true }).waitFor();
  await button(page, "Edit").click();
  await field(page, "Lane").fill("");
  assert.match(await refusalOf(page, "Save"), /key of the lane/);
  await field(page, "Gap between jobs").fill("");
  await confirm(page, "Save");
  assert.equal((await read("/job/keyed/c/{k}b")).lane, undefined);
});

scenario("A running job shows its successor, and can be cancelled with it", async (page) => {
  const debounce = () => cluster.send("PUT", "/job/edits/index/a?debounce=true", { route: "work", delay_ms: 0 });
  await cluster.send("PUT", "/route/edits/work", { type: "pull", lease_ms: 600_000 });
  await debounce();
  while ((await cluster.send("POST", "/route/edits/work/pull", { wait_ms: 5_000 })).jobs.length === 0);
  const { version } = await debounce();

  await show(page, "job", { db: "edits", collection: "index", id: "a" });
  await region(page, "Details").getByText(`version ${version}`).waitFor();
  await button(page, "Cancel").click();
  await confirm(page, "Cancel 1 job");

  assert.equal((await read("/job/edits/index/a")).successor, undefined);
});

scenario("The jobs of a closed route are not late, and an edit keeps, changes or removes its hours", async (page) => {
  const { hours } = await createClosedRoute("closed");
  const save = async (label, text) => {
    await show(page, "routes", { db: "closed" });
    await show(page, "route", { db: "closed", id: "office" });
    await button(page, "Edit").click();
    await field(page, label).fill(text);
    await confirm(page, "Save");
    return (await read("/route/closed/office")).hours;
  };

  await show(page, "now", { db: "closed" });
  assert.equal(await link(page, /late job/).count(), 0);
  await link(page, "Route office has jobs outside its hours").click();
  await page.getByText(/The route is closed until/).waitFor();
  await screenshot(page, "route-closed");
  await show(page, "job", { db: "closed", collection: "letters", id: "old" });
  await page.getByText(/Its route is closed. It will be sent at/).waitFor();
  assert.equal(await page.locator("h1 .badges").textContent(), "scheduled waits for opening");

  assert.deepEqual(await save("Timeout", "5m"), hours);
  const changed = await save("Opening hours", "Fri-Sun 9:00-17:00; mon, wed 22:00-02:00");
  assert.deepEqual(changed.open, [
    { days: ["fri", "sat", "sun"], from: "09:00", to: "17:00" }, { days: ["mon", "wed"], from: "22:00", to: "02:00" },
  ]);
  assert.deepEqual(await save("Closed dates", "2100-01-01"), { ...changed, closed_dates: ["2100-01-01"] });
  await region(page, "Opening hours").getByText("2100-01-01").waitFor();
  await button(page, "Edit").click();
  await screenshot(page, "route-hours");
  await field(page, "Opening hours").fill("monday 09:00-17:00");
  assert.match(await refusalOf(page, "Save"), /'monday' is not a day/);
  await field(page, "Opening hours").fill("");
  await field(page, "Closed dates").fill("");
  await confirm(page, "Save");
  assert.equal((await read("/route/closed/office")).hours, undefined);
});

scenario("An alert is set in the form, and its overdue schedule needs attention", async (page) => {
  await cluster.send("PUT", "/route/alerts/idle", { type: "pull" });
  await cluster.send("PUT", "/route/alerts/pager", { webhook_url: `${recipient.url}/pager` });
  await cluster.send("PUT", "/schedule/alerts/reports/sales", { cron: "@yearly", route: "pager", meta: 1 });
  await cluster.send("POST", "/schedule/alerts/reports/sales/run");
  await waitForState("alerts", "delivered", 1);
  await show(page, "schedule", { db: "alerts", collection: "reports", id: "sales" });
  await region(page, "Settings").locator("div:has(> dt:text-is('Last success')) time").waitFor();
  await button(page, "Edit").click();
  await field(page, "Route").fill("idle");
  await field(page, "Cron expression").fill("* * * * * *");
  await page.getByText("More settings").click();
  await field(page, "Alert if no success within").fill("1s");
  assert.match(await refusalOf(page, "Save"), /both its time and its route/);
  await field(page, "Send the alert to").fill("pager");
  await confirm(page, "Save");
  await recipient.waitFor(1, ({ id, path }) => path === "/pager" && id.includes("@dead-"));

  await show(page, "now", { db: "alerts" });
  await link(region(page, "Needs attention"), "Schedule sales is overdue").click();
  await page.getByText(/It has missed its deadline/).waitFor();
  await screenshot(page, "schedule-overdue");
  await button(page, "Pause").click();
  await confirm(page, "Pause");
  assert.deepEqual((await read("/schedule/alerts/reports/sales")).alert, { after_ms: 1_000, route: "pager" });
});

scenario("The charts include schedules, and the forecast warns of a rate and marks a sample", async (page) => {
  const { now } = await read("/activity/ahead");
  await cluster.send("PUT", "/route/ahead/slow", { type: "pull", rate_per_s: 1 });
  await cluster.send("POST", "/job/ahead/mail/batch", range(301).map(() => (
    { route: "slow", trigger_time: now + 2 * hour })));
  await cluster.send("PUT", "/schedule/ahead/reports/hourly",
    { every_ms: hour, start_at: now + 4 * hour, count: 10, route: "slow", meta: 1 });
  const day = region(page, "Due within a day");

  await show(page, "now", { db: "ahead" });
  await link(day, "311").waitFor();
  await day.getByText(/^(9|10) from schedules$/).waitFor();
  assert.match(await region(page, "Expected delays within a day").textContent(),
    /estimates.*Route slow will exceed its rate.*up to (4 min 5\d s|5 min( \d s)?) late.*will be sent at/);
  await screenshot(page, "forecast");

  await alter(page, /\/count\/ahead\/forecast/, (forecast) => ({ ...forecast, exact: false }));
  await page.reload();
  await link(day, "≈ 311").waitFor();
});

scenario("Below feature level 4, the charts show the stored jobs, and no page shows an error", async (page) => {
  const json = { code: "E017", error: "This is possible when all nodes support feature level 4." };
  await cluster.send("PUT", "/route/older/idle", { type: "pull" });
  await cluster.send("POST", "/job/older/mail", { route: "idle", delay_ms: 2 * hour });
  await page.route(/\/count\/older\/(forecast|lanes)|overdue=true/, (route) => route.fulfill({ status: 503, json }));

  await show(page, "now", { db: "older" });
  await link(region(page, "Due within a day"), "1").waitFor();
  await region(page, "Due within a day").getByText(/not created yet are left out/).waitFor();
  assert.deepEqual(await page.locator("main [role=alert]").allTextContents(), []);
  await show(page, "lanes", { db: "older" });
  await page.getByText("Lanes are available when all nodes support feature level 4.").waitFor();
});
