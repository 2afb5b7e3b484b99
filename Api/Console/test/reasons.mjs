// These scenarios ask why a job has failed, and send delivered jobs again.
import assert from "node:assert/strict";
import { findingsOf } from "./accessibility.mjs";
import { bulk, button, confirm, link, region, show } from "./browser.mjs";
import { hostileText, refusalText } from "./cluster.mjs";
import { alter, cluster, createJobs, recipient, scenario, waitForState } from "./scenario.mjs";
import { exactMeta, range } from "./shop.mjs";

const day = 86_400_000;

async function createRefusedJob(db, path, settings, headers) {
  await cluster.send("PUT", `/route/${db}/mail`, { webhook_url: recipient.url + path, attempts_max: 1, ...settings });
  await cluster.send("PUT", `/job/${db}/mails/a`, { route: "mail", delay_ms: 0, meta: 1 }, headers);
  await waitForState(db, "dead", 1);
}

scenario("Two clicks lead from Now to the recipient's words, the webhook-id and the trace id", async (page) => {
  const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
  const traceparent = `00-${traceId}-00f067aa0ba902b7-01`;
  await createRefusedJob("why", "/refuse", { keep_responses: true }, { traceparent });
  await show(page, "now", { db: "why" });
  await region(page, "Needs attention").getByText(refusalText).waitFor();

  await link(page, "Show the dead jobs").click();
  await link(page, "mails a").click();

  await page.locator(".note").getByText(refusalText).waitFor();
  const { webhook_id } = await cluster.send("GET", "/job/why/mails/a");
  assert.equal(await page.getByLabel("the webhook-id", { exact: true }).textContent(), webhook_id);
  assert.equal(await page.getByLabel("the trace id", { exact: true }).textContent(), traceId);
});

scenario("One click makes a route keep responses, and the next attempt shows one", async (page) => {
  await createRefusedJob("wordless", "/refuse");
  await show(page, "job", { db: "wordless", collection: "mails", id: "a" });

  await button(page, "Keep responses").click();
  await page.getByText("The route keeps failed responses now.").waitFor();
  await button(page, "Redrive").click();
  await confirm(page, "Redrive 1 job");

  await region(page, "Timeline").getByText(refusalText).waitFor();
  assert.equal((await cluster.send("GET", "/route/wordless/mail")).attempts_max, 1);
});

scenario("Markup, script and control characters in a response stay text on every page", async (page) => {
  await createRefusedJob("xss", "/hostile", { keep_responses: true });
  const shown = hostileText.replace("\u001b", "‹U+001B›").replace("\u202e", "‹U+202E›");
  const check = async (within) => {
    await within.getByText(shown).first().waitFor();
    assert.equal(await page.locator("#injected, body script").count(), 0);
    assert.ok(!(await page.content()).includes("\u202e"));
  };

  for (const [name, values] of [["now"], ["jobs"], ["job", { collection: "mails", id: "a" }], ["routes"]]) {
    await show(page, name, { db: "xss", ...values });
    await check(page);
  }
  await link(page, "mail").click();
  await check(region(page, "Recent attempts"));
  await button(page, "Test").click();
  await page.getByText("It is not signed, because the route has no secret.").waitFor();
  await button(page, "Send a test").click();
  await check(page.getByRole("dialog"));
  assert.deepEqual(await findingsOf(page, "the result of a test"), []);
});

scenario("A direction override in a name is shown as a code, but links and copies keep it", async (page) => {
  const [name, shown] = ["abc\u202etxt.exe", "abc‹U+202E›txt.exe"];
  await createJobs("turned", 1);
  const job = { id: name, route: "hook", delay_ms: day, tags: { file: name }, meta: name };
  await cluster.send("POST", `/job/turned/${encodeURIComponent(name)}`, job);
  await show(page, "jobs", { db: "turned" });

  await link(page, `${shown} ${shown}`).click();
  await button(page, "Copy the data").click();
  await page.waitForFunction((text) => document.title.startsWith(text), shown);

  assert.ok(!(await page.content()).includes("\u202e"));
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), `"${name}"`);
  await button(page, "Edit").click();
  await page.getByText("This text has hidden characters: ‹U+202E›").nth(1).waitFor();
}, { permissions: ["clipboard-read"] });

scenario("Now leads to a dead job of a route that is not failing", async (page) => {
  await createRefusedJob("quiet", "/refuse", { keep_responses: true });
  await cluster.send("POST", "/route/quiet/mail/pause");
  await show(page, "now", { db: "quiet" });

  await link(page, "Route mail has 1 dead job").waitFor();
  await region(page, "Needs attention").getByText(refusalText).waitFor();
  await link(page, "Show a failed job").click();

  await page.locator(".note").getByText(refusalText).waitFor();
});

scenario("A tag with a comma is found elsewhere with the same filter, and a replay names its gaps", async (page) => {
  await createJobs("absent", 1);
  await createJobs("addressed", 1, () => ({ customer: "Doe%2C Jane" }));
  await cluster.send("POST", "/job/addressed/orders/order-0/run");
  await waitForState("addressed", "delivered", 1);
  await show(page, "jobs", { db: "absent", tags: "customer=Doe%2C Jane", finished_from: "-2d" });
  await page.reload();

  await link(page, "Found in the database addressed").click();
  await link(page, "orders order-0").waitFor();
  await bulk(page, "Replay matching");

  await page.getByText("removes them 1 d after").waitFor();
  await page.getByText("The filter reaches back further").waitFor();
  await page.getByText("1 matching succeeded job was not kept").waitFor();
});

