// The console inside an application: with its local node, and with a cluster behind nginx.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { findingsOf } from "./accessibility.mjs";
import { startApplication, startNginx } from "./application.mjs";
import { bulk, button, confirm, link, loaded, screenshot, show, startBrowser } from "./browser.mjs";
import { listen, patienceMs, root, startNode } from "./cluster.mjs";

const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);
const clusterKey = "a-key-for-the-mapped-console";

/** Without HTTPS, a browser sends Sec-Fetch-Site to loopback addresses, but not to this name. */
const plainHost = "shop.test";
const stops = [];
let browser, local, proxied;

before(async () => {
  browser = await startBrowser([`--host-resolver-rules=MAP ${plainHost} 127.0.0.1`]);
  stops.push(() => browser.close());
  local = await started(startApplication(port + 3));
  await started(startNode(port, { AdminKey: clusterKey }));

  // Nothing listens at the first address.
  const Urls = [port + 6, port].map((one) => `http://127.0.0.1:${one}`);
  const ofCluster = await started(startApplication(port + 4, { Urls, ApiKey: clusterKey, Database: "shop" }));
  proxied = `${(await started(startNginx(port + 5, ofCluster.url))).url}/shop`;
});

after(() => stops.reduceRight((earlier, stop) => earlier.finally(stop), Promise.resolve()));

visit("An operator runs a failed job again, and the key never reaches the browser", async ({ page, received }) => {
  await enter(page, local.url, "operator");
  await failInvoice(page, local.url, "january");

  await show(page, "now", {});
  await link(page, "Show a failed job").waitFor();
  await screenshot(page, "mapped-now");
  await link(page, "Show a failed job").click();
  await redrive(page, "january");

  await screenshot(page, "mapped-job");
  assert.deepEqual(await findingsOf(page, "job"), []);
  const key = readFileSync(join(local.directory, "jobs/key"), "utf8").trim().split(" ").at(-1);
  assert.ok(key.length > 16);
  assert.ok(!(await Promise.all(received)).join().includes(key));
});

