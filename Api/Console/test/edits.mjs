// These scenarios create, edit and delete schedules, jobs and routes.
import assert from "node:assert/strict";
import { findingsOf } from "./accessibility.mjs";
import { button, confirm, link, region, show } from "./browser.mjs";
import { refusalText } from "./cluster.mjs";
import { alter, cluster, createJobs, recipient, scenario, screenshot, waitForState } from "./scenario.mjs";
import { exactMeta, range } from "./shop.mjs";

const day = 86_400_000;

const field = (page, label) => page.getByRole("dialog").getByLabel(label, { exact: typeof label === "string" });

/** A text area would change this line break. */
const storedMeta = exactMeta.replace(" ", "\r\n");

const withMeta = (fields) => `${JSON.stringify(fields).slice(0, -1)},"meta":${storedMeta}}`;

const readText = async (path) =>
  (await fetch(cluster.url + path, { headers: { Authorization: `Bearer ${cluster.key}` } })).text();

async function assertFields(path, expected) {
  const found = await cluster.send("GET", path);
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, found[name]])), expected);
}

async function assertRefused(page, name, reason) {
  await button(page.getByRole("dialog"), name).click();
  assert.match(await page.getByRole("dialog").getByRole("alert").textContent(), reason);
}

scenario("A schedule is previewed while it is typed, created, found by its name, and deleted", async (page) => {
  await show(page, "schedules", { db: "shop" });
  await button(page, "New schedule").click();
  await field(page, "Id").fill("weekly-digest");
  await field(page, "Collection").fill("reports");
  await field(page, "Route").fill("reports");
  await field(page, "Cron expression").fill("61 9 * * MON");
  await region(page, "Preview").getByText(/61/).waitFor();
  await field(page, "Cron expression").fill("30 9 * * MON");
  await region(page, "Preview").getByText(/Monday/).waitFor();
  await region(page, "Preview").getByText(/^Mon .* 09:30:00/).nth(4).waitFor();
  await screenshot(page, "new-schedule");
  await field(page, "Data (meta)").fill(exactMeta);
  await confirm(page, "Save");

  const path = "/schedule/shop/reports/weekly-digest";
  await assertFields(path, { cron: "30 9 * * MON", time_zone: "Europe/Berlin" });
  assert.ok((await readText(path)).includes(exactMeta));

  await page.getByLabel("Find jobs and schedules").fill("digest");
  await page.getByLabel("Find jobs and schedules").press("Enter");
  await link(page, "reports / weekly-digest").click();
  await button(page, "Delete").click();
  await confirm(page, "Delete");

  await link(page, "reports daily-sales").waitFor();
  assert.ok(!(await readText("/schedule/shop")).includes("weekly-digest"));
});

scenario("An edit of a schedule keeps all other fields, with each kind of timing", async (page) => {
  const path = "/schedule/timed/reports/a";
  const others = {
    route: "hook", time_zone: "Asia/Tokyo", start_at: Date.UTC(2080, 0) + 123, count: 50, exclude_dates: ["2080-12-24"],
    tags: { team: "a " }, mode: "at_most_once", expire_after_ms: 60_001, missed: "all", missed_window_ms: 7_200_000,
    pause_with_route: true, overlap: "skip", jitter_ms: 1_500, keep_last: 3,
  };
  await createJobs("timed", 1);
  await cluster.send("PUT", path, withMeta({ ...others, cron: "0 0 9 * * ?", dialect: "quartz" }));
  await show(page, "schedule", { db: "timed", collection: "reports", id: "a" });
  const edits = [
    ["cron", { "Cron expression": "0 0 10 * * ?" }, { cron: "0 0 10 * * ?", dialect: "quartz" }],
    ["every_ms", { Every: "1h 30m" }, { every_ms: 5_400_000, cron: undefined }],
    ["interval", { Every: "2", "First local time": "2080-03-01 09:00" }, { interval: 2, unit: "days" }],
    ["dates", { "Local times": "2081-01-05 09:00" }, { dates: ["2081-01-05T09:00:00"] }],
  ];

  for (const [kind, texts, timing] of edits) {
    await button(page, "Edit").click();
    await field(page, "Timing").selectOption(kind);
    for (const [label, text] of Object.entries(texts)) await field(page, label).fill(text);
    await region(page, "Preview").getByRole("listitem").first().waitFor();
    await confirm(page, "Save");
    await assertFields(path, { ...others, ...timing });
    await page.reload();
  }
  await button(page, "Edit").click();
  await page.getByText("More settings").click();
  await field(page, "Jobs, at most").fill("");
  await page.getByLabel("Create no jobs while").uncheck();
  await confirm(page, "Save");

  await assertFields(path, { ...others, count: undefined, pause_with_route: undefined });
  assert.ok((await readText(path)).includes(storedMeta));
});