scenario("A delivered job is replayed with a new webhook-id, if its route has kept it", async (page) => {
  await createJobs("twice", 1);
  await cluster.send("POST", "/job/twice/orders/order-0/run");
  await waitForState("twice", "delivered", 1);
  await show(page, "job", { db: "twice", collection: "orders", id: "order-0" });
  await button(page, "Keep succeeded jobs").click();
  await page.getByRole("status").getByText("The route keeps each job").waitFor();
  assert.equal(await button(page, "Replay").count(), 0);
  await cluster.send("PUT", "/job/twice/orders/kept", `{"route":"hook","delay_ms":0,"meta":${exactMeta}}`);
  await show(page, "job", { db: "twice", collection: "orders", id: "kept" });

  await button(page, "Replay").click();
  await confirm(page, "Replay 1 job");

  const [first, second] = await recipient.waitFor(2, ({ id, path }) => path === "/twice" && id === "kept");
  assert.notEqual(second.headers["webhook-id"], first.headers["webhook-id"]);
  await region(page, "Details").getByText(second.headers["webhook-id"]).waitFor();
});

// It is about noon in this zone, so the scenario cannot cross midnight.
const hoursWest = new Date().getUTCHours() - 12;

scenario("Yesterday's delivered jobs of one customer are replayed with one action", async (page) => {
  await cluster.send("PUT", "/route/yesterday/hook", { webhook_url: `${recipient.url}/yesterday` });
  await show(page, "route", { db: "yesterday", id: "hook" });
  await button(page, "Edit").click();
  await page.getByLabel("Keep failed responses").check();
  await page.getByLabel("Keep succeeded jobs").check();
  await confirm(page, "Save");
  assert.equal((await cluster.send("GET", "/route/yesterday/hook")).keep_responses, true);
  await cluster.send("POST", "/job/yesterday/orders/batch", range(4).map((n) => (
    { id: `order-${n}`, route: "hook", delay_ms: 0, tags: { customer: String(7 + (n % 2)) }, meta: n })));
  await waitForState("yesterday", "delivered", 4);

  // The console takes its time from the Date header, so this moves it to the next day.
  await page.addInitScript((ms) => {
    const { get } = Headers.prototype;
    Headers.prototype.get = function (name) {
      return name === "Date" ? new Date(Date.now() + ms).toUTCString() : get.call(this, name);
    };
  }, day);
  await page.reload();

  await page.getByLabel("Find jobs").fill("customer=7");
  await page.keyboard.press("Enter");
  await link(page, "Succeeded yesterday").click();
  await page.getByRole("button", { name: "succeeded 2", pressed: true }).waitFor();
  await bulk(page, "Replay matching");
  await confirm(page, "Replay 2 jobs");

  await page.getByRole("heading", { name: "Replay operation done" }).waitFor();
  const arrived = await recipient.waitFor(6, ({ path }) => path === "/yesterday");
  assert.deepEqual(arrived.slice(4).map(({ id }) => id).sort(), ["order-0", "order-2"]);
}, { timezoneId: `Etc/GMT${hoursWest < 0 ? "" : "+"}${hoursWest}` });

scenario("A route shows its attempts in each range, and when it was paused", async (page) => {
  await createRefusedJob("week", "/refuse");
  await cluster.send("POST", "/route/week/mail/pause");
  await show(page, "route", { db: "week", id: "mail" });

  for (const [name, barCount] of [["day", 24], ["week", 168], ["hour", 60]]) {
    await link(page.getByRole("group", { name: "Past range" }), new RegExp(`^${name}$`, "i")).click();
    await region(page, `The last ${name}`).locator(".figures").getByText("1 failed").waitFor();
    assert.equal(await page.getByRole("slider", { name: "Attempts" }).getAttribute("aria-valuemax"), `${barCount - 1}`);
  }
  await region(page, "Recent attempts").getByText("HTTP 422").waitFor();
  await region(page, "Changes").getByText("paused").waitFor();
});

scenario("A chart shows the values under the pointer, and the keyboard opens the jobs of a bar", async (page) => {
  const [from, hour] = [Date.UTC(2030, 0), 3_600_000];
  const points = range(24).map((n) => ({ at: from + n * hour, succeeded: 100 + n, failed: n }));
  await createJobs("values", 2);
  await alter(page, /\/activity\/values\/history/, (history) => ({ ...history, points }));
  await show(page, "now", { db: "values" });
  await link(region(page, "Due by tomorrow"), /^week$/i).click();
  await region(page, "Due within a week").locator("[aria-valuemax='41']").waitFor();
  await link(region(page, "Due within a week"), "2").waitFor();
  await show(page, "route", { db: "values", id: "hook", range: "day" });
  const chart = page.getByRole("slider", { name: "Attempts" });
  const { width } = await chart.locator(".u-over").boundingBox();

  await chart.locator(".u-over").hover({ position: { x: (5.5 * width) / 24, y: 20 }, force: true });
  await chart.getByText(/2030-01-01 06:00 to 07:00.*105 succeeded.*5 failed/).waitFor();
  await chart.press("ArrowRight");
  await chart.getByText("106 succeeded").waitFor();
  await chart.press("Enter");

  await page.waitForURL(new RegExp(`finished_from=${from + 6 * hour}&finished_to=${from + 7 * hour}$`));
});
