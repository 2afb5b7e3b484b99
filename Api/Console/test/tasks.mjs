// The everyday tasks of an operator.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findingsOf } from "./accessibility.mjs";
import { bulk, button, confirm, link, loaded, region, show, signIn } from "./browser.mjs";
import { startProxy } from "./cluster.mjs";
import {
  alter, browser, cluster, createDeadJobs, createJobs, recipient, scenario, screenshot, statesOf,
} from "./scenario.mjs";
import { deadCount, exactMeta, longName } from "./shop.mjs";

scenario("A failing route is found and repaired, and its dead jobs arrive after a redrive", async (page) => {
  await show(page, "now", { db: "shop" });
  await region(page, "Needs attention").getByText(`It has ${deadCount} dead jobs.`).waitFor();
  await recipient.waitFor(300, ({ path }) => path === "/payments");
  await screenshot(page, "now");
  await link(page, "Routes").click();
  await page.getByRole("row").nth(1).filter({ hasText: "sms" }).filter({ hasText: "HTTP 404" }).waitFor();
  await screenshot(page, "routes");
  await page.goBack();

  await link(page, /^Route sms is/).click();
  await page.getByText("It does not know this path").first().waitFor();
  await screenshot(page, "route");
  await link(page, "Show the job").click();
  await page.getByText("Failed. It was given up after 3 attempts.").waitFor();
  await screenshot(page, "job");
  await link(page, "Show the route").click();
  await link(page, `${deadCount} dead`).click();
  await page.getByText(`${deadCount} jobs match`).waitFor();
  await button(page, "Bulk actions").click();
  await screenshot(page, "jobs");
  await page.goBack();

  await button(page, "Edit").click();
  await page.getByLabel("Address").fill(`${recipient.url}/v2/sms`);
  await confirm(page, "Save");
  await button(page, "Test").click();
  await button(page, "Send a test").click();
  await page.getByText("Accepted after").waitFor();
  await page.keyboard.press("Escape");
  await button(page, `Redrive ${deadCount} dead jobs`).click();
  await confirm(page, `Redrive ${deadCount} jobs`);

  const arrived = await recipient.waitFor(deadCount, ({ id, path }) => path === "/v2/sms" && id.startsWith("parcel"));
  assert.equal(new Set(arrived.map(({ id }) => id)).size, deadCount);
  await page.getByRole("heading", { name: "Redrive operation done" }).waitFor();
  await page.getByText(`${deadCount} changed`).waitFor();
  await screenshot(page, "operation");
  await link(page, "All jobs with the same route").click();
  await button(page, `succeeded ${deadCount}`).waitFor();
  await link(page, "Operations").click();
  await link(page, "Redrive").waitFor();
  await screenshot(page, "operations");
});

scenario("An operation changes the jobs of its filter, and only after their number was typed", async (page) => {
  await createJobs("billing", 450, (n) => ({ customer: String(7 + (n % 3)) }));
  await show(page, "jobs", { db: "billing" });

  await page.getByLabel("Tags").fill("customer=7");
  await page.keyboard.press("Enter");
  await page.getByText("150 jobs match").waitFor();
  await bulk(page, "Cancel 150 matching");
  await page.getByLabel("Type 150 to confirm").fill("15");
  assert.ok(await button(page, "Cancel 150 jobs").isDisabled());
  await page.getByLabel("Type 150 to confirm").fill("150");
  await screenshot(page, "confirmation");
  await confirm(page, "Cancel 150 jobs");

  await page.getByRole("heading", { name: "Cancel operation done" }).waitFor();
  assert.equal((await statesOf("billing", "tags=customer%3D7")).cancelled, 150);
  assert.equal((await statesOf("billing")).scheduled, 300);
});

