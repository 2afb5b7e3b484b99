// The cluster and the browser that all scenarios share.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { signIn, startBrowser } from "./browser.mjs";
import { patienceMs, startCluster, startRecipient } from "./cluster.mjs";
import { fillOdd, fillShop, range, startLoad } from "./shop.mjs";

export { screenshot } from "./browser.mjs";

const stops = [];
export let browser, cluster, recipient;

before(async () => {
  browser = await startBrowser();
  stops.push(() => browser.close());
  recipient = await startRecipient();
  stops.push(recipient.stop);
  cluster = await startCluster(Number(process.env.CONSOLE_TEST_PORT ?? 18_001));
  stops.push(cluster.stop);
  await fillShop(cluster.send, recipient.url);
  await fillOdd(cluster.send, recipient.url);
  stops.push(startLoad(cluster.send));
});

// Everything is stopped, even if one of the steps fails.
after(() => stops.reduceRight((earlier, stop) => earlier.finally(stop), Promise.resolve()));

/** Runs a test in a browser that has signed in, and fails it if the page has had an error or a violation. */
export function scenario(name, run, options = {}) {
  test(name, async (context) => {
    const { page, problems } = await signIn(browser, cluster.url, `Authorization: Bearer ${cluster.key}`, options);
    context.after(() => page.context().close());
    await run(page);
    assert.deepEqual(problems, []);
  });
}

/** Creates jobs that are due in a day, in a database of their own. */
export async function createJobs(db, count, tagsOf = () => undefined) {
  await cluster.send("PUT", `/route/${db}/hook`, { webhook_url: `${recipient.url}/${db}` });
  const { now } = await cluster.send("GET", `/activity/${db}`);
  await cluster.send("POST", `/job/${db}/orders/batch`, range(count).map((n) => (
    { id: `order-${n}`, route: "hook", trigger_time: now + 86_400_000 + n, tags: tagsOf(n), meta: n })));
}

/** Creates jobs that die at their first attempt. They use the route `fax`. */
export async function createDeadJobs(db, count) {
  await cluster.send("PUT", `/route/${db}/fax`, { webhook_url: `${recipient.url}/v1/fax`, attempts_max: 1 });
  const jobs = range(count).map((n) => ({ id: `fax-${n}`, route: "fax", delay_ms: 0, meta: n }));
  await cluster.send("POST", `/job/${db}/faxes/batch`, jobs);
  await waitForState(db, "dead", count, "route=fax");
}

/** Creates a lane whose first job has failed, and waits ten minutes for its next attempt. */
export async function createBlockedLane(db, key) {
  const pause = { backoff_initial_ms: 600_000, backoff_max_ms: 600_000 };
  await cluster.send("PUT", `/route/${db}/refusing`, { webhook_url: `${recipient.url}/refuse`, ...pause });
  await cluster.send("PUT", `/route/${db}/hook`, { webhook_url: `${recipient.url}/${db}` });
  await cluster.send("POST", `/job/${db}/invoices/batch`, [["first", "refusing"], ["second", "hook"]]
    .map(([id, route]) => ({ id: `{${key}}${id}`, route, delay_ms: 0, lane: {} })));
  await waitForState(db, "retrying", 1, "route=refusing");
}

/** Creates the route `office`, which opens in three days, with a job that has long been due. Returns the route. */
export async function createClosedRoute(db) {
  const day = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3).toLowerCase();
  const hours = { open: [{ days: [day], from: "09:00", to: "17:00" }] };
  await cluster.send("PUT", `/route/${db}/office`, { type: "pull", hours });
  await cluster.send("PUT", `/job/${db}/letters/old`, { route: "office", trigger_time: Date.UTC(2020, 0) });
  return cluster.send("GET", `/route/${db}/office`);
}

export async function waitForState(db, state, count, query) {
  const deadline = AbortSignal.timeout(patienceMs);
  while ((await statesOf(db, query))[state] < count) deadline.throwIfAborted();
}

/** Changes the JSON of the responses to an address, for states that a healthy cluster does not reach. */
export const alter = (page, address, change) => page.route(address, async (route) => {
  // The page may abort the request, or be closed, before the response arrives.
  const json = await route.fetch().then((response) => response.json()).catch(() => undefined);
  await (json ? route.fulfill({ json: change(json) }) : route.abort());
});

export const statesOf = async (db, query = "") => (await cluster.send("GET", `/count/${db}?${query}`)).states;
