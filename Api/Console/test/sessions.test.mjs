// A session that has ended shows nothing, and a link survives the sign-in.
import assert from "node:assert/strict";
import { startIssuer } from "../../../tests/Issuer/issuer.mjs";
import { startApplication, startNginx } from "./application.mjs";
import { bulk, button, confirm, link } from "./browser.mjs";
import { sender, startNode } from "./cluster.mjs";
import { port, started, visit } from "./visits.mjs";

/** @typedef {import("playwright-core").Page} Page */

const [key, url] = ["a-key-for-the-sessions", `http://127.0.0.1:${port}`];
const send = sender(url, key);
const issuer = await started(await startIssuer({ consoleUrl: `${url}/console/` }));
const Grants = [{ Claim: "groups", Value: "operators", Scopes: ["read:shop"] }];
const SignIn = { Issuer: issuer.url, Audience: "time-machine", ClientId: "people", Grants };
await started(startNode(port, { AdminKey: key, SignIn }));
const application = await started(startApplication(port + 3, { Urls: [url], ApiKey: key, Database: "shop" }));
const nginx = await started(await startNginx(port + 5, application.url));

const id = "order 7/ü&a=#?";
const place = `#/job?db=shop&collection=orders&id=${encodeURIComponent(id)}`;
await send("PUT", "/route/shop/work", { type: "pull" });
await send("PUT", `/job/shop/orders/${encodeURIComponent(id)}`, { route: "work", delay_ms: 86_400_000 });

visit("A sign-out ends the session in every tab", async (page) => {
  await enterWith(page, key);
  const tab = await page.context().newPage();
  await tab.goto(page.url());
  await pause(tab);

  await button(page, "Sign out").click();

  await tab.getByLabel("API key").waitFor();
  for (const one of [page, tab]) await hasPlainTitle(one);
});

visit("A revoked key ends a paused console, with the reason", async (page) => {
  const created = await send("POST", "/key", { name: "short-lived", scopes: ["read:shop"] });
  await enterWith(page, created.key);
  await pause(page);

  await send("DELETE", `/key/${created.id}`);

  await page.getByRole("alert").getByText("It is wrong, revoked or expired.").waitFor();
});

visit("A link to a job survives the sign-in at the issuer", async (page) => {
  await enterAtIssuer(page);

  assert.equal(page.url(), `${url}/console/${place}`);
});

visit("An unattended console does not renew its token", async (page) => {
  await enterAtIssuer(page);
  const count = issuer.counts["/token"];
  await page.clock.fastForward("31:00");

  await page.route(/\/job\/shop/, (route) => route.fulfill({ status: 401, json: { error: "The token has expired." } }));

  await page.getByText("Your sign-in has ended.").waitFor();
  assert.equal(issuer.counts["/token"], count);
});

visit("A paused mapped console shows nothing after the application's sign-out", async (page) => {
  await enterApplication(page, `${application.url}/admin/jobs`);
  await pause(page);

  await page.context().clearCookies();

  await page.getByText("Your session in the application has ended.").waitFor();
  await hasPlainTitle(page);
});

visit("Only a mapped console that somebody uses renews a sliding cookie", async (page) => {
  await enterApplication(page, `${application.url}/admin/jobs`);
  await page.clock.fastForward("01:00");
  await page.waitForRequest(/\/api\/job\//);
  const nextResponse = async () => (await page.waitForRequest(/\/api\/job\//)).response();
  const nextCookie = async () => (await nextResponse())?.headerValue("Set-Cookie");
  const cookies = async () => (await page.context().cookies()).map(({ value }) => value);
  await nextCookie();
  await page.request.post(`${application.url}/sign-in?user=operator&daysAgo=8`);
  const old = await cookies();

  assert.equal(await nextCookie(), null);
  assert.deepEqual(await cookies(), old);

  await page.clock.setFixedTime(Date.now());
  await page.keyboard.press("Shift");
  await nextCookie();
  assert.notDeepEqual(await cookies(), old);
});

visit("A link to a job survives an application's sign-in whose form has an action", async (page) => {
  await page.goto(`${application.url}/admin/jobs${place}`);

  await button(page, "Enter as viewer").click();

  await page.getByText("User: viewer").waitFor();
  assert.equal(page.url(), `${application.url}/admin/jobs${place}`);
  await job(page).waitFor();
});

for (const path of ["/tasks", "/tasks/"]) {
  visit(`Behind nginx, the console works under the other name ${path}`, async (page) => {
    /** @type {string[]} */
    const missing = [];
    page.on("response", (response) => response.status() === 404 && missing.push(response.url()));

    await enterApplication(page, nginx.url + path);

    assert.deepEqual(missing, []);
  });
}

visit("Behind nginx, a bulk operation names the application's user", async (page) => {
  await send("PUT", "/job/shop/carts/a", { route: "work", delay_ms: 86_400_000 });
  await page.request.post(`${nginx.url}/shop/sign-in?user=operator`);
  await page.goto(`${nginx.url}/shop/admin/jobs#/jobs?db=shop&collection=carts`);
  await link(page, "carts a").waitFor();

  await bulk(page, "Cancel 1 matching");
  await confirm(page, "Cancel 1 job");

  await page.getByRole("main").getByText("operator via admin").waitFor();
});

/** @param {Page} page */
const job = (page) => page.getByRole("heading", { name: id });

/** @param {Page} page */
const hasPlainTitle = (page) => page.waitForFunction(() => document.title === "Time Machine DB");

/** @param {Page} page */
async function pause(page) {
  await job(page).waitFor();
  await page.getByTitle("Pause the updates").click();
}

/** @type {(page: Page, apiKey: string) => Promise<void>} */
async function enterWith(page, apiKey) {
  await page.goto(`${url}/console/${place}`);
  await page.getByLabel("Remember the key").check();
  await page.getByLabel("API key").fill(apiKey);
  await page.keyboard.press("Enter");
  await job(page).waitFor();
}

/** @param {Page} page */
async function enterAtIssuer(page) {
  await page.goto(`${url}/console/${place}`);
  await button(page, "Sign in with your company account").click();
  await page.getByLabel("Account").fill("operator");
  await button(page, "Continue").click();
  await job(page).waitFor();
}

/** @type {(page: Page, address: string) => Promise<void>} */
async function enterApplication(page, address) {
  await page.request.post(`${application.url}/sign-in?user=operator`);
  await page.goto(address + place);
  await job(page).waitFor();
}
