// Lanes, debounce, opening hours, alerts and the forecast.
import assert from "node:assert/strict";
import { button, confirm, link, region, show } from "./browser.mjs";
import {
  alter, cluster, createBlockedLane, createClosedRoute, createJobs, recipient, scenario, screenshot, waitForState,
} from "./scenario.mjs";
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
  await link(page, "invoices first").click();
  await button(page, "Give up").waitFor();
  await link(page, "Now").click();
  const blocked = link(region(page, "Needs attention"), "Lane customer-7 is blocked, 1 job waits");
  await blocked.waitFor();
  await screenshot(page, "now-blocked-lane");
  await blocked.click();
  await page.getByRole("row", { name: /^customer-7.* ago / }).waitFor();
  await link(page, "Lanes").click();
  await page.getByRole("row", { name: /customer-8.*The job has not started/ }).waitFor();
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
  await region(page, "Details").getByText("{k}b", { exact: true }).waitFor();
  await button(page, "Edit").click();
  await field(page, "Data (meta)").fill("2");
  await confirm(page, "Save");

  const edited = await read("/job/keyed/c/{k}b");
  assert.deepEqual([edited.meta, edited.lane], [2, lane]);
  assert.match(await page.locator(".commands").textContent(), /"lane":/);

  await region(page, "Data (meta)").getByText("2", { exact: true }).waitFor();
  await button(page, "Edit").click();
  await field(page, "Lane").fill("");
  assert.match(await refusalOf(page, "Save"), /key of the lane/);
  await field(page, "Gap between jobs").fill("");
  await confirm(page, "Save");
  assert.equal((await read("/job/keyed/c/{k}b")).lane, undefined);
});

scenario("The search finds a job of a lane by its id alone, also in another database", async (page) => {
  await createJobs("nearby", 1);
  await cluster.send("PUT", "/route/behind/idle", { type: "pull" });
  await cluster.send("POST", "/job/behind/invoices/batch", ["{ada}invoice-71", "{ada}invoice-72"]
    .map((id) => ({ id, route: "idle", delay_ms: hour, lane: {} })));

  await show(page, "jobs", { db: "nearby", id_prefix: "invoice-71" });
  await link(page, "Found in the database behind").click();
  const found = region(page, "Jobs with this id in a lane");
  await page.getByText("No other job was found.").waitFor();
  await screenshot(page, "job-found-in-lane");

  assert.deepEqual(await found.locator("td.main").allTextContents(), ["invoices invoice-71"]);
  await link(found, "Show as a list").click();
  await page.getByText("1 job matches").waitFor();
  await link(page.getByRole("table", { name: "Jobs", exact: true }), "invoices invoice-71").click();
  await page.getByRole("heading", { name: "invoices invoice-71" }).waitFor();
});

scenario("The limits of a lane are set and removed, and neither a new job nor an edit resets them", async (page) => {
  const limits = async () => {
    const { concurrency, fixed_limits } = await read("/lane/limited/c/k");
    return [concurrency, fixed_limits];
  };
  const save = async (label, text) => {
    await field(page, label).fill(text);
    await confirm(page, "Save");
  };
  await cluster.send("PUT", "/route/limited/idle", { type: "pull" });
  await cluster.send("POST", "/job/limited/c/batch", range(9).map((n) => (
    { id: `{k}${n}`, route: "idle", delay_ms: hour, lane: { concurrency: n === 0 ? 3 : 2 } })));

  await show(page, "job", { db: "limited", collection: "c", id: "{k}0" });
  await button(page, "Edit").click();
  await save("Data (meta)", "2");
  await show(page, "jobs", { db: "limited" });
  await button(page, "New job").click();
  const typed = { Collection: "c", Route: "idle", Lane: "k" };
  for (const [label, text] of Object.entries(typed)) await field(page, label).fill(text);
  await confirm(page, "Create");
  assert.deepEqual(await limits(), [2, false]);

  await show(page, "lanes", { db: "limited" });
  await button(page, "Change the limits of k").click();
  await screenshot(page, "lane-limits");
  await save("Jobs at once", "4");
  await page.getByRole("row", { name: /4 at a time fixed/ }).waitFor();
  assert.deepEqual(await limits(), [4, true]);
  await button(page, "Change the limits of k").click();
  await field(page, /Remove the fixed limits/).check();
  await confirm(page, "Save");
  assert.equal((await limits())[1], false);
});

