// The console as the author of job types sees it. The jobs have the ids and tags that the .NET client gives them.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { findingsOf } from "./accessibility.mjs";
import { button, confirm, link, region, screenshot, show, signIn, startBrowser } from "./browser.mjs";
import { hostileText, patienceMs, sender, startNode } from "./cluster.mjs";
import { range } from "./shop.mjs";

const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);
const nodeUrl = `http://127.0.0.1:${port}`;
const key = "a-key-for-the-job-types";
const send = sender(nodeUrl, key);
const phone = { width: 390, height: 664 };
const [minute, day] = [60_000, 86_400_000];
const unmounted = (n) => ({ error_type: "IOException", error: `The share /mnt/books-${n} is not mounted.` });
const stops = [];
let browser;

before(async () => {
  browser = await startBrowser();
  stops.push(() => browser.close());
  const node = startNode(port, { AdminKey: key });
  stops.push(node.stop);
  await node.ready;

  // The sign-in opens the first database.
  await database("first").routes("idle");
});

after(() => stops.reduceRight((earlier, stop) => earlier.finally(stop), Promise.resolve()));

visit("Lists and titles lead with the type, and name it only once", "named", async (page, db) => {
  await db.routes("scan-series", "invoice", "backup");
  await db.shared("scan-series", "42");
  await db.job("invoice", "{customer-7}order:3", { lane: {} });
  await db.runSchedule("backup");
  await db.job("backup", "{not-a-lane}copy");

  await show(page, "jobs", { db: db.name });

  assert.deepEqual((await page.locator("td.main > a").allTextContents()).sort(),
    ["backup main: manual run", "backup {not-a-lane}copy", "invoice order:3", "scan-series 42"]);
  const row = await page.getByRole("row").filter({ has: link(page, "scan-series 42") }).textContent();
  assert.equal(row.split("scan-series").length, 2, row);
  await link(page, "scan-series 42").click();
  await page.getByRole("heading", { name: "scan-series 42 scheduled" }).waitFor();
  await page.waitForFunction(() => document.title.startsWith("scan-series / 42 · "));
  await region(page, "Details").getByText("{scan}scan-series:42").waitFor();
  await link(region(page, "Details"), "scan-series").click();
  await page.getByText("1 job matches").waitFor();
  await show(page, "schedules", { db: db.name });
  await link(page, "backup main").click();
  await page.getByRole("heading", { name: "backup schedule main" }).waitFor();
  await link(region(page, "Newest jobs"), "manual run").waitFor();
});

visit("A schedule's regular run is named by its time", "timed", async (page, db) => {
  await db.routes("backup");
  await send("PUT", "/schedule/timed/backup/main", { route: "backup", cron: "0 9 29 2 *", meta: {} });
  await send("POST", "/schedule/timed/backup/main/backfill", { from: Date.UTC(2024, 0), to: Date.UTC(2025, 0) });

  await show(page, "jobs", { db: db.name });

  await link(page, "backup main: run of 2024-02-29 09:00:00").click();
  await link(region(page, "Details"), "main").click();
  await page.getByRole("heading", { name: "backup schedule main" }).waitFor();
});

visit("A schedule with the name of its type does not repeat it", "alike", async (page, db) => {
  await db.routes("backup");
  await db.runSchedule("backup", "backup");
  await db.fail("backup", "dead", unmounted(1));

  await page.reload();

  await link(page, "backup: its schedule is failing").click();
  await page.getByRole("heading", { name: "backup schedule failing" }).waitFor();
  await show(page, "jobs", { db: db.name });
  await link(page, "backup manual run").waitFor();
  await show(page, "schedules", { db: db.name });
  await link(page, "backup").waitFor();
});

visit("A job of which only the id is known gets its type too", "mentioned", async (page, db) => {
  await db.routes("scan-series", "invoice");
  for (const id of ["1", "2"]) await db.shared("scan-series", id);
  for (const id of ["1", "2"]) await db.job("invoice", `{customer-7}order:${id}`, { lane: {} });

  await show(page, "lanes", { db: db.name });

  await link(page, "scan-series 1").waitFor();
  await link(page, "invoice order:1").waitFor();
});

