// The console shows the state that the node reports, and old data never looks current.
import assert from "node:assert/strict";
import { startApplication } from "./application.mjs";
import { bulk, button, confirm, link, loaded, region, screenshot, show } from "./browser.mjs";
import { sender, startNode, startProxy } from "./cluster.mjs";
import { port, started, visit } from "./visits.mjs";

/** @typedef {import("playwright-core").Page} Page */

const [key, url, hour] = ["a-key-for-the-states", `http://127.0.0.1:${port}`, 3_600_000];
const send = sender(url, key);
const [application] = await Promise.all(
  [started(startApplication(port + 3)), started(startNode(port, { AdminKey: key }))]);

visit("A form marks the declared fields, and the next start resets those", async (page) => {
  await enterApplication(page, "route?id=report");
  await button(page, "Edit").click();
  await page.getByText(/The application .* declares this in its code. Its next start resets the marked/).waitFor();
  assert.ok((await markedNames(page)).includes("timeout_ms"));
  assert.ok(!(await markedNames(page)).includes("rate_per_s"));
  await screenshot(page, "declared-route");
  await page.getByLabel("Timeout").fill("7m");
  await page.getByLabel("Jobs a second").fill("9");
  await confirm(page, "Save");
  await page.getByRole("alert").getByText("declares timeout_ms, and its next start resets that").waitFor();
  await region(page, "Settings").getByText("7 min").waitFor();

  await application.restart();

  await region(page, "Settings").getByText("5 min", { exact: true }).waitFor();
  await region(page, "Settings").getByText("at most 9 a second").waitFor();
  await button(page, "Delete").click();
  await page.getByText("Its next start creates the route again.").waitFor();
});

visit("The next start connects a declared schedule to its deleted route again", async (page) => {
  await enterApplication(page, "schedules");
  await page.getByText("active", { exact: true }).waitFor();
  assert.ok((await page.request.delete(`${application.url}/admin/jobs/api/route/default/report?force=true`)).ok());
  await page.reload();
  await page.getByText("cut off").waitFor();

  await application.restart();

  await page.getByText("active", { exact: true }).waitFor();
});

visit("A declared schedule is marked, and its deletion offers a pause", async (page) => {
  await enterApplication(page, "schedules");
  await page.locator("tbody a").first().click();
  await button(page, "Edit").click();
  await page.getByText("Its next start resets the marked fields.").waitFor();
  assert.ok((await markedNames(page)).includes("cron"));
  assert.ok(!(await markedNames(page)).includes("jitter_ms"));
  await button(page, "Close").click();

  await button(page, "Delete").click();
  await page.getByText("Its next start creates the schedule again").waitFor();
  assert.doesNotMatch(await page.getByRole("dialog").innerText(), /cannot be undone/);
  await screenshot(page, "declared-deletion");
  await button(page, "Pause instead").click();
  await confirm(page, "Pause");

  await page.getByRole("heading", { name: / paused$/ }).waitFor();
});

visit("A schedule whose route was deleted is cut off, until it is saved again", async (page) => {
  await addSchedule("cut");
  await send("DELETE", "/route/cut/work?force=true");
  await enter(page, url, "now?db=cut");
  await link(page, "reports: schedule yearly is cut off").click();
  await page.getByText("and has no next time").waitFor();
  await screenshot(page, "cut-off");

  await send("PUT", "/route/cut/work", { type: "pull" });
  await show(page, "schedule", { db: "cut", collection: "reports", id: "yearly" });
  await page.getByRole("heading", { name: /yearly cut off$/ }).waitFor();
  await button(page, "Edit").click();
  await confirm(page, "Save");

  await page.getByRole("heading", { name: /yearly active$/ }).waitFor();
  await show(page, "cluster", {});
  await page.getByText("All nodes respond").waitFor();
});

visit("A schedule whose route was deleted is in no forecast, also once a new route has that name", async (page) => {
  await addSchedule("lost", "@hourly");
  await enter(page, url, "now?db=lost");
  const chart = region(page, "Due by tomorrow");
  await chart.getByText(/^\d\d from schedules/).waitFor();

  for (const [method, query, body] of [["DELETE", "?force=true"], ["PUT", "", { type: "pull" }]]) {
    await send(method, `/route/lost/work${query}`, body);
    await page.reload();
    assert.equal(await chart.getByText(/from schedules$/).innerText(), "0 from schedules");
  }

  await send("DELETE", "/schedule/lost/reports/yearly");
});

