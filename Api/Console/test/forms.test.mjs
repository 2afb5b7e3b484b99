// A change reaches exactly what the user saw, its result is true, and no form is a dead end.
import assert from "node:assert/strict";
import { bulk, button, confirm, region, show } from "./browser.mjs";
import {
  announced, check, create, createRetrying, day, errorAt, field, hour, minute, read, recipient, refusalOf, send, visit,
} from "./desk.mjs";

const showJob = (page, db, id) => show(page, "job", { db, collection: "c", id });

const secretOf = (letter) => `whsec_${btoa(letter.repeat(24))}`;

visit("A move covers the chosen retrying jobs, and a dialog names what it leaves", "retried", async (page, db) => {
  await createRetrying(db, "failed");
  await create(db, { id: "waiting" }, { id: "ended" });
  await send("DELETE", `/job/${db}/c/ended`);
  const dueTimes = async () => (await Promise.all([read(db, "failed"), read(db, "waiting")]))
    .map((job) => job.next_attempt_at);
  const before = await dueTimes();

  await show(page, "jobs", { db });
  await bulk(page, "Move 1 matching");
  await page.getByText("This leaves out 1 retrying job and 1 cancelled job.").waitFor();
  await button(page, "Close").click();
  await page.getByLabel("Select all on this page").check();
  await bulk(page, "Move 2 selected");
  await page.getByText("This leaves out 1 cancelled job.").waitFor();
  await check(page, "move-selected");
  await show(page, "jobs", { db, state: "scheduled,retrying" });
  await bulk(page, "Move 2 matching");
  await field(page, "Move by").fill("10h 30m");
  await confirm(page, "Move 2 jobs");

  await page.getByRole("heading", { name: "Move operation done" }).waitFor();
  assert.deepEqual(await dueTimes(), before.map((at) => at + 10.5 * hour));
});

visit("A past time is shown as it was read, and needs a confirmation", "past", async (page, db) => {
  await create(db, { id: "a" }, { id: "b" });
  const writes = [];

  // Chromium reliably reports the body only of an intercepted request.
  await page.route(/\/(job|operation)\//, (route) => {
    const request = route.request();
    if (request.method() !== "GET" && !request.postDataJSON().dry_run) writes.push(request);
    return route.fallback();
  });
  const cases = [
    [() => showJob(page, db, "a").then(() => button(page, "Move").click()), /^New time/, "Move 1 job"],
    [() => button(page, "Edit").click(), /^Time/, "Save"],
    [() => button(page, "Copy as new").click(), /^Time/, "Create"],
  ];

  for (const [open, label, name] of cases) {
    await open();
    await field(page, label).fill("2020-1-6 9:00");
    await button(page.getByRole("dialog"), name).click();
    await field(page, /2020-01-06 09:00:00 is in the past/).waitFor();
    await button(page, "Close").click();
  }
  await show(page, "jobs", { db });
  await bulk(page, "Move 2 matching");
  await field(page, "Move by").fill("-2 days");
  await button(page, "Move 2 jobs").click();
  await field(page, /This moves 2 jobs into the past/).waitFor();
  assert.deepEqual(writes, []);
  await showJob(page, db, "a");
  await button(page, "Move").click();
  await field(page, /^New time/).fill("2020-01-06 9:00");
  await check(page, "move-past");
  await field(page, /is in the past/).check();
  await confirm(page, "Move 1 job");

  assert.equal((await read(db, "a")).trigger_time, Date.UTC(2020, 0, 6, 8));
});

visit("An untouched move changes nothing, and a time must exist exactly once", "summer", async (page, db) => {
  const repeated = Date.UTC(2088, 9, 31, 1, 30);
  await create(db, { id: "a", trigger_time: repeated });
  const { version } = await read(db, "a");
  await showJob(page, db, "a");

  await button(page, "Move").click();
  await confirm(page, "Move 1 job");
  assert.equal((await read(db, "a")).version, version);
  await button(page, "Move").click();
  const shown = await field(page, /^New time/).inputValue();
  await field(page, /^New time/).fill("2088-03-28 02:30");
  assert.match(await errorAt(page, /^New time/, "Move 1 job"), /does not exist in Europe\/Berlin/);
  await field(page, /^New time/).fill("2088-10-31 02:45");
  assert.match(await errorAt(page, /^New time/, "Move 1 job"), /occurs twice.*\+02:00 for the first/);
  await field(page, /^New time/).fill(shown.replace("02:30", "02:45"));
  await confirm(page, "Move 1 job");

  assert.equal((await read(db, "a")).trigger_time, repeated + 15 * minute);
});

