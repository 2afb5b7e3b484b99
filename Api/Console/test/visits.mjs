// What the tests of states and sessions share.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startBrowser } from "./browser.mjs";
import { patienceMs } from "./cluster.mjs";

export const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);

/** @type {(() => unknown)[]} */
const stops = [];
const browser = await startBrowser();
stops.push(() => browser.close());
after(() => stops.reduceRight((earlier, stop) => earlier.finally(stop), Promise.resolve()));

/**
 * Waits until a server is ready, and stops it after the file's tests.
 * @template {{ stop: () => unknown, ready?: Promise<unknown> }} T
 * @param {T} server
 * @returns {Promise<T>}
 */
export async function started(server) {
  stops.push(server.stop);
  await server.ready;
  return server;
}

/**
 * Runs a test in a fresh profile whose clock it can advance, and fails it if a script has had an error.
 * @param {string} name
 * @param {(page: import("playwright-core").Page) => Promise<void>} body
 */
export function visit(name, body) {
  test(name, async (context) => {
    const profile = await browser.newContext({ viewport: { width: 1280, height: 840 }, timezoneId: "Europe/Berlin" });
    context.after(() => profile.close());
    profile.setDefaultTimeout(patienceMs);
    await profile.clock.install();
    /** @type {string[]} */
    const problems = [];
    profile.on("weberror", (error) => problems.push(error.error().message));
    await body(await profile.newPage());
    assert.deepEqual(problems, []);
  });
}
