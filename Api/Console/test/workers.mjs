// Pull routes and their workers.
import assert from "node:assert/strict";
import { button, confirm, show } from "./browser.mjs";
import { cluster, scenario } from "./scenario.mjs";

scenario("A pull route is created and edited, and shows its worker and the worker's message", async (page) => {
  const message = "<img src=x onerror=alert(1)> is missing";
  await show(page, "routes", { db: "pulled" });

  await button(page, "New route").click();
  await page.getByLabel("Id", { exact: true }).fill("resize");
  await page.getByRole("dialog").getByLabel("Type").selectOption("pull");
  await page.getByLabel("First lease").fill("10m");
  await confirm(page, "Save");
  await page.getByText("No worker is connected. The jobs").waitFor();
  await button(page, "Edit").click();
  await page.getByLabel("Timeout").fill("2h");
  await confirm(page, "Save");

  const { type, lease_ms, timeout_ms } = await cluster.send("GET", "/route/pulled/resize");
  assert.deepEqual([type, lease_ms, timeout_ms], ["pull", 600_000, 7_200_000]);
  assert.equal(await button(page, "Test").count(), 0);

  await cluster.send("PUT", "/job/pulled/images/a", { route: "resize", delay_ms: 0, meta: 1 });
  const { jobs } = await cluster.send("POST", "/route/pulled/resize/pull", { worker: "host-1", wait_ms: 20_000 });
  await page.getByRole("region", { name: "Workers" }).getByText("host-1").waitFor();
  const failure = { lease: jobs[0].lease, outcome: "retry", error: message };
  await cluster.send("POST", "/route/pulled/resize/settle", { jobs: [failure] });
  await show(page, "job", { db: "pulled", collection: "images", id: "a" });

  await page.locator(".timeline").getByText(message).waitFor();
});