scenario("A backfill counts its times first, and a repeat creates no jobs", async (page) => {
  await createJobs("unfilled", 1);
  await cluster.send("PUT", "/schedule/unfilled/reports/a", { route: "hook", cron: "0 9 29 2 *", meta: 1 });
  await show(page, "schedule", { db: "unfilled", collection: "reports", id: "a" });

  for (const result of ["created 3 jobs.", "created 0 jobs. 3 scheduled times already had a job."]) {
    await button(page, "Backfill").click();
    await field(page, /^From/).fill("2016-02-29 10:00");
    await field(page, /^To/).fill("2024-02-29 10:00");
    await page.getByText("3 scheduled times, from 2016-02-29 10:00:00 to 2024-02-29 10:00:00.").waitFor();
    await confirm(page, "Backfill 3 scheduled times");
    await page.getByRole("status").getByText(result).waitFor();
  }

  await recipient.waitFor(3, ({ path }) => path === "/unfilled");
});

scenario("The previews of a stored interval count from its creation", async (page) => {
  const path = "/schedule/anchored/reports/a";
  const textOf = (at) => new Date(at).toISOString().slice(0, 19).replace("T", " ");
  await createJobs("anchored", 1);
  await cluster.send("PUT", path, { route: "hook", every_ms: day, meta: 1 });
  const { created_at, next: [{ at }] } = await cluster.send("GET", path);
  await show(page, "schedule", { db: "anchored", collection: "reports", id: "a" });

  // In the second of the creation, a preview that counts from now would be right too.
  await page.waitForFunction((time) => Date.now() > time, created_at + 1_000);
  await button(page, "Edit").click();
  await region(page, "Preview").getByText(textOf(at)).waitFor();
  await button(page, "Close").click();
  await button(page, "Backfill").click();
  await field(page, /^From/).fill("-60h");
  await field(page, /^To/).fill("-12h");
  await page.getByText(`from ${textOf(at - 3 * day)} to ${textOf(at - 2 * day)}.`).waitFor();
  await confirm(page, "Backfill 2 scheduled times");

  const arrived = await recipient.waitFor(2, ({ path }) => path === "/anchored");
  assert.deepEqual(arrived.map(({ id }) => Date.parse(id.split("@")[1])).sort(), [at - 3 * day, at - 2 * day]);
}, { timezoneId: "UTC" });

scenario("A backfill waits for its count, repeats the same range, and tolerates a fast clock", async (page) => {
  await createJobs("recounted", 1);
  await cluster.send("PUT", "/schedule/recounted/reports/a", { route: "hook", every_ms: 1_000, meta: 1 });
  await cluster.send("POST", "/schedule/recounted/reports/a/pause");
  await page.evaluate(() => (Date.now = () => new Date().getTime() + 1_200));
  await show(page, "schedule", { db: "recounted", collection: "reports", id: "a" });
  await button(page, "Backfill").click();
  await field(page, /^From/).fill("-1h");
  await button(page, "Backfill 1,000 scheduled times").waitFor();
  const ranges = [];
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/preview", (route) => released.then(() => route.continue()));
  await page.route("**/backfill", (route) =>
    (ranges.push(route.request().postData()) === 1 ? route.abort() : route.continue()));

  await field(page, /^From/).fill("-20s");
  assert.ok(await button(page.getByRole("dialog"), "Backfill").isDisabled());
  release();
  await assertRefused(page, /^Backfill \d\d scheduled times/, /./);
  await confirm(page, /^Backfill \d\d scheduled times/);

  assert.deepEqual(ranges, [ranges[0], ranges[0]]);
});

