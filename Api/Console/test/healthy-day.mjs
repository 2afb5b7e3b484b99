// Takes the README's picture: one node runs the jobs of a shop, and none fails. An hour fills the lower charts.
// Usage: node healthy-day.mjs [MINUTES]
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { screenshot, show, signIn, startBrowser } from "./browser.mjs";
import { sender, startNode, startRecipient } from "./cluster.mjs";
import { addReminders, addSchedules, range } from "./shop.mjs";

const minutes = Number(process.argv[2] ?? 60);
const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);
const url = `http://127.0.0.1:${port}`;
const key = "a-key-for-the-picture";
const send = sender(url, key);

const recipient = await startRecipient();
const node = startNode(port, { AdminKey: key }, { AllowLoopback: true });
try {
  await node.ready;
  for (const route of ["payments", "email", "reports"]) {
    await send("PUT", `/route/shop/${route}`, { webhook_url: `${recipient.url}/${route}` });
  }
  await addSchedules(send);
  await takeOrders();
  await addReminders(send);
  await takePicture();
} finally {
  await node.stop();
  recipient.stop();
}

/** The rate of orders rises and falls. Each gets a timeout, and the first of each second is paid at once. */
async function takeOrders() {
  const end = Date.now() + minutes * 60_000;
  for (let second = 0; Date.now() < end; second++) {
    const count = Math.round(12 + 5 * Math.sin(second / 400) + 2 * Math.sin(second / 70));
    const jobs = range(count).map((n) => ({
      id: `order-${second}-${n}`,
      route: "payments",
      delay_ms: 60_000 + ((second * 7_919 + n * 4_567) % 30_000),
    }));
    await send("POST", "/job/shop/timeouts/batch", jobs);
    await send("DELETE", `/job/shop/timeouts/${jobs[0].id}`);
    await pause(1_000);
  }
}

async function takePicture() {
  const browser = await startBrowser();
  try {
    const { page, problems } = await signIn(browser, url, key);
    await show(page, "now", { db: "shop" });
    await page.locator("canvas").nth(4).waitFor();
    await screenshot(page, "healthy-day");
    assert.deepEqual(problems, []);
  } finally {
    await browser.close();
  }
}