scenario("The warning of a change stays until it is dismissed", async (page) => {
  await createClosedRoute("warned");
  await cluster.send("PUT", "/job/warned/letters/later", { route: "office", delay_ms: hour });
  const warning = page.getByRole("alert", { name: "Warning" });

  await show(page, "job", { db: "warned", collection: "letters", id: "later" });
  await button(page, "Run").click();
  await confirm(page, "Run 1 job");
  await warning.getByText(/route is closed/).waitFor();
  await screenshot(page, "warning");
  await show(page, "routes", { db: "warned" });
  await button(warning, "Dismiss").click();

  await warning.waitFor({ state: "detached" });
});

scenario("Now counts the expired jobs that are no longer stored", async (page) => {
  await cluster.send("PUT", "/route/lost/idle", { type: "pull" });
  for (const meta of [1, 2, 3]) {
    await cluster.send("PUT", "/job/lost/ticks/tick", { route: "idle", delay_ms: 0, expire_after_ms: 1_000, meta });
    await waitForState("lost", "expired", 1);
  }

  await show(page, "now", { db: "lost" });

  await link(region(page, "Needs attention"), /3 jobs expired in the last hour/).waitFor();
  assert.equal((await read("/count/lost")).total, 1);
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

scenario("A retrying job with a successor offers no edit", async (page) => {
  const debounce = (delay_ms) => cluster.send("PUT", "/job/kept/index/a?debounce=true", { route: "work", delay_ms });
  await cluster.send("PUT", "/route/kept/work", { type: "pull", lease_ms: 600_000 });
  await debounce(0);
  let jobs = [];
  while (jobs.length === 0) ({ jobs } = await cluster.send("POST", "/route/kept/work/pull", { wait_ms: 5_000 }));
  const { version } = await debounce(24 * hour);
  await cluster.send("POST", "/route/kept/work/settle", {
    jobs: [{ lease: jobs[0].lease, outcome: "retry", delay_ms: hour }],
  });
  await waitForState("kept", "retrying", 1);

  await show(page, "job", { db: "kept", collection: "index", id: "a" });

  await region(page, "Details").getByText(`version ${version}`).waitFor();
  assert.equal(await button(page, "Edit").count(), 0);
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
  await page.getByText(/Its route is closed. It opens at/).waitFor();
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
  await field(page, "After an alert, also report the recovery").check();
  await confirm(page, "Save");
  await recipient.waitFor(1, ({ id, path }) => path === "/pager" && id.includes("@dead-"));

  await show(page, "now", { db: "alerts" });
  await link(region(page, "Needs attention"), "reports: schedule sales is overdue").click();
  await page.getByText(/It has missed its deadline/).waitFor();
  await screenshot(page, "schedule-overdue");
  await button(page, "Pause").click();
  await confirm(page, "Pause");
  await button(page, "Resume").waitFor();
  await button(page, "Edit").click();
  await page.getByText("More settings").click();
  await field(page, "Alert if no success within").fill("2s");
  await confirm(page, "Save");
  const { alert } = await read("/schedule/alerts/reports/sales");
  assert.deepEqual(alert, { after_ms: 2_000, route: "pager", on_recovery: true });
});

scenario("The charts include schedules, and the forecast warns of a rate and marks a sample", async (page) => {
  const { now } = await read("/activity/ahead");
  await cluster.send("PUT", "/route/ahead/slow", { type: "pull", rate_per_s: 1 });
  await cluster.send("POST", "/job/ahead/mail/batch", range(301).map(() => (
    { route: "slow", trigger_time: now + 2 * hour })));
  await cluster.send("PUT", "/schedule/ahead/reports/hourly",
    { every_ms: hour, start_at: now + 4 * hour, count: 10, route: "slow", meta: 1 });
  const day = region(page, "Due by tomorrow");

  await show(page, "now", { db: "ahead" });
  await day.getByText("311", { exact: true }).waitFor();
  await day.getByText(/^(9|10) from schedules$/).waitFor();
  assert.match(await region(page, "Expected delays by tomorrow").textContent(),
    /estimates.*Route slow will exceed its rate.*longest wait is (4 min 5\d s|5 min( \d s)?)\..*would then start at/);
  await screenshot(page, "forecast");

  await alter(page, /\/count\/ahead\/forecast/, (forecast) => ({ ...forecast, exact: false }));
  await page.reload();
  await day.getByText("≈ 311").waitFor();
});