visit("A third secret is refused until the older one is removed", "secrets", async (page, db) => {
  await send("PUT", `/route/${db}/hook`, { webhook_url: recipient.url, secrets: [secretOf("b"), secretOf("a")] });
  await show(page, "route", { db, id: "hook" });
  await button(page, "Edit").click();
  await page.getByText("Headers and signing secrets").click();
  await field(page, "New signing secret").fill(secretOf("c"));

  assert.match(await errorAt(page, "New signing secret"), /at most two secrets/);
  await field(page, /Remove the older/).check();
  await confirm(page, "Save");
});

visit("The form of a lane loads its limits, and keeps the one that was not touched", "drained", async (page, db) => {
  await send("PUT", `/lane/${db}/c/k`, { gap_ms: 90_000 });
  await show(page, "lanes", { db });
  await button(page, "Set limits").click();
  await field(page, "Collection").fill("c");
  await field(page, "Lane").fill("k");

  await field(page, "Jobs at once").fill("4");
  assert.equal(await field(page, "Gap between jobs").inputValue(), "1 min 30 s");
  assert.match(await errorAt(page, "Jobs at once"), /has a gap of 1 min 30 s.*also clear "Gap between jobs"/);
  await check(page, "lane-limits-error");
  await field(page, "Jobs at once").fill("1");
  await confirm(page, "Save");

  assert.equal((await send("GET", `/lane/${db}/c/k`)).gap_ms, 90_000);
});

visit("Clearing the limits of a lane also ends a gap that its jobs have set", "gapped", async (page, db) => {
  await create(db, ...["a", "b"].map((id) => ({ id: `{k}${id}`, lane: { gap_ms: hour } })));
  await show(page, "lanes", { db });

  await button(page, "Change the limits of k").click();
  await field(page, "Jobs at once").fill("");
  await field(page, "Gap between jobs").fill("");
  await confirm(page, "Save");
  assert.equal((await send("GET", `/lane/${db}/c/k`)).gap_ms, 0);
  await button(page, "Change the limits of k").click();
  await field(page, /Remove the fixed limits/).check();
  await confirm(page, "Save");

  await announced(page, "The lane runs 1 at a time, with a gap of 1 h. Its jobs set its limits.");
});

for (const state of ["remembers", "forgets"]) {
  visit(`A move whose responses were lost is not repeated, if the node ${state} its keys`, state, async (page, db) => {
    await create(db, { id: "a" }, { id: "b" }, { id: "c" });
    const times = async () => (await send("GET", `/job/${db}`)).jobs.map((job) => job.trigger_time);
    const before = await times();
    let count = 0;
    await page.route("**/move", async (route) => {
      const isLost = ++count <= 2;
      const headers = route.request().headers();
      if (state === "forgets") delete headers["idempotency-key"];
      const response = await route.fetch({ headers });
      await (isLost ? route.abort() : route.fulfill({ response }));
    });
    await show(page, "jobs", { db });
    await page.getByLabel("Select all on this page").check();
    await bulk(page, "Move 3 selected");
    await field(page, "Move by").fill("1h");

    assert.match(await refusalOf(page, "Move 3 jobs"), /^No result has arrived/);
    await confirm(page, "Move 2 jobs");

    await announced(page, "3 jobs moved.");
    assert.deepEqual(await times(), before.map((at) => at + hour));
  });
}

visit("A span that a user has set is exact, and a wait has its minutes", "exact", async (page, db) => {
  await create(db, { id: "a", delay_ms: 13 * hour + 20 * minute });
  const { id } = await send("POST", `/operation/${db}`, { action: "move", all: true, by_ms: 10.5 * hour + 1_000 });

  await show(page, "operation", { db, id });
  await region(page, "Progress").getByText("10 h 30 min 1 s").waitFor();
  await showJob(page, db, "a");
  await page.getByText(/it is due in 23 h \d\d min/).waitFor();
});