visit("No page is all green while a schedule of any database is cut off", async (page) => {
  await send("PUT", "/route/sound/work", { type: "pull" });
  await addSchedule("other");
  await send("DELETE", "/route/other/work?force=true");
  const finding = page.getByText("Across all databases, 1 schedule cannot run");

  await enter(page, url, "cluster?db=sound");
  await finding.waitFor();
  await show(page, "now", { db: "sound" });
  await finding.waitFor();
  assert.equal(await page.getByText("Nothing needs attention").count(), 0);

  await send("DELETE", "/schedule/other/reports/yearly");
  await page.getByText("Nothing needs attention").waitFor();
});

visit("The refusal to run a cut-off schedule names the console's remedy", async (page) => {
  await addSchedule("refused");
  await send("DELETE", "/route/refused/work?force=true");
  await enter(page, url, "schedule?db=refused&collection=reports&id=yearly");

  await button(page, "Run now").click();
  await button(page.getByRole("dialog"), "Run now").click();

  const refusal = await page.getByRole("dialog").getByRole("alert").innerText();
  await send("DELETE", "/schedule/refused/reports/yearly");
  assert.match(refusal, /Create the route, and then edit and save the schedule/);
});

visit("The waiting jobs of a deleted route need attention, and the advice rescues them", async (page) => {
  await send("PUT", "/route/left/work", { type: "pull" });
  await send("PUT", "/job/left/mail/a", { route: "work", delay_ms: hour });
  await enter(page, url, "route?db=left&id=work");
  await button(page, "Delete").click();
  await button(page.getByRole("dialog"), "Delete").click();
  await page.getByText("Creating the route again does not undo that").waitFor();
  await page.getByLabel("Delete it anyway").check();
  await button(page.getByRole("dialog"), "Delete").click();
  await page.getByRole("heading", { name: "Routes" }).waitFor();

  await show(page, "now", { db: "left" });
  await link(page, "Route work does not exist, but has 1 waiting job").click();
  await send("PUT", "/route/left/work", { type: "pull" });
  await bulk(page, "Run 1 matching");
  await confirm(page, "Run 1 job");

  assert.equal((await send("POST", "/route/left/work/pull", { wait_ms: 20_000 })).jobs.length, 1);
});

visit("The page of a missing route creates it, and then has no error", async (page) => {
  await enter(page, url, "route?db=missing&id=work");

  await button(page, "Create the route").click();
  await page.getByRole("dialog").getByLabel("Type").selectOption("pull");
  await confirm(page, "Save");

  await region(page, "The last hour").getByText("No job has run.").waitFor();
  assert.equal(await page.getByRole("alert").count(), 0);
});

visit("Jobs whose route is gone are not run, and the console says so", async (page) => {
  await send("PUT", "/route/skipped/work", { type: "pull" });
  await send("PUT", "/job/skipped/mail/a", { route: "work", delay_ms: hour });
  await send("DELETE", "/route/skipped/work?force=true");
  await enter(page, url, "jobs?db=skipped&route=work");

  await bulk(page, "Run 1 matching");
  await confirm(page, "Run 1 job");
  await page.getByText("The operation has changed no job").waitFor();
  assert.equal(await page.locator("h1 .good").count(), 0);

  await show(page, "job", { db: "skipped", collection: "mail", id: "a" });
  await button(page, "Run").click();
  await button(page, "Run 1 job").click();
  await page.getByRole("alert").getByText("Create the route first.").waitFor();
});

visit("The box of a paused route does not call its schedules paused", async (page) => {
  await addSchedule("box");
  await send("PUT", "/job/box/mail/a", { route: "work", delay_ms: hour });
  await send("POST", "/route/box/work/pause");

  await enter(page, url, "now?db=box");

  await page.locator(".concerns div", { hasText: "waits for its paused route" }).waitFor();
  assert.equal(await page.locator(".concerns > li > a").innerText(), "work is paused");
});

visit("A schedule whose route is paused is not green, also after its own pause", async (page) => {
  await addSchedule("paused");
  await send("POST", "/route/paused/work/pause");
  await enter(page, url, "now?db=paused");
  await link(page, "reports: schedule yearly waits for its paused route").click();
  await page.getByRole("heading", { name: /waits for its route$/ }).waitFor();

  for (const verb of ["Pause", "Resume"]) {
    await button(page, verb).click();
    await confirm(page, verb);
  }

  await page.getByRole("status").getByText("The schedule is active. Its route is paused").waitFor();
});