visit("A job shows how long it has run, also while it runs", "timing", async (page, db) => {
  await db.routes("scan");
  await db.job("scan", "long", { delay_ms: 0 });
  const lease = await db.pull("scan");
  const { started_at } = await send("GET", "/job/timing/scan/long");

  // The console takes its time from the Date header.
  await page.addInitScript((date) => {
    const { get } = Headers.prototype;
    Headers.prototype.get = function (name) {
      return name === "Date" ? date : get.call(this, name);
    };
  }, new Date(started_at + 20 * minute + 2_000).toUTCString());
  await page.reload();
  await show(page, "jobs", { db: db.name });
  await page.getByRole("cell", { name: "20 min so far" }).waitFor();
  await link(page, "scan long").click();
  await page.getByText("Running for 20 min.").waitFor();
  await db.settle("scan", { lease, outcome: "done" });

  const runTime = /^Succeeded in (.+)\.$/.exec(await page.getByText(/^Succeeded in/).textContent())[1];
  await page.goBack();
  await page.getByRole("cell", { name: runTime, exact: true }).waitFor();
});

visit("The search finds the given id in plain and in shared lanes", "found", async (page, db) => {
  await db.routes("scan-series", "invoice", "scans");
  await db.shared("scan-series", "42");
  await db.shared("scan-series", "142");
  await db.shared("<b>a, b</b>", "42", { route: "scans" });
  await db.job("invoice", "{customer-7}42", { lane: {} });
  await db.job("invoice", "{customer-7}order:42", { lane: {} });

  await page.getByLabel("Find jobs").fill("42");
  await page.keyboard.press("Enter");

  const found = region(page, "Jobs with this id in a lane");
  await found.waitFor();
  assert.deepEqual((await found.locator("td.main").allTextContents()).sort(),
    ["<b>a, b</b> 42", "invoice 42", "scan-series 42"]);
  await check(page, "types-found");
  await link(found, "Show as a list: scan-series:42").click();
  await page.getByText("1 job matches").waitFor();
  await show(page, "jobs", { db: "first", id_prefix: "142" });
  await page.reload();
  await link(page, "Found in the database found").waitFor();
  await show(page, "jobs", { db: db.name, id_prefix: "4".repeat(250) });
  await page.getByText("No job was found in the database found.").waitFor();
  assert.deepEqual(await page.getByRole("alert").allTextContents(), []);
});

visit("The search finds a rare type among many jobs of a shared lane", "rare", async (page, db) => {
  await db.routes("common", "rare");
  await send("POST", "/job/rare/scans/batch", range(600).map((n) => (
    { id: `{${n}}common:a`, route: "common", delay_ms: day, lane: {}, tags: { "job-type": "common" } })));
  await db.shared("rare", "42", { delay_ms: 2 * day });

  await show(page, "jobs", { db: db.name, id_prefix: "42" });

  await link(page, "rare 42").waitFor();
});