scenario("A schedule whose route was deleted needs attention until it is saved again", async (page) => {
  await createJobs("orphaned", 1);
  const schedule = { route: "hook", every_ms: 1_000, meta: 1 };
  await cluster.send("PUT", "/schedule/orphaned/reports/a", schedule);
  await cluster.send("DELETE", "/route/orphaned/hook?force=true");
  await show(page, "schedule", { db: "orphaned", collection: "reports", id: "a" });
  await page.getByText("Its route was deleted, so it skips all its times.").waitFor();
  await cluster.send("PUT", "/route/orphaned/hook", { webhook_url: `${recipient.url}/adopted` });
  await show(page, "now", { db: "orphaned" });

  await link(page, "reports: schedule a is cut off").click();
  await button(page, "Edit").click();
  await confirm(page, "Save");

  await recipient.waitFor(1, ({ path }) => path === "/adopted");
  await page.getByRole("heading", { name: "reports schedule a active" }).waitFor();
  await cluster.send("DELETE", "/schedule/orphaned/reports/a");
});

scenario("Now admits a partial check of schedules, and reports a lost job that was removed", async (page) => {
  await createJobs("sampled", 1);
  await cluster.send("PUT", "/schedule/sampled/reports/a", { route: "hook", dates: ["2090-01-01T00:00"], meta: 1 });
  const stored = await cluster.send("GET", "/schedule/sampled/reports/a");
  const schedules = range(21).map((n) => ({ ...stored, id: `s${n}`, finished_jobs: [{ id: "gone", state: "dead" }] }));
  await alter(page, /\/schedule\/sampled\?(?!overdue)/, () => ({ schedules }));

  await show(page, "now", { db: "sampled" });

  await page.getByText("Only some of the schedules were checked").waitFor();
  await link(page, "reports: schedule s0 is failing").waitFor();
});

scenario("An edit of a job sends nothing if its date does not exist, or if nothing was changed", async (page) => {
  await createJobs("untouched", 1);
  await show(page, "job", { db: "untouched", collection: "orders", id: "order-0" });
  const writes = [];
  page.on("request", (request) => request.method() === "GET" || writes.push(request.url()));

  await button(page, "Edit").click();
  await confirm(page, "Save");
  await button(page, "Edit").click();
  await field(page, /^Time/).fill("2030-02-30 09:00");
  await assertRefused(page, "Save", /The date 2030-02-30 does not exist/);

  assert.deepEqual(writes, []);
});

for (const [state, attempts_max] of [["dead", 1], ["retrying", 9]]) {
  scenario(`A schedule whose job is ${state} needs attention until that job is delivered`, async (page) => {
    const db = `troubled-${state}`;
    const retries = { attempts_max, backoff_initial_ms: 600_000, keep_responses: true };
    await cluster.send("PUT", `/route/${db}/hook`, { webhook_url: `${recipient.url}/refuse`, ...retries });
    await cluster.send("PUT", `/schedule/${db}/reports/sales`, { route: "hook", dates: ["2090-01-01T00:00"], meta: 1 });
    const { id } = await cluster.send("POST", `/schedule/${db}/reports/sales/run`);
    await waitForState(db, state, 1);
    await show(page, "now", { db });

    await link(page, "reports: schedule sales is failing").click();
    await page.getByRole("heading", { name: "reports schedule sales failing" }).waitFor();
    await page.getByText(refusalText).waitFor();
    await cluster.send("PATCH", `/route/${db}/hook`, { webhook_url: `${recipient.url}/repaired` });
    await cluster.send("POST", `/job/${db}/reports/${encodeURIComponent(id)}/${state === "dead" ? "redrive" : "run"}`);

    await page.getByRole("heading", { name: "reports schedule sales active" }).waitFor();
  });
}

