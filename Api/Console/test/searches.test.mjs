// A link carries the whole filter of its figure, and a search finds what exists.
import assert from "node:assert/strict";
import { button, link, region, show } from "./browser.mjs";
import { listen } from "./cluster.mjs";
import { check, create, createRetrying, day, hour, phone, send, until, visit } from "./desk.mjs";
import { range } from "./shop.mjs";

async function find(page, text) {
  await page.getByLabel("Find jobs").fill(text);
  await page.keyboard.press("Enter");
}

/** Creates dead jobs for the routes of one host that responds with status 500. `counts` has their numbers. */
async function createDead(db, counts) {
  const host = await listen((request, response) => request.resume().on("end", () => response.writeHead(500).end()));
  try {
    for (const [route, count] of Object.entries(counts)) {
      await send("PUT", `/route/${db}/${route}`, { webhook_url: host.url, attempts_max: 1 });
      await create(db, ...range(count).map(() => ({ route, delay_ms: 0 })));
      await until(async () => (await send("GET", `/count/${db}?route=${route}`)).states.dead === count);
    }
  } finally {
    host.stop();
  }
}

visit("The links of a box lead only to its own dead jobs", "hosts", async (page, db) => {
  await createDead(db, { mail: 1, sms: 2 });
  await createDead(db, { fax: 3, post: 4 });
  await show(page, "now", { db });
  const box = region(page, "Needs attention").getByRole("listitem").filter({ hasText: "Route mail" });
  await link(box, "Show a failed job").waitFor();
  await check(page, "now-hosts");

  const totals = [];
  for (const dead of await link(box, "Show the dead jobs").all()) {
    const query = (await dead.getAttribute("href")).replace(`#/jobs?db=${db}&`, "");
    totals.push((await send("GET", `/count/${db}?${query}`)).total);
  }

  assert.deepEqual(totals.sort(), [1, 2]);
});

visit("On a phone, a folded box shows the status of its error", "folded", async (page, db) => {
  await createDead(db, { mail: 1 });
  await page.setViewportSize(phone);

  await show(page, "now", { db });

  await region(page, "Needs attention").getByText("HTTP 500").waitFor();
});

visit("A state, a preset and a reason also apply the typed conditions", "typed", async (page, db) => {
  await create(db, { tags: { customer: "7", region: "eu" } }, { tags: { customer: "8" } });
  await createDead(db, { mail: 1 });
  const clicks = [button(page, /^scheduled/), link(page, "Due in the next hour"), link(page, "status 500")];

  for (const target of clicks) {
    await show(page, "jobs", { db, state: "dead" });
    await page.getByLabel("Tags").fill("customer=7, region=eu");
    await target.click();
    await page.waitForURL(/tags=customer%3D7,region%3Deu/);
  }
  await page.getByLabel("Tags").fill("customer");
  await button(page, /^scheduled/).click();

  await page.getByRole("alert").getByText(/^Tags: 'customer' is not a list/).waitFor();
});

visit("The search tries a text as tags and as an id", "readings", async (page, db) => {
  await create(db, { id: "both", tags: { customer: "7", region: "eu" } }, { id: "url", tags: { url: "a=b" } },
    { id: "order=42" }, { id: "tagged", tags: { order: "42" } }, { id: "{k}item=1", lane: {} });
  await show(page, "now", { db });
  const searches = {
    "customer=7,region=eu": ["both"], "url=a=b": ["url"], "customer=7, region=eu": ["both"],
    "item=1": ["item=1"], "order=42": ["order=42", "tagged"],
  };

  for (const [text, ids] of Object.entries(searches)) {
    await find(page, text);
    for (const id of ids) await link(page, `c ${id}`).waitFor();
  }

  await check(page, "search-readings");
});

visit("A list of exactly one page has no next page", "fifty", async (page, db) => {
  await create(db, ...range(50).map(() => ({})));
  await show(page, "jobs", { db });
  assert.equal(await link(page, "Next page").count(), 0);

  await create(db, { id: "last", delay_ms: 2 * day });

  await page.reload();
  await link(page, "Next page").click();
  await link(page, "c last").waitFor();
});

visit("A bar of failed attempts leads to the jobs that are still retrying", "barred", async (page, db) => {
  await createRetrying(db, "failed");
  await show(page, "now", { db });

  await page.getByRole("slider", { name: "Attempts" }).press("End");
  await page.keyboard.press("Enter");

  await link(page, /retrying jobs/).waitFor();
  await check(page, "bar-retrying");
  await link(page, /retrying jobs/).click();
  await link(page, "c failed").waitFor();
});

