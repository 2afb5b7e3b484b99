// These scenarios check the accessibility of every page and dialog, and their layout on a phone.
import assert from "node:assert/strict";
import { findingsOf } from "./accessibility.mjs";
import { bulk, button, link, region, show } from "./browser.mjs";
import {
  cluster, createBlockedLane, createClosedRoute, createJobs, recipient, scenario, screenshot, waitForState,
} from "./scenario.mjs";
import { longName } from "./shop.mjs";

const phone = { width: 390, height: 664 };

/** Fills a database with long names and failures. Returns its pages, each with the buttons that open dialogs. */
async function createPages(db) {
  const name = encodeURIComponent(longName);
  const refusing = { webhook_url: `${recipient.url}/hostile`, attempts_max: 1 };
  await cluster.send("PUT", `/route/${db}/${name}`, { ...refusing, keep_responses: true });
  await cluster.send("PUT", `/route/${db}/silent`, refusing);
  await cluster.send("PUT", `/route/${db}/kept`, { webhook_url: `${recipient.url}/kept`, keep_delivered: true });
  await cluster.send("PUT", `/route/${db}/pull`, { type: "pull" });
  await cluster.send("PUT", `/schedule/${db}/${name}/${name}`, { route: longName, cron: "@yearly", meta: 1 });
  await cluster.send("POST", `/schedule/${db}/${name}/${name}/run`);
  await cluster.send("POST", `/job/${db}/${name}/batch`, [["dead", "silent"], ["kept", "kept"], [longName, "pull"]]
    .map(([id, route]) => ({ id, route, delay_ms: 0, tags: { customer: "7" }, meta: { id } })));
  await waitForState(db, "dead", 2);
  await waitForState(db, "delivered", 1);
  await cluster.send("PUT", `/route/${db}/idle`, { type: "pull" });
  const version = { "Time-Machine-Worker-Version": "1".repeat(128) };
  await cluster.send("POST", `/route/${db}/idle/pull`, { worker: longName, wait_ms: 0 }, version);
  const { id } = await cluster.send("POST", `/operation/${db}`, { action: "cancel", filter: { route: "none" } });
  const flow = { db: `${db}-flow` };
  await createBlockedLane(flow.db, longName);
  await createClosedRoute(flow.db);
  const named = { collection: longName, id: longName };
  return [
    ["now"], ["workers"], ["collections"], ["operations"], ["operation", { id }], ["cluster"],
    ["jobs", { watch: 1 }, ["New job", "Move 1 matching", "Replay matching", "Delete 4 matching"]],
    ["job", named, ["Edit", "Copy as new", "Move", "Cancel"]],
    ["job", { ...named, id: "dead" }, ["Redrive"]],
    ["job", { ...named, id: "kept" }, ["Replay"]],
    ["routes", {}, ["New route"]],
    ["route", named, ["Test", "Edit", "Pause", "Delete"]],
    ["schedules", {}, ["New schedule"]],
    ["schedule", named, ["Edit", "Run now", "Backfill", "Delete"]],
    ["now", flow],
    ["lanes", flow, [`Give up {${longName}}first`, `Change the limits of ${longName}`, "Set limits"]],
    ["jobs", { ...flow, id_prefix: "second" }],
    ["job", { ...flow, collection: "invoices", id: `{${longName}}second` }, ["Edit"]],
    ["route", { ...flow, id: "office" }, ["Edit"]],
    ["keys", {}, ["New key", "Revoke checkout"]],
  ];
}

async function checkDialog(page, title) {
  await (title.endsWith("matching") ? bulk(page, title) : button(page, title).click());
  const dialog = page.getByRole("dialog").filter({ hasNotText: "Counting the jobs" });
  const fits = await dialog.evaluate((element) => {
    element.querySelectorAll("details").forEach((details) => (details.open = true));
    return [element, element.querySelector(".content")].every((part) => part.scrollWidth <= part.clientWidth)
      && element.offsetWidth <= innerWidth && element.offsetHeight <= innerHeight;
  });
  const findings = await findingsOf(page, title);
  await button(dialog, "Close").click();
  await page.locator("dialog").waitFor({ state: "detached" });
  return fits ? findings : [...findings, `${title} does not fit the screen.`];
}

scenario("Axe finds nothing serious in either theme, and the dialogs fit 360 pixels", async (page) => {
  const findings = [];
  for (const [name, values, titles = []] of await createPages("usable")) {
    await show(page, name, { db: "usable", ...values });
    for (const width of [1280, 360]) {
      await page.setViewportSize({ width, height: 740 });
      findings.push(...await findingsOf(page, `${name} at ${width}`));
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, name);
    }
    for (const title of titles) findings.push(...await checkDialog(page, title));
  }
  await show(page, "jobs", { db: "usable" });
  await page.getByLabel("Select all on this page").check();
  await button(page, "Bulk actions").click();
  findings.push(...await findingsOf(page, "the menu"));
  await page.getByLabel("Database").selectOption("");
  findings.push(...await findingsOf(page, "the choice of a database"));
  await button(page, "Close").click();
  await button(page, "Sign out").click();
  await page.getByLabel("API key").waitFor();
  findings.push(...await findingsOf(page, "the sign-in"));

  assert.deepEqual(findings, []);

  // This proves that the check can fail.
  await page.evaluate(() => document.body.append(document.createElement("button")));
  assert.match((await findingsOf(page, "an empty button")).join(), /button-name/);
});

scenario("On a phone, the first screen of Jobs shows jobs, and the filter unfolds", async (page) => {
  await show(page, "jobs", { db: "shop", collection: "reminders", due_from: "+2h" });
  await button(page, "Bulk actions").waitFor();

  const second = await page.locator("tbody tr").nth(1).boundingBox();
  assert.ok(second.y + second.height <= phone.height);
  await screenshot(page, "narrow");
  await page.getByRole("button", { name: /^Filter/ }).click();
  await page.getByLabel("Id begins with").fill("cart-18000");
  await button(page, "Search").click();
  await link(page, "reminders cart-18000").click();
  await region(page, "Timeline").waitFor();
}, { viewport: phone });

scenario("A late job is marked, and the menu of bulk actions is red only where it destroys", async (page) => {
  await createJobs("tardy", 1);
  await cluster.send("POST", "/route/tardy/hook/pause");
  await cluster.send("PUT", "/job/tardy/orders/old", { route: "hook", trigger_time: Date.UTC(2020, 0), meta: 1 });
  await show(page, "jobs", { db: "tardy" });
  assert.deepEqual(await page.locator("tbody .badges").allTextContents(), ["scheduled late", "scheduled"]);

  await button(page, "Bulk actions").press("Enter");
  await page.getByRole("menu").waitFor();
  const red = await page.getByRole("menuitem").evaluateAll((items) => items
    .filter((item) => Number(/\d+/.exec(getComputedStyle(item).color)) > 150).map((item) => item.textContent));
  await page.keyboard.press("ArrowUp");
  await page.keyboard.press("Enter");

  assert.deepEqual(red, ["Cancel 2 matching", "Delete 2 matching"]);
  await page.getByRole("dialog", { name: "Delete 2 jobs" }).waitFor();
});