scenario("An operation without a filter warns, and changes no more jobs than were confirmed", async (page) => {
  await createJobs("wide", 3);
  await show(page, "jobs", { db: "wide" });

  await bulk(page, "Cancel 3 matching");
  await page.getByText("This covers every collection and every route").waitFor();
  await page.getByLabel("Type 3 to confirm").fill("3");
  await cluster.send("POST", "/job/wide/later", { route: "hook", delay_ms: 86_400_000, meta: 1 });
  await confirm(page, "Cancel 3 jobs");

  // The limit does not choose its jobs, so any one of the four may be left.
  await page.getByRole("heading", { name: "Cancel operation done" }).waitFor();
  const { jobs } = await cluster.send("GET", "/job/wide");
  assert.deepEqual(jobs.map(({ state }) => state).sort(), ["cancelled", "cancelled", "cancelled", "scheduled"]);
  assert.equal(await link(page, /^All jobs with/).count(), 0);
  const left = jobs.find(({ state }) => state === "scheduled");
  await page.getByText("Jobs that match this filter now: 1").getByRole("link").click();
  await link(page, `${left.collection} ${left.id}`).waitFor();
  assert.equal(await page.locator("tbody tr").count(), 1);
});

scenario("The address restores a filter and a page of the list", async (page) => {
  await createJobs("pages", 70);
  await show(page, "jobs", { db: "pages" });
  await page.getByLabel("Id begins with").fill("order-");
  await button(page, "Search").click();
  await button(page, "scheduled 70").click();
  await loaded(page);

  await link(page, "Next page").click();
  await link(page, "First page").waitFor();
  await page.reload();

  await link(page, "orders order-69").waitFor();
  assert.equal(await page.getByLabel("Id begins with").inputValue(), "order-");
  assert.equal(await button(page, "scheduled 70").getAttribute("aria-pressed"), "true");
  assert.equal(await page.locator("tbody tr").count(), 20);
});

scenario("Selected jobs are run, and their changes are shown as they happen", async (page) => {
  await createJobs("some", 4);
  const stream = page.waitForResponse(/\/event\/some/);
  await show(page, "jobs", { db: "some", watch: 1 });
  await stream;

  await page.getByLabel("Select order-1").check();
  await page.getByLabel("Select order-3").check();
  await bulk(page, "Run 2 selected");
  await confirm(page, "Run 2 jobs");

  const arrived = await recipient.waitFor(2, ({ path }) => path === "/some");
  assert.deepEqual(arrived.map(({ id }) => id).sort(), ["order-1", "order-3"]);
  await page.getByRole("table", { name: "Changes" }).getByText("succeeded").nth(1).waitFor();
});

scenario("A job is found and cancelled with the keyboard alone", async (page) => {
  await createJobs("keys", 3);
  await show(page, "now", { db: "keys" });
  const tabTo = async (target) => {
    await target.waitFor();
    for (let count = 0; !(await target.evaluate((element) => element === document.activeElement)); count++) {
      assert.ok(count < 60, "The Tab key does not reach the element.");
      await page.keyboard.press("Tab");
    }
    await page.keyboard.press("Enter");
  };

  await page.keyboard.type("/order-2\n");
  await tabTo(link(page, "orders order-2"));
  await tabTo(button(page, "Cancel"));
  await tabTo(button(page, "Cancel 1 job"));

  await page.getByText("The job is cancelled. It never ran.").waitFor();
  await page.keyboard.type("gr");
  await page.getByRole("heading", { name: "Routes" }).waitFor();
});

scenario("A late job names its paused route, and an edit of the route keeps its credentials", async (page) => {
  const headers = [{ name: "Authorization", value: "Bearer old" }];
  const secrets = [`whsec_${btoa("a secret of at least 24 bytes")}`];
  const route = { webhook_url: `${recipient.url}/held`, paused: true, headers, secrets };
  await cluster.send("PUT", "/route/held/hook", route);
  await cluster.send("PUT", "/job/held/orders/a", { route: "hook", delay_ms: 0, meta: 1 });
  await show(page, "job", { db: "held", collection: "orders", id: "a" });

  await page.getByText(/Not started, although it was due.*Its route is paused/).waitFor();
  await link(page, "Show the route").click();
  await button(page, "Edit").click();
  await page.getByLabel("Timeout").fill("1m 30s");
  await button(page, "Save").click();
  await page.getByRole("alert").filter({ hasText: "from 1 ms to 1 min" }).waitFor();
  await page.getByLabel("Timeout").fill("2.5s");
  await confirm(page, "Save");
  await button(page, "Resume").click();
  await confirm(page, "Resume");

  const [webhook] = await recipient.waitFor(1, ({ path }) => path === "/held");
  assert.equal(webhook.headers.authorization, "Bearer old");
  assert.match(webhook.headers["webhook-signature"], /^v1,\S+$/);
  assert.equal((await cluster.send("GET", "/route/held/hook")).timeout_ms, 2_500);
});

