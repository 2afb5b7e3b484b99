// One node, a recipient and a browser, for the tests of forms and searches. Each test has its own database.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { findingsOf } from "./accessibility.mjs";
import { button, screenshot, signIn, startBrowser } from "./browser.mjs";
import { patienceMs, sender, startNode, startRecipient } from "./cluster.mjs";

const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);
export const nodeUrl = `http://127.0.0.1:${port}`;
export const key = "a-key-for-forms-and-searches";
export const send = sender(nodeUrl, key);
export const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
export const phone = { width: 390, height: 664 };
export let recipient;
const stops = [];
let browser;

before(async () => {
  browser = await startBrowser();
  stops.push(() => browser.close());
  recipient = await startRecipient();
  stops.push(recipient.stop);
  const node = startNode(port, { AdminKey: key }, { AllowLoopback: true });
  stops.push(node.stop);
  await node.ready;

  // The sign-in opens the first database.
  await send("PUT", "/route/a-first/idle", { type: "pull" });
});

after(() => stops.reduceRight((earlier, stop) => earlier.finally(stop), Promise.resolve()));

/** Runs a test in Berlin, with a database that has the pull route `idle`. */
export function visit(title, db, run) {
  test(title, async (context) => {
    await send("PUT", `/route/${db}/idle`, { type: "pull", lease_ms: 10 * minute });
    const { page, problems } = await signIn(browser, nodeUrl, key);
    context.after(() => page.context().close());
    await run(page, db);
    assert.deepEqual(problems, []);
  });
}

/** Creates jobs in the collection `c`. Unless they say otherwise, they are due in a day. */
export const create = (db, ...jobs) => send("POST", `/job/${db}/c/batch`,
  jobs.map((job) => ({ route: "idle", meta: 1, ...(!job.trigger_time && { delay_ms: day }), ...job })));

export const read = (db, id) => send("GET", `/job/${db}/c/${encodeURIComponent(id)}`);

/** Repeats a read until its result is truthy, and returns that. */
export async function until(find) {
  for (const deadline = AbortSignal.timeout(patienceMs); ; deadline.throwIfAborted()) {
    const found = await find();
    if (found) return found;
  }
}

/** Creates a job whose first attempt has failed, and whose next one is due in a day. */
export async function createRetrying(db, id) {
  await create(db, { id, delay_ms: 0 });
  const { lease } = await until(async () => (await send("POST", `/route/${db}/idle/pull`, { max: 1 })).jobs[0]);
  await send("POST", `/route/${db}/idle/settle`, { jobs: [{ lease, outcome: "retry", delay_ms: day }] });
}

export const field = (page, label) => page.getByRole("dialog").getByLabel(label, { exact: typeof label === "string" });

export const announced = (page, text) => page.getByRole("status").getByText(text).waitFor();

/** Submits the open dialog, and returns its error. */
export async function refusalOf(page, name) {
  await button(page.getByRole("dialog"), name).click();
  return page.getByRole("dialog").getByRole("alert").textContent();
}

/** Submits the open dialog, and returns the error that stands at a field. That field must have the focus. */
export async function errorAt(page, label, name = "Save") {
  const text = await refusalOf(page, name);
  assert.equal(await field(page, label).evaluate((input) =>
    input === document.activeElement && input.parentElement.querySelector("[role=alert]")?.textContent), text);
  return text;
}

/** Checks the page or its dialog, and takes its picture, on a phone and on a desktop. */
export async function check(page, name) {
  for (const [size, file] of [[phone, `${name}-phone`], [page.viewportSize(), name]]) {
    await page.setViewportSize(size);
    assert.deepEqual(await findingsOf(page, file), []);
    await page.waitForFunction((width) => document.documentElement.scrollWidth === width, size.width);
    await screenshot(page, file);
  }
}
