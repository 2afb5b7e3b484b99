// The schedules that the package for Orleans stores.
import assert from "node:assert/strict";
import { link, show } from "./browser.mjs";
import { cluster, scenario } from "./scenario.mjs";
import { range } from "./shop.mjs";

const put = (collection, id, meta) =>
  cluster.send("PUT", `/schedule/grains/${collection}/${id}`, { every_ms: 86_400_000, route: "reminders", meta });

scenario("Reminders have their own list, and the filter finds one by its grain or name", async (page) => {
  const rows = page.getByRole("table", { name: "Schedules" }).locator("tbody tr");
  await cluster.send("PUT", "/route/grains/reminders", { type: "pull" });
  await put("reports", "weekly", 1);
  await put(`reminders-${"0".repeat(32)}`, "abcdef", { grain: "cart/7", name: "<b>expire</b>" });
  await Promise.all(range(250).map((n) =>
    put("orleans-reminders:shop", `order:${n}:pay`, { reminder: { grain: `order/${n}`, name: "pay" } })));

  await show(page, "schedules", { db: "grains" });
  await link(page, "reports weekly").waitFor();
  assert.equal(await rows.count(), 1);

  await link(page, "Orleans reminders").click();
  await page.getByText("These are 200 of 251 schedules.").waitFor();
  await page.getByLabel("Filter by name or route").fill("order/249");
  await link(page, "order/249: pay").waitFor();
  await page.getByLabel("Filter by name or route").fill("expire");
  await link(page, "cart/7: <b>expire</b>").waitFor();
  assert.equal(await rows.count(), 1);
});