visit("A forecast gives the longest wait, and what it leaves out", async (page) => {
  const opening = new Date(Date.now() + 2 * hour).setUTCMinutes(0, 0, 0);
  const [from, to] = [opening, opening + 60_000].map((at) => new Date(at).toISOString().slice(11, 16));
  const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
  await send("PUT", "/route/ahead/slow", { type: "pull", rate_per_s: 1, hours: { open: [{ days, from, to }] } });
  await send("POST", "/job/ahead/mail/batch", Array(100).fill({ route: "slow", trigger_time: opening }));

  await enter(page, url, "now?db=ahead");

  const text = await region(page, "Expected delays by tomorrow").innerText();
  assert.match(text, /the longest wait is (23 h 59 min|1 d)/);
  assert.match(text, /leaves out the limits and gaps of lanes, .*the expiry of jobs/);
  await screenshot(page, "long-wait");
});

visit("A read that hangs marks its data as old, and does not delay the next one", async (page) => {
  await send("PUT", "/route/hanging/work", { type: "pull" });
  await enter(page, url, "workers?db=hanging");
  const [arrived, released] = [Promise.withResolvers(), Promise.withResolvers()];
  await page.route(/\/workers$/, (route) => {
    arrived.resolve(undefined);
    return released.promise.then(() => route.continue());
  }, { times: 1 });
  await arrived.promise;
  await page.clock.pauseAt(await page.evaluate(() => Date.now() + 15_000));
  await page.getByRole("alert").getByText("The response is taking long. The data below was read").waitFor();
  released.resolve(undefined);
  await page.getByRole("alert").waitFor({ state: "detached" });

  await Promise.all([page.waitForRequest(/\/workers$/), page.clock.runFor(55_000)]);
});

visit("Nothing stays green when the node that serves the page has stopped", async (page) => {
  const proxy = await started(await startProxy(url, "/jobs"));
  await enter(page, proxy.url, "cluster?db=any");
  const badge = page.getByText("ready", { exact: true });
  const colour = () => badge.evaluate((element) => getComputedStyle(element).color);
  const green = await colour();

  proxy.stop();

  await page.getByRole("alert").getByText("The node does not respond.").waitFor();
  assert.equal(await page.getByText("All nodes respond").count(), 0);
  await button(page, "Not up to date").waitFor();
  assert.notEqual(await colour(), green);
  await screenshot(page, "outdated");
});

visit("In an outage, the missing nodes come first, and then what has stopped", async (page) => {
  const cluster = await send("GET", "/cluster");
  const down = ["node2", "node3"].map((node_id) => ({ ...cluster.nodes[0], node_id, alive: false }));
  const problems = [{ code: "vnodes_leaderless", status: "red", message: "8 of 8 vnodes have no leader." }];
  cluster.nodes.push(...down);
  await page.route(/\/cluster$/, (route) => route.fulfill({ json: cluster }));
  await page.route(/\/cluster\/health$/, (route) => route.fulfill({ json: { status: "red", problems } }));
  await page.route(/\/count\//, (route) => route.fulfill({ status: 503, json: { error: "No leader." } }));

  await enter(page, url, "now?db=any");

  await page.getByRole("alert").getByText("Some checks failed").waitFor();
  await link(page, "Node node2 does not respond").waitFor();
  assert.match(await page.locator("main > .card, main > .note").first().innerText(),
    /Node node2 does not respond\s+Jobs have stopped\..*Node node3.*8 of 8 vnodes/s);
  await screenshot(page, "outage");
});

visit("A route has no health until its attempts are known", async (page) => {
  await send("PUT", "/route/unknown/work", { type: "pull" });
  await page.route(/\/activity\/unknown$/, (route) => route.abort());

  await enter(page, url, "routes?db=unknown");

  await link(page, "work").waitFor();
  assert.equal(await page.getByText("idle", { exact: true }).count(), 0);
});

/** @param {string} db */
async function addSchedule(db, cron = "@yearly") {
  await send("PUT", `/route/${db}/work`, { type: "pull" });
  await send("PUT", `/schedule/${db}/reports/yearly`, { cron, route: "work", meta: 1 });
}

/** @type {(page: Page, node: string, place: string) => Promise<void>} */
async function enter(page, node, place) {
  await page.goto(`${node}/console/#/${place}`);
  await page.getByLabel("API key").fill(key);
  await page.keyboard.press("Enter");
  await page.locator("nav").waitFor();
  await loaded(page);
}

/** @type {(page: Page, place: string) => Promise<void>} */
async function enterApplication(page, place) {
  await page.request.post(`${application.url}/sign-in?user=operator`);
  await page.goto(`${application.url}/admin/jobs#/${place}`);
}

/** @type {(page: Page) => Promise<(string | null)[]>} */
const markedNames = (page) => page.locator(".field", { hasText: "The next start resets this." }).locator("[name]")
  .evaluateAll((inputs) => inputs.map((input) => input.getAttribute("name")));