scenario("An edit of a job keeps its milliseconds, its other fields and the digits of its meta", async (page) => {
  const path = "/job/updated/orders/a";
  const others = { route: "hook", trigger_time: Date.UTC(2080, 0) + 123, mode: "at_most_once", expire_after_ms: 5_001 };
  await createJobs("updated", 1);
  await cluster.send("PUT", path, withMeta(others));
  await show(page, "collections", { db: "updated" });
  await link(page.getByRole("row").filter({ hasText: "orders" }), "2").click();
  await link(page.getByRole("row").filter({ hasText: "12345678901234567890.10" }), "orders a").click();

  await button(page, "Edit").click();
  await field(page, "Tags").fill("customer=7");
  await confirm(page, "Save");
  await link(page, "customer=7").waitFor();
  assert.ok((await readText(path)).includes(storedMeta));
  await button(page, "Edit").click();
  await field(page, "Data (meta)").fill('1,"route":"other"');
  await assertRefused(page, "Save", /This is not JSON/);
  await field(page, "Data (meta)").fill("[98765432109876543211]");
  await confirm(page, "Save");

  await assertFields(path, { ...others, tags: { customer: "7" } });
  assert.ok((await readText(path)).includes("[98765432109876543211]"));
});

scenario("An edit does not schedule a job again that was cancelled meanwhile", async (page) => {
  await createJobs("withdrawn", 1);
  await show(page, "job", { db: "withdrawn", collection: "orders", id: "order-0" });
  await button(page, "Edit").click();
  await field(page, "Data (meta)").fill("7");

  await cluster.send("DELETE", "/job/withdrawn/orders/order-0");

  await assertRefused(page, "Save", /finished already/);
  await assertFields("/job/withdrawn/orders/order-0", { state: "cancelled" });
});

scenario("An edit or a delete is refused if somebody else has made a change meanwhile", async (page) => {
  await createJobs("vied", 1);
  await cluster.send("PUT", "/schedule/vied/orders/a", { route: "hook", cron: "@yearly", meta: 1 });
  const cases = [
    ["job", "order-0", "Edit", ["POST", "/job/vied/orders/order-0/move", { delay_ms: 99_000_000 }]],
    ["schedule", "a", "Edit", ["PATCH", "/schedule/vied/orders/a", { keep_last: 1 }]],
    ["route", "hook", "Edit", ["PATCH", "/route/vied/hook", { concurrency: 1 }]],
    ["schedule", "a", "Delete", ["PATCH", "/schedule/vied/orders/a", { keep_last: 2 }]],
    ["route", "hook", "Delete", ["PATCH", "/route/vied/hook", { concurrency: 2 }]],
  ];

  for (const [name, id, action, change] of cases) {
    await show(page, name, { db: "vied", collection: "orders", id });
    await button(page, action).click();
    if (name === "job") await field(page, "Data (meta)").fill("7");
    if (name === "route" && action === "Edit") await field(page, "Timeout").fill("7s");
    await cluster.send(...change);
    await assertRefused(page, action === "Edit" ? "Save" : action, /Somebody else has made a change/);
  }
});

scenario("A route that is in use is deleted only after a second confirmation", async (page) => {
  await createJobs("unrouted", 1);
  await show(page, "route", { db: "unrouted", id: "hook" });

  await button(page, "Delete").click();
  await assertRefused(page, "Delete", /it is in use/);
  await page.getByLabel("Delete it anyway").check();
  assert.deepEqual(await findingsOf(page, "the second confirmation"), []);
  await confirm(page, "Delete");

  await page.getByText("There are no routes.").waitFor();
});