scenario("A route is created, and signs with both secrets after it got a second one", async (page) => {
  await show(page, "routes", { db: "fresh" });
  const saveWithSecret = async (text) => {
    await page.getByText("Headers and signing secrets").click();
    await page.getByLabel("New signing secret").fill(`whsec_${btoa(text.repeat(24))}`);
    await confirm(page, "Save");
  };

  await button(page, "New route").click();
  await page.getByLabel("Id", { exact: true }).fill("hook");
  await page.getByLabel("Address", { exact: true }).fill(`${recipient.url}/fresh`);
  await saveWithSecret("a");
  await button(page, "Edit").click();
  await saveWithSecret("b");
  await button(page, "Test").click();
  await button(page, "Send a test").click();

  const [webhook] = await recipient.waitFor(1, ({ path }) => path === "/fresh");
  assert.match(webhook.headers["webhook-signature"], /^v1,\S+ v1,\S+$/);
});

scenario("A move covers a window of relative times, and shifts its jobs by the typed span", async (page) => {
  await createJobs("move", 2);
  await cluster.send("PUT", "/job/move/orders/late", { route: "hook", delay_ms: 3 * 86_400_000, meta: 1 });
  const times = async () => (await cluster.send("GET", "/job/move")).jobs.map((job) => job.trigger_time);
  const [first, second, late] = await times();
  await show(page, "jobs", { db: "move", due_from: "now", due_to: "+2d" });

  await bulk(page, "Move 2 matching");
  await page.getByLabel("Move by").fill("-1h 30m");
  await confirm(page, "Move 2 jobs");

  await page.getByRole("heading", { name: "Move operation done" }).waitFor();
  assert.deepEqual(await times(), [first - 5_400_000, second - 5_400_000, late]);
});