visit("Each page in the navigation works, and nothing offers keys, nodes or other databases", async ({ page }) => {
  const refused = [];
  page.on("response", (response) => response.status() >= 400 && refused.push(response.url()));
  await enter(page, local.url, "operator", "/admin/jobs/");

  const titles = await page.locator("nav a").allTextContents();
  for (const title of titles) {
    await show(page, title.toLowerCase(), { db: "default" });
    assert.doesNotMatch(await page.locator("body").innerText(), /curl|Sign out|REST interface|Other database/);
  }

  assert.deepEqual(refused, []);
  assert.deepEqual(titles.filter((title) => ["Jobs", "Keys", "Cluster"].includes(title)), ["Jobs"]);
  for (const hash of ["#/keys", "#/jobs?db=bank"]) {
    await page.goto(`${local.url}/admin/jobs/${hash}`);
    await link(page, "Open it").click();
    await page.waitForURL(/#\/now\?db=default$/);
  }
});

visit("A read-only user sees a failed job, but cannot run it again, also with curl", async ({ page }) => {
  await enter(page, local.url, "viewer");
  await failInvoice(page, local.url, "february");
  await page.getByText("read-only", { exact: true }).waitFor();
  await screenshot(page, "mapped-read-only");
  const job = `${local.url}/admin/jobs/api/job/default/invoice/february`;

  const change = await curl(page, "POST", `${job}/redrive`);

  assert.equal(await button(page, "Redrive").count(), 0);
  assert.match(change, /read-only.* 403$/);
  assert.match(await curl(page, "GET", job), /"state":"dead".* 200$/);
  await enter(page, local.url, "operator");
  assert.match(await curl(page, "POST", `${job}/redrive`), / 200$/);
});

visit("A stranger and a customer see only the application's own pages", async ({ page }) => {
  await page.goto(`${local.url}/admin/jobs`);
  await page.waitForURL(/\/sign-in\?/);
  await page.screenshot({ path: join(root, "artifacts/console/mapped-stranger.png") });

  assert.equal(await page.locator("body").innerText(), "Please sign in.");
  for (const path of ["console.js", "api/whoami", "api/job/default"]) {
    assert.equal(await curl(page, "GET", `${local.url}/admin/jobs/${path}`), " 302");
  }
  await page.request.post(`${local.url}/sign-in?user=customer`);
  await page.goto(`${local.url}/admin/jobs`);
  assert.equal(await page.locator("body").innerText(), "Access denied.");
});

visit("When the session ends, the data disappears, and a button leads to the sign-in", async ({ page }) => {
  await enter(page, local.url, "operator");

  await page.context().clearCookies();

  await page.getByText("Your session in the application has ended.").waitFor();
  assert.equal(await page.locator("nav").count(), 0);
  assert.deepEqual(await findingsOf(page, "ended"), []);
  await page.screenshot({ path: join(root, "artifacts/console/mapped-ended.png") });
  await button(page, "Sign in again").click();
  await page.getByText("Please sign in.").waitFor();
});

visit("A user who loses the role is told so", async ({ page }) => {
  await enter(page, local.url, "operator");

  await page.request.post(`${local.url}/sign-in?user=customer`);

  await page.getByText("The application no longer lets you use the console.").waitFor();
});

for (const host of ["127.0.0.1", plainHost]) {
  visit(`A page on another port of ${host} cannot use the session`, async ({ page }) => {
    const [id, url] = [`for-${host}`, local.url.replace("127.0.0.1", host)];
    await enter(page, url, "operator");
    await failInvoice(page, url, id);
    const other = await listen((_, response) => response.setHeader("Content-Type", "text/html").end(
      `<form method=post action="${url}/admin/jobs/api/job/default/invoice/${id}/redrive"><button>Win</button>`));
    stops.push(other.stop);
    const tab = await page.context().newPage();

    await tab.goto(other.url.replace("127.0.0.1", host));
    await button(tab, "Win").click();

    await tab.getByText("The console refuses requests from other sites.").waitFor();
    await tab.close();
    await redrive(page, id);
  });
}

for (const path of ["/admin/jobs", "/admin/jobs/"]) {
  visit(`Behind nginx, ${path} reaches the job with a path as its id, while a node is down`, async ({ page }) => {
    const id = `../../../../../../../books/ü 100%${path}.png`;
    await enter(page, proxied, "operator", path);
    await failInvoice(page, proxied, id);

    await redrive(page, id);
  });
}

visit("Behind nginx, an operator runs all failed jobs of a search again", async ({ page }) => {
  await enter(page, proxied, "operator");
  for (const id of ["bulk-1", "bulk-2"]) await failInvoice(page, proxied, id);
  await show(page, "jobs", { db: "shop", id_prefix: "bulk-", state: "dead" });

  await bulk(page, "Redrive 2 matching");
  await page.getByRole("dialog").getByRole("button", { name: /^Redrive 2 / }).click();

  await page.waitForURL(/#\/operation\?/);
  await show(page, "jobs", { db: "shop", id_prefix: "bulk-", state: "delivered" });
  await page.getByText("2 jobs match").waitFor();
});

visit("Behind nginx, changes arrive while they are watched", async ({ page }) => {
  await enter(page, proxied, "viewer");
  const stream = page.waitForResponse(/\/api\/event\/shop/);
  await show(page, "jobs", { db: "shop", watch: "1" });
  const isOpen = (await stream).finished().then(() => false, () => false);

  await post(page, `${proxied}/invoices?id=watched`);

  const change = page.getByRole("region", { name: /changes/i }).getByText("watched").first().waitFor();
  assert.ok(await Promise.race([change.then(() => true), isOpen]), "The events came only when the stream ended.");
});

async function started(server) {
  stops.push(server.stop);
  await server.ready;
  return server;
}

/** `received` collects the headers and bodies of all responses but streams. */
function visit(name, body) {
  test(name, async () => {
    const context = await browser.newContext({ viewport: { width: 1280, height: 840 }, timezoneId: "Europe/Berlin" });
    context.setDefaultTimeout(patienceMs);
    const page = await context.newPage();
    const [problems, received] = [[], []];
    page.on("pageerror", (error) => problems.push(error.message));
    page.on("console", (message) => /Content Security Policy/i.test(message.text()) && problems.push(message.text()));
    page.on("requestfinished", (request) => received.push(request.response().then(textOf)));
    try {
      await body({ page, received });
      assert.deepEqual(problems, []);
    } finally {
      await Promise.allSettled(received);
      await context.close();
    }
  });
}

/** The browser discards the bodies of redirects, and of the pages that it has left. */
const textOf = async (response) => JSON.stringify(response.headers()) + await response.text().catch(() => "");

async function post(page, url) {
  const status = await page.evaluate(async (address) => (await fetch(address, { method: "POST" })).status, url);
  assert.equal(status, 200, url);
}

async function enter(page, url, user, path = "/admin/jobs") {
  await page.goto(`${url}/sign-in`);
  await post(page, `${url}/sign-in?user=${user}`);
  await page.goto(url + path);
  await page.getByText(`User: ${user}`).waitFor();
  await loaded(page);
}

/** Creates a job, and shows it when it is dead. */
async function failInvoice(page, url, id) {
  await post(page, `${url}/invoices?id=${encodeURIComponent(id)}`);
  await show(page, "job", { collection: "invoice", id });
  await page.getByRole("heading", { name: `invoice ${id} dead` }).waitFor();
}

async function redrive(page, id) {
  await button(page, "Redrive").click();
  await confirm(page, "Redrive 1 job");
  await page.getByRole("heading", { name: `invoice ${id} succeeded` }).waitFor();
}

/** Sends a request with the page's cookies. Returns the body and the status. */
async function curl(page, method, url) {
  const cookies = (await page.context().cookies()).map(({ name, value }) => `${name}=${value}`).join("; ");
  const args = ["--silent", "--noproxy", "*", "-X", method, "-H", `Cookie: ${cookies}`, "-w", " %{http_code}", url];
  return (await promisify(execFile)("curl", args)).stdout;
}
