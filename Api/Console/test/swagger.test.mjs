// Sends the forms of Swagger UI from top to bottom, on an empty node with default settings.
import assert from "node:assert/strict";
import { test } from "node:test";
import { button, startBrowser } from "./browser.mjs";
import { patienceMs, startNode } from "./cluster.mjs";

const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);
const key = "a-key-for-swagger-ui";

test("The examples create a route, a job and a schedule, and read and cancel that job", async (context) => {
  const node = startNode(port, { AdminKey: key });
  context.after(node.stop);
  const browser = await startBrowser();
  context.after(() => browser.close());
  await node.ready;
  const page = await browser.newPage();
  page.setDefaultTimeout(patienceMs);
  await page.goto(`http://127.0.0.1:${port}/swagger`);

  await button(page, "Authorize").click();
  await page.locator(".auth-container input").fill(`Authorization: Bearer ${key}\n`);
  await page.keyboard.press("Enter");
  await page.locator(".auth-container .btn-done").click();

  const wanted = ["createRoute", "getRoute", "createJob", "getJob", "deleteJob", "createSchedule", "getSchedule"];
  const ids = await page.locator(".opblock").evaluateAll((forms) => forms.map(({ id }) => id.split("-").pop()));
  const results = [];
  for (const id of ids.filter((one) => wanted.includes(one))) {
    const form = page.locator(`.opblock[id$=-${id}]`);
    await form.locator(".opblock-summary-control").click();
    await button(form, "Try it out").click();
    const [response] = await Promise.all([page.waitForResponse(/\/demo/), button(form, "Execute").click()]);
    const body = await response.json();
    results.push(`${id} ${response.status()} ${body.id ?? body.error}`);
  }

  assert.deepEqual(results, wanted.map((id) => `${id} ${id.startsWith("create") ? 201 : 200} swagger-1`));
});