const conflicts = {
  job: {
    path: "/job/vied-job/c/a",
    content: { route: "idle", delay_ms: day, meta: 1 },
    theirs: ["PUT", { route: "idle", trigger_time: Date.UTC(2080, 0), meta: 2 }],
    mine: ["Tags", "customer=7"],
    change: /"Time" was .*, and is now 2080-01-01 01:00:00\. "Data" was 1, and is now 2\./,
    result: { trigger_time: Date.UTC(2080, 0), meta: 2, tags: { customer: "7" } },
  },
  route: {
    path: "/route/vied-route/a",
    content: { type: "pull" },
    theirs: ["PATCH", { timeout_ms: 90_000 }],
    mine: ["Running jobs, at most", "1,000"],
    change: /"Timeout" was 1 h, and is now 1 min 30 s\./,
    result: { timeout_ms: 90_000, concurrency: 1_000 },
  },
  schedule: {
    path: "/schedule/vied-schedule/c/a",
    content: { route: "idle", cron: "@yearly", meta: 1 },
    theirs: ["PATCH", { keep_last: 3 }],
    mine: ["Cron expression", "@monthly"],
    change: /"Finished jobs to keep" was 10, and is now 3\./,
    result: { keep_last: 3, cron: "@monthly" },
  },
};

for (const [name, { path, content, theirs: [method, body], mine, change, result }] of Object.entries(conflicts)) {
  visit(`A conflict of a ${name} shows the other change, and then keeps both`, `vied-${name}`, async (page, db) => {
    await send("PUT", path, content);
    await show(page, name, { db, collection: "c", id: "a" });
    await button(page, "Edit").click();
    await field(page, mine[0]).fill(mine[1]);
    await send(method, path, body);

    assert.match(await refusalOf(page, "Save"), change);
    await check(page, `conflict-${name}`);
    await confirm(page, "Save");

    assert.partialDeepStrictEqual(await send("GET", path), result);
  });
}

visit("A second click does not cancel a selected job that was replaced", "unseen", async (page, db) => {
  await create(db, { id: "a" }, { id: "b" });
  await show(page, "jobs", { db });
  await page.getByLabel("Select all on this page").check();
  await bulk(page, "Cancel 2 selected");
  await send("PUT", `/job/${db}/c/a`, { route: "idle", delay_ms: day, meta: 2 });
  assert.match(await refusalOf(page, "Cancel 2 jobs"), /^The jobs above were not changed/);

  const second = page.waitForResponse((response) => response.request().method() === "DELETE");
  await button(page.getByRole("dialog"), "Cancel 1 job").click();
  await second;

  assert.equal((await read(db, "a")).state, "scheduled");
});

visit("The conflict of an action shows the job's new data with all digits", "digits", async (page, db) => {
  await create(db, { id: "a" });
  await showJob(page, db, "a");
  await button(page, "Cancel").click();
  await send("PUT", `/job/${db}/c/a`, `{"route":"idle","delay_ms":${day},"meta":9007199254740993}`);

  assert.match(await refusalOf(page, "Cancel 1 job"), /"data" was 1, and is now 9007199254740993\./);
});

visit("After a conflict, a relative move counts from the second click", "anew", async (page, db) => {
  await create(db, { id: "a" });
  await showJob(page, db, "a");
  await button(page, "Move").click();
  await field(page, /^New time/).fill("+1h");
  await send("PUT", `/job/${db}/c/a`, { route: "idle", delay_ms: day, meta: 2 });
  const sent = [];
  await page.route("**/move", (route) => {
    sent.push(route.request().postDataJSON().trigger_time);
    return route.fallback();
  });
  await refusalOf(page, "Move 1 job");

  await confirm(page, "Move 1 job");

  assert.notEqual(sent[1], sent[0]);
  assert.equal((await read(db, "a")).trigger_time, sent[1]);
});

visit("An error stands at its field, in the form's words and units", "worded", async (page, db) => {
  await send("PUT", `/route/${db}/hook`, { webhook_url: recipient.url });
  await create(db, { id: "a" });
  const assertError = async (label, text, expected, name) => {
    const before = await field(page, label).inputValue();
    await field(page, label).fill(text);
    assert.match(await errorAt(page, label, name), expected);
    await field(page, label).fill(before);
  };

  await show(page, "route", { db, id: "hook" });
  await button(page, "Edit").click();
  await assertError("Timeout", "2m", /^"Timeout" must be from 1 ms to 1 min\.$/);
  await assertError("Retry for", "30", /^Retry for: '30' is not a duration/);
  await assertError("Retry for", "1 30m", /is not a duration/);
  await assertError("First pause, at most", "1h", /must be at most "Longest pause"/);
  await assertError("Opening hours", "mon 25:00-26:00", /^"Opening hours" must be a time/);
  await show(page, "jobs", { db });
  await bulk(page, "Move 1 matching");
  await assertError("Move by", "0s", /^Move by: It must not be 0/, "Move 1 job");
  await button(page, "Close").click();
  await button(page, "New job").click();
  await field(page, "Collection").fill("c");
  await field(page, "Route").fill("idle");
  await assertError("Id", "a", /^Id: The id is taken.* Choose another id, or open that job\.$/, "Create");
  await assertError("Route", "gone", /^Route: There is no such route/, "Create");
  await assertError("Data (meta)", "{", /^Data: This is not JSON/, "Create");
  await assertError(/^Time/, "2999-01-01", /^"Time" must be at most 100 years ahead/, "Create");
});