visit("One cause makes one box on Now, and a phone still shows the numbers", "library", async (page, db) => {
  await db.routes("backup", "drop-cache", "flush-users", "scan-series", "covers", "mail", "thumbnails");
  for (const [n, type] of ["backup", "flush-users"].entries()) {
    await db.runSchedule(type);
    await db.fail(type, "dead", unmounted(n));
  }
  const others = [
    ["drop-cache", unmounted(2)], ["covers", { ...unmounted(2), error_type: "TimeoutException" }],
    ["mail", { error: "The mail server refused the connection." }], ["thumbnails", { error: hostileText }],
  ];
  for (const [type, error] of others) {
    await db.job(type, "book-7", { delay_ms: 0 });
    await db.fail(type, "dead", error);
  }
  for (const id of ["42", "43"]) await db.shared("scan-series", id, { delay_ms: 0 });
  await db.fail("scan-series", "retry", { ...unmounted(3), delay_ms: day });

  await page.reload();

  const boxes = region(page, "Needs attention").getByRole("listitem");
  const box = boxes.filter({ has: link(page, "backup, drop-cache and 2 more types fail with the same error") });
  await box.getByText("and 1 more", { exact: true }).waitFor();
  await boxes.filter({ hasText: "covers is failing" }).getByText("Show a failed job").waitFor();
  assert.equal(await boxes.filter({ hasText: "is not mounted" }).count(), 2);
  assert.equal(await page.locator("#injected").count(), 0);
  await check(page, "causes");
  await page.setViewportSize(phone);
  const tile = await page.locator(".tile").first().boundingBox();
  assert.ok(tile.y + tile.height <= phone.height, `The numbers begin at ${tile.y} pixels.`);
  await button(page, /^Show all \d in full$/).click();
  await link(page, "thumbnails is failing").waitFor();
  await link(box, "backup: schedule main is failing").waitFor();
  await link(box, "flush-users: schedule main is failing").waitFor();
  await link(box, "Lane scan is blocked, 1 job waits").waitFor();
  await link(box, "Show the dead jobs").click();
  await page.getByText("3 jobs match").waitFor();
  await show(page, "jobs", { db: db.name });
  await page.setViewportSize({ width: 1280, height: 840 });
  await check(page, "types");
});

visit("Thirty types without a worker make one box, and so do thirty with one error", "thirty", async (page, db) => {
  const types = range(30).map((n) => `type-${10 + n}`);
  await db.routes(...types);
  for (const type of types) await db.job(type, "a", { delay_ms: undefined, trigger_time: Date.UTC(2020, 0) });
  const boxes = region(page, "Needs attention").getByRole("listitem").filter({ hasText: "type-" });

  await page.reload();
  await link(page, "type-10, type-11 and 28 more types have no worker").waitFor();
  assert.equal(await boxes.count(), 1);
  for (const [n, type] of types.entries()) await db.fail(type, "dead", unmounted(n));

  // A paused route is not failing, as a route is an hour after its last failure.
  for (const type of types) await send("POST", `/route/thirty/${type}/pause`);
  await page.reload();
  await link(page, "type-10, type-11 and 28 more types fail with the same error").waitFor();
  assert.equal(await boxes.count(), 1);
});

visit("A route keeps, loses and gets its unlimited timeout in the dialog", "endless", async (page, db) => {
  const save = async (label, text) => {
    await page.reload();
    await button(page, "Edit").click();
    await page.getByLabel(label).fill(text);
    await confirm(page, "Save");
    return (await send("GET", "/route/endless/scan")).timeout_ms;
  };
  await send("PUT", "/route/endless/scan", { type: "pull", timeout_ms: -1 });

  await show(page, "route", { db: db.name, id: "scan" });

  await region(page, "Settings").getByText("none, while the worker is alive").waitFor();
  await button(page, "Edit").click();
  assert.equal(await page.getByLabel("Timeout").inputValue(), "none");
  assert.equal(await save("Running jobs, at most", "1"), -1);
  assert.equal(await save("Timeout", "2h"), 120 * minute);
  assert.equal(await save("Timeout", "none"), -1);
});

visit("A schedule shows, keeps and drops the replacement of retries", "replacing", async (page, db) => {
  const path = "/schedule/replacing/scan/main";
  const save = async (change) => {
    await page.reload();
    await button(page, "Edit").click();
    await page.getByText("More settings").click();
    await change();
    await confirm(page, "Save");
    return (await send("GET", path)).replace_retries;
  };
  await db.routes("scan");
  await send("PUT", path, { route: "scan", dates: ["2090-01-01T00:00"], replace_retries: true, meta: {} });

  await show(page, "schedule", { db: db.name, collection: "scan", id: "main" });

  await region(page, "Settings").getByText("a new run cancels earlier ones").waitFor();
  assert.equal(await save(() => page.getByLabel("Jitter").fill("1s")), true);
  assert.equal(await save(() => page.getByLabel("A new run cancels").uncheck()), undefined);
  assert.equal(await save(() => page.getByLabel("A new run cancels").check()), true);
});