visit("A search of shared lanes finds a new type, and denies nothing while it runs", "shared", async (page, db) => {
  await show(page, "jobs", { db, id_prefix: "42" });
  await page.getByText("No job was found").waitFor();
  await create(db, { id: "{k}scan:43", lane: {}, tags: { "job-type": "scan" } });
  const { promise: isReleased, resolve: release } = Promise.withResolvers();
  await page.route(/lane_id=/, (route) => isReleased.then(() => route.continue()));

  await find(page, "43");

  await page.getByText("Searching…", { exact: true }).waitFor();
  assert.equal(await page.getByText("No job was found").count(), 0);
  release();
  await link(page, "scan 43").waitFor();
});

visit("The pages and the filter of Lanes reach each lane", "crowded", async (page, db) => {
  const keys = range(250).map((n) => `customer-${1_000 + n}`);
  await create(db, ...keys.flatMap((key) => [1, 2].map((n) => ({ id: `{${key}}${n}`, delay_ms: 0, lane: {} }))));
  await send("PUT", `/lane/${db}/c/drained`, { gap_ms: hour });
  const listed = [];
  const list = async () => listed.push(...await page.locator("td.main > a").allTextContents());

  await show(page, "lanes", { db });
  await link(page, "Next page").waitFor();
  while (await list() && await link(page, "Next page").count() > 0) {
    await show(page, "lanes", Object.fromEntries(
      new URLSearchParams((await link(page, "Next page").getAttribute("href")).split("?")[1])));
  }
  assert.deepEqual(listed.sort(), [...keys, "drained"]);
  await page.getByLabel("Filter by lane or collection").fill("DRAIN");

  await page.getByRole("row", { name: /^drained.*with a gap of 1 h fixed/ }).waitFor();
  assert.equal(await page.locator("td.main").count(), 1);
});

visit("A lane that waits only for its gap is not called blocked", "paced", async (page, db) => {
  await create(db, ...range(3).map((n) => (
    { id: `{k}${n}`, trigger_time: Date.UTC(2020, 0) + n, lane: { gap_ms: hour } })));
  const { lease } = await until(async () => (await send("POST", `/route/${db}/idle/pull`, { max: 1 })).jobs[0]);
  await send("POST", `/route/${db}/idle/settle`, { jobs: [{ lease, outcome: "done" }] });
  await show(page, "now", { db });

  await link(page, "Lane k has a backlog, 1 job waits").click();

  await page.getByText("It moves at the pace of its gap.").waitFor();
  assert.doesNotMatch(await page.getByRole("table").textContent(), /blocked/i);
  await check(page, "lanes-paced");
});

visit("The forecast covers all of tomorrow, and a route's page has its own", "tomorrow", async (page, db) => {
  const { now } = await send("GET", `/activity/${db}`);
  const lastMinute = await page.evaluate((at) => new Date(at).setHours(47, 59, 0, 0), now);
  await send("PUT", `/route/${db}/other`, { type: "pull" });
  await create(db, { id: "late", trigger_time: lastMinute }, { route: "other", delay_ms: hour });
  const forecast = region(page, "Due by tomorrow");

  await show(page, "now", { db });
  await link(forecast, "2 stored").waitFor();
  await show(page, "route", { db, id: "idle" });
  await link(forecast, "1 stored").waitFor();
  await check(page, "route-forecast");
  await link(forecast, "1 stored").click();

  await page.getByText("1 job matches").waitFor();
});

visit("The lists of operations and keys have a filter", "filtered", async (page, db) => {
  for (const route of ["one", "two"]) await send("POST", `/operation/${db}`, { action: "cancel", filter: { route } });
  await send("POST", "/key", { name: "two", scopes: ["read:*"] });

  for (const name of ["operations", "keys"]) {
    await show(page, name, { db });
    await page.getByLabel(/^Filter by/).fill("two");
    await page.waitForFunction(() => document.querySelectorAll("td.main").length === 1);
    assert.match(await page.locator("td.main").textContent(), /two/);
  }
});

visit("An address may name a state as the console shows it", "worded", async (page, db) => {
  await create(db, { id: "a", delay_ms: 0 });
  await until(async () => (await send("POST", `/route/${db}/idle/pull`, { max: 1 })).jobs[0]);

  await show(page, "jobs", { db, state: "running,succeeded" });

  await page.getByText("1 job matches").waitFor();
  await page.getByRole("button", { name: "running 1", pressed: true }).waitFor();
});

visit("A filter that matches no key or operation says so", "unmatched", async (page, db) => {
  await send("POST", `/operation/${db}`, { action: "cancel", all: true });

  for (const kind of ["key", "operation"]) {
    await show(page, `${kind}s`, { db, q: "nothing like this" });
    await page.getByText(`No ${kind} matches.`).waitFor();
  }
});

visit("On a phone, the state of a lane's first job has its title", "narrow", async (page, db) => {
  await create(db, { id: "{k}a", delay_ms: 0, lane: {} }, { id: "{k}b", delay_ms: 0, lane: {} });
  await page.setViewportSize(phone);

  await show(page, "lanes", { db });

  const cell = page.locator("td[data-title=State]");
  assert.equal(await cell.evaluate((element) => getComputedStyle(element, "::before").content), '"State"');
});