visit("Forms accept ordinary spellings, and what the console prints", "spelled", async (page, db) => {
  const at = Date.UTC(2080, 0, 6, 8);
  const times = ["2080-01-06 9:00", "2080/1/6 9:00 am", "2080-01-06 08:00:00.000 UTC", "2080-01-06T10:00+0200",
    "2080-01-06 17:00:00 Asia/Tokyo"];
  await show(page, "jobs", { db });
  await button(page, "New job").click();
  const typed = { Collection: "c", Route: "idle", Id: "a", Tags: "a=1, b = 2", Lane: "k" };
  for (const [label, text] of Object.entries(typed)) await field(page, label).fill(text);
  await field(page, "Gap between jobs").fill("1 hour");

  for (const text of ["in 2 h 5 min", "+2 hours and 5 minutes", "+125m"]) {
    await field(page, /^Time/).fill(text);
    await page.getByText(/^Read as .*, in 2 h 5 min\.$/).waitFor();
  }
  for (const text of times) {
    await field(page, /^Time/).fill(text);
    assert.equal(await page.getByText(/^Read as 2080-01-06 09:00:00,/).count(), 1, text);
  }
  await confirm(page, "Create");

  assert.partialDeepStrictEqual(await read(db, "{k}a"),
    { trigger_time: at, tags: { a: "1", b: "2" }, lane: { gap_ms: hour } });
});

visit("The refusal of a wrong key names no header", "unknown", async (page) => {
  await button(page, "Sign out").click();

  await page.getByLabel("API key").fill("a-key-that-does-not-exist");
  await page.keyboard.press("Enter");

  assert.doesNotMatch(await page.getByRole("alert").textContent(), /header|Bearer/);
});

visit("A key can have several databases", "keyed", async (page, db) => {
  await show(page, "keys", { db });
  await button(page, "New key").click();
  await field(page, "Name").fill("both");
  await field(page, "Database").fill("shop, hr");
  await button(page, "Create").click();
  await page.getByText("Store it now.").waitFor();

  const { keys } = await send("GET", "/key");
  assert.deepEqual(keys.find(({ name }) => name === "both").scopes.sort(), ["read:hr", "read:shop"]);
});

visit("A schedule that ends on a date runs on that date", "ending", async (page, db) => {
  const path = `/schedule/${db}/c/a`;
  const timing = { cron: "0 9 * * *", time_zone: "Europe/Berlin", start_at: Date.UTC(2080, 0, 7) };
  await send("PUT", path, { route: "idle", ...timing, meta: 1 });
  await show(page, "schedule", { db, collection: "c", id: "a" });

  await button(page, "Edit").click();
  await page.getByText("More settings").click();
  await field(page, /^Ends/).fill("2080-01-08");
  await confirm(page, "Save");

  const { next } = await send("GET", path);
  assert.deepEqual(next.map(({ at }) => at), [Date.UTC(2080, 0, 7, 8), Date.UTC(2080, 0, 8, 8)]);
});

visit("An hour with am or pm needs no minutes, but a bare number is no time", "hours", async (page, db) => {
  await create(db, { id: "a" });
  await showJob(page, db, "a");
  await button(page, "Move").click();

  await field(page, /^New time/).fill("2099-01-31 9");
  assert.match(await errorAt(page, /^New time/, "Move 1 job"), /is not a time/);
  await field(page, /^New time/).fill("2099-01-31 9pm");
  await confirm(page, "Move 1 job");

  assert.equal((await read(db, "a")).trigger_time, Date.UTC(2099, 0, 31, 20));
});

visit("The error of an alert's missing route has the words of the form", "alerted", async (page, db) => {
  await send("PUT", `/schedule/${db}/c/a`, { route: "idle", cron: "@yearly", meta: 1 });
  await show(page, "schedule", { db, collection: "c", id: "a" });
  await button(page, "Edit").click();
  await page.getByText("More settings").click();

  await field(page, /^Alert if no success/).fill("1h");
  await field(page, /^Send the alert to/).fill("absent");

  assert.match(await errorAt(page, /^Send the alert to/), /^Send the alert to: There is no such route/);
});