visit("The lock of exclusive jobs is explained, and is no trouble", "locked", async (page, db) => {
  await db.routes("scan", "exclusive-locks");
  await db.job("scan", "42", { delay_ms: undefined, trigger_time: Date.UTC(2020, 0) });
  const meta = { collection: "scan", id: "42", fence: 1 };
  await db.job("exclusive-locks", "library", { delay_ms: 3_650 * day, meta });

  await page.reload();

  await link(page, "Route scan has no worker").waitFor();
  assert.doesNotMatch(await region(page, "Needs attention").textContent(), /exclusive-locks/);
  await show(page, "routes", { db: db.name });
  await page.getByRole("row", { name: /^exclusive-locks.*stores locks/ }).waitFor();
  await show(page, "jobs", { db: db.name });
  await link(page.getByRole("row", { name: /taken lock/ }), "exclusive-locks library").click();
  await page.getByText("This is the lock of the exclusive group library.").waitFor();
  assert.equal(await page.locator(".heading button").count(), 0);
  await check(page, "types-lock");
  await link(page, "scan 42").click();
  await page.getByRole("heading", { name: "scan 42 scheduled" }).waitFor();
});

visit("An application's record of declarations is no schedule, and no trouble", "declared", async (page, db) => {
  await db.routes("scan");
  const record = { route: "scan", dates: ["2399-12-31T00:00"], meta: {} };
  await send("PUT", "/schedule/declared/timemachine-declarations/Library", record);

  await page.reload();

  await page.getByText("Nothing needs attention").waitFor();
  await show(page, "schedules", { db: db.name });
  await page.getByText("There are no schedules.").waitFor();
});

/** Runs a test in a database of its own, and fails it if the page has had an error or a violation. */
function visit(title, name, run) {
  test(title, async (context) => {
    const { page, problems } = await signIn(browser, nodeUrl, key);
    context.after(() => page.context().close());
    await show(page, "now", { db: name });
    await run(page, database(name));
    assert.deepEqual(problems, []);
  });
}

function database(name) {
  const db = {
    name,
    routes: (...types) =>
      Promise.all(types.map((type) => send("PUT", `/route/${name}/${type}`, { type: "pull", lease_ms: 600_000 }))),
    job: (type, id, more) =>
      send("POST", `/job/${name}/${type}`, { id, route: type, delay_ms: day, meta: {}, ...more }),
    shared: (type, id, more) => db.job("scans", `{scan}${type}:${id}`,
      { route: type, lane: {}, tags: { "job-type": type.replaceAll(",", "%2C") }, ...more }),
    settle: (route, job) => send("POST", `/route/${name}/${route}/settle`, { worker: "web-1", jobs: [job] }),
    fail: async (route, outcome, more) => db.settle(route, { lease: await db.pull(route), outcome, ...more }),
    async runSchedule(type, id = "main") {
      await send("PUT", `/schedule/${name}/${type}/${id}`, { route: type, dates: ["2090-01-01T00:00"], meta: {} });
      await send("POST", `/schedule/${name}/${type}/${id}/run`);
    },
    async pull(route) {
      for (const deadline = AbortSignal.timeout(patienceMs); ; deadline.throwIfAborted()) {
        const { jobs } = await send("POST", `/route/${name}/${route}/pull`, { worker: "web-1", max: 1 });
        if (jobs.length > 0) return jobs[0].lease;
      }
    },
  };
  return db;
}

/** Checks the page and takes its picture, on a desktop and on a phone. */
async function check(page, name) {
  const desktop = page.viewportSize();
  for (const [size, file] of [[desktop, name], [phone, `${name}-phone`]]) {
    await page.setViewportSize(size);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), size.width, file);
    assert.deepEqual(await findingsOf(page, file), []);
    await screenshot(page, file);
  }
  await page.setViewportSize(desktop);
}