scenario("A meta is shown and copied byte for byte", async (page) => {
  await show(page, "job", { db: longName, collection: longName, id: longName });
  const meta = page.getByLabel("the data", { exact: true });
  assert.match(await meta.textContent(), /^{\n {2}"amount": 12345678901234567890\.10,\n.*"2": \[\],\n/s);

  await button(page, "Copy as new").click();
  await page.getByLabel("Id", { exact: true }).fill("copy");
  await page.getByLabel(/^Time \(/).fill("2090-07-01 12:00");
  await confirm(page, "Create");

  await page.getByRole("heading", { name: "copy scheduled" }).waitFor();
  await page.getByLabel("Exact bytes").check();
  assert.equal(await meta.textContent(), exactMeta);
  const name = encodeURIComponent(longName);
  assert.equal((await cluster.send("GET", `/job/${name}/${name}/copy`)).trigger_time, Date.UTC(2090, 6, 1, 10));
});

scenario("A schedule shows its times in both zones, and can be run and paused", async (page) => {
  await show(page, "schedules", { db: "shop" });
  await link(page, "upkeep sync-stock").waitFor();
  await screenshot(page, "schedules");

  await link(page, "reports monthly-invoices").click();
  const first = page.getByRole("table", { name: "Next times" }).getByRole("row").nth(1);
  assert.match(await first.textContent(), /-01 02:00:00.* 1[89]:00:00$/);
  await button(page, "Run now").click();
  await confirm(page, "Run now");
  await recipient.waitFor(1, ({ id }) => id.includes("monthly-invoices"));
  await screenshot(page, "schedule");
  await button(page, "Europe/Berlin").click();
  await first.filter({ hasText: /17:00:00$/ }).waitFor();
  await button(page, "Pause").click();
  await confirm(page, "Pause");

  assert.equal((await cluster.send("GET", "/schedule/shop/reports/monthly-invoices")).state, "paused");
});

scenario("A read-only key gets a read-only console, until it is revoked", async (page) => {
  await createDeadJobs("shop", 1);
  const { id } = await cluster.send("POST", "/operation/shop", { action: "cancel", filter: { route: "none" } });
  await show(page, "keys", { db: "shop" });
  await button(page, "New key").click();
  await page.getByLabel("Name", { exact: true }).fill("on-call");
  await button(page, "Create").click();
  const key = await page.getByLabel("the key", { exact: true }).textContent();
  assert.deepEqual(await findingsOf(page, "the new key"), []);
  await page.keyboard.press("Escape");
  await button(page, "Revoke on-call").waitFor();
  await screenshot(page, "keys");

  const { page: reader, problems } = await signIn(browser, cluster.url, key);
  await reader.getByText("read-only").waitFor();
  assert.equal(await link(reader, "Cluster").count(), 0);
  await alter(reader, `**/operation/shop/${id}`, (operation) => ({ ...operation, state: "running" }));
  const pages = [
    ...pagesOf("shop", "reminders", "cart-18000", "fax", ["reports", "daily-sales"]),
    ["job", { db: "shop", collection: "faxes", id: "fax-0" }], ["operation", { db: "shop", id }],
  ];
  for (const [name, values] of pages) {
    await show(reader, name, values);
    const changes = /^(New|Edit|Test|Pause|Resume|Run|Move|Cancel|Delete|Redrive|Copy as|Stop|Repeat|Bulk|Back|Keep)/;
    assert.deepEqual(await reader.getByRole("button", { name: changes }).allTextContents(), [], name);
    assert.equal(await reader.locator("table input, [role=alert]").count(), 0, name);
  }

  await show(reader, "now", { db: "shop" });
  await button(page, "Revoke on-call").click();
  await confirm(page, "Revoke");
  await reader.getByLabel("API key").waitFor();
  assert.deepEqual(problems, []);
  await reader.context().close();
});

scenario("Every page fits 360 pixels, also with long names and in an empty database", async (page) => {
  const filter = { collection: longName, route: longName, id_prefix: longName };
  const start = { action: "redrive", filter };
  const { id } = await cluster.send("POST", `/operation/${encodeURIComponent(longName)}`, start);
  const pages = [
    ...pagesOf(longName, longName, longName, longName, [longName, longName]), ["cluster", {}], ["keys", {}],
    ["operation", { db: longName, id }], ...listsOf("shop"), ...listsOf("empty"),
  ];
  for (const width of [1240, 1001, 360]) {
    await page.setViewportSize({ width, height: 740 });
    for (const [name, values] of pages) {
      await show(page, name, values);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, `${name} at ${width}`);
      assert.deepEqual(await page.getByRole("alert").allTextContents(), [], name);
    }
  }
});

scenario("The colours follow the system's dark and light mode", async (page) => {
  const red = () => page.evaluate(() => Number(/\d+/.exec(getComputedStyle(document.body).backgroundColor)));
  await show(page, "cluster", { db: "shop" });
  await page.getByRole("row").filter({ hasText: "node3" }).filter({ hasText: /\d ms.* free of / }).waitFor();
  await screenshot(page, "cluster");

  const dark = await red();
  await page.emulateMedia({ colorScheme: "light" });

  assert.ok(dark < 50 && (await red()) > 200);
}, { colorScheme: "dark" });

test("Behind a proxy, all requests keep its prefix, and old data is marked when the proxy stops", async (context) => {
  await createJobs("proxied", 1);
  const proxy = await startProxy(cluster.url, "/ops/time-machine");
  context.after(proxy.stop);
  const { page, problems } = await signIn(browser, proxy.url, cluster.key);
  await show(page, "job", { db: "shop", collection: "reminders", id: "cart-18000" });
  assert.ok((await page.getByLabel("the command that reads the job").first().textContent()).includes(proxy.url));
  await show(page, "now", { db: "proxied" });
  await page.getByText("Nothing needs attention").waitFor();

  proxy.stop();

  await page.getByText("The node does not respond. The data below was read").first().waitFor();
  await page.getByText("Some checks failed").waitFor();
  assert.equal(await page.getByText("Nothing needs attention").count(), 0);
  assert.deepEqual(problems, []);
});

function listsOf(db) {
  return ["now", "jobs", "routes", "workers", "schedules", "collections", "operations"].map((name) => [name, { db }]);
}

function pagesOf(db, collection, id, route, schedule) {
  return [
    ...listsOf(db),
    ["job", { db, collection, id }],
    ["route", { db, id: route }],
    ["schedule", { db, collection: schedule[0], id: schedule[1] }],
  ];
}
