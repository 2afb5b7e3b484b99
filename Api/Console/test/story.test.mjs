// Follows one job from its failure to its success. A real worker runs it, and the node's settings have links.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { findingsOf } from "./accessibility.mjs";
import { button, confirm, link, region, screenshot, show, signIn, startBrowser } from "./browser.mjs";
import { listen, patienceMs, root, sender, startNode } from "./cluster.mjs";

const port = Number(process.env.CONSOLE_TEST_PORT ?? 18_001);
const nodeUrl = `http://127.0.0.1:${port}`;
const key = "a-key-for-the-story";
const send = sender(nodeUrl, key);
const traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
const traceparent = `00-${traceId}-00f067aa0ba902b7-01`;
const phone = { width: 390, height: 664 };
const logNames = ["job_id", "database", "collection", "route", "worker", "start", "end", "start_ms", "end_ms"];
const stops = [];
let browser, tool;

/** Fails at its first run, with a stack on the standard error. */
const script = `
  sleep 0.2
  [ -e has-run ] && exit 0
  touch has-run
  for line in 71 58 112 40 23 96 17 64 35; do
    echo "at Shop.Mail.ReceiptSender.SendAsync(Receipt receipt) in /src/Shop/Mail/ReceiptSender.cs:line $line" >&2
  done
  echo "The mail server refused the connection." >&2
  exit 1`;

before(async () => {
  browser = await startBrowser();
  stops.push(() => browser.close());
  tool = await listen((request, response) => response.end(request.url));
  stops.push(tool.stop);
  const Logs = `${tool.url}/logs?${logNames.map((name) => `${name}={${name}}`).join("&")}`;
  const node = startNode(port, { AdminKey: key, Links: { Trace: `${tool.url}/trace/{trace_id}`, Logs } });
  stops.push(node.stop);
  await node.ready;
  await send("PUT", "/route/shop/mail", { type: "pull", keep_delivered: true, attempts_max: 1 });
  await send("PUT", "/route/shop/exports", { type: "pull", lease_ms: 600_000 });
  startWorker();
});

after(() => stops.reduceRight((earlier, stop) => earlier.finally(stop), Promise.resolve()));

visit("A job that fails and then succeeds is followed from Now to its worker and its trace", async (page) => {
  const meta = { order: 1728, customer: "lumen", total: "49.90" };
  await send("PUT", "/job/shop/receipts/receipt-1728", { route: "mail", delay_ms: 0, meta }, { traceparent });
  await region(page, "Needs attention").getByText("The mail server refused the connection.").waitFor();
  await screenshots(page, "story-now");

  await link(page, "Show a failed job").click();
  const last = region(page, "Last attempt");
  await last.getByText("ReceiptSender.cs:line 71").waitFor();
  await last.getByText("failed", { exact: true }).waitFor();
  await screenshots(page, "story-failed", async ({ height }) => {
    const data = await page.getByLabel("the data", { exact: true }).boundingBox();
    assert.ok(data.y + 40 <= height, `The job's data begins at ${data.y} pixels.`);
  });

  await button(page, "Redrive").click();
  await confirm(page, "Redrive 1 job");
  await page.getByRole("heading", { name: "receipts receipt-1728 succeeded" }).waitFor();
  assert.match(await last.textContent(), /Resultsucceeded.*Started\d{4}-.*Run time[\d.]+ m?s/);
  await page.getByRole("status").filter({ hasText: /./ }).waitFor({ state: "detached" });
  await screenshots(page, "story-succeeded");
  assert.equal(await follow(page, link(last, "Trace")), `/trace/${traceId}`);
  assert.equal(await page.getByText("webhook-id").count(), 0);

  await link(last, "shop-web-1").click();
  await page.getByRole("row", { name: /^shop-web-1 connected 2\.4\.1 .* mail 0 / }).waitFor();
  const retries = { attempts_max: 10, backoff_initial_ms: 60_000, backoff_max_ms: 3_600_000 };
  await send("PATCH", "/route/shop/mail", retries);
  await link(page, "mail").click();
  await region(page, "Settings").getByText("random, up to 1 min at first").waitFor();
  await region(page, "Settings").getByText((await send("GET", "/route/shop/mail")).gives_up.text).waitFor();
  await page.getByText(/^Run time[\d.]+ m?s median/).waitFor();
  await screenshots(page, "story-route");
});

visit("A job that was not kept still names its worker, and its link has encoded values", async (page) => {
  const [id, worker] = ["a/../b?c=1&worker=x#'(\"{route}$&é ", "//other.example/ <b>"];
  const path = `/job/shop/a%26b/${encodeURIComponent(id)}`;
  await send("PUT", path, { route: "exports", delay_ms: 0, meta: 1 });
  const [{ lease }] = await pull(worker);
  await send("POST", "/route/shop/exports/settle", { worker, jobs: [{ lease, outcome: "done" }] });
  const { at, ms } = (await send("GET", path)).last_attempt;

  await show(page, "job", { db: "shop", collection: "a&b", id });

  const last = region(page, "Last attempt");
  await link(last, worker).waitFor();
  const target = await follow(page, link(last, "Logs"));
  const [start, end] = [at - 60_000, at + ms + 60_000];
  assert.match(target, /^\/logs\?(\w+=[\w.%-]+&?)+$/);
  assert.deepEqual([...new URL(target, tool.url).searchParams.values()], [
    id, "shop", "a&b", "exports", worker, new Date(start).toISOString(), new Date(end).toISOString(),
    `${start}`, `${end}`,
  ]);
});

visit("An attempt without a value for a placeholder has no such link", async (page) => {
  await send("PUT", "/job/shop/exports/nameless", { route: "exports", delay_ms: 0, meta: 1 }, { traceparent });
  const [{ lease }] = await pull();
  await send("POST", "/route/shop/exports/settle", { jobs: [{ lease, outcome: "done" }] });

  await show(page, "job", { db: "shop", collection: "exports", id: "nameless" });

  await link(region(page, "Last attempt"), "Trace").waitFor();
  assert.equal(await link(page, "Logs").count(), 0);
  await screenshots(page, "story-not-kept");
});

visit("The list shows each worker's version during a deployment", async (page) => {
  const jobs = [1, 2, 3].map((n) => ({ id: `export-${n}`, route: "exports", delay_ms: 0 }));
  await send("POST", "/job/shop/exports/batch", jobs);
  for (const [worker, version] of [["shop-batch-1", "2.4.0"], ["shop-batch-2", "2.4.1"], ["shop-batch-2", "2.4.1"]]) {
    const leases = (await pull(worker)).map(({ lease }) => lease);
    const headers = { "Time-Machine-Worker-Version": version, "User-Agent": "shop-exporter/1.0" };
    await send("POST", "/route/shop/exports/extend", { worker, leases }, headers);
  }

  await show(page, "workers", { db: "shop", q: "shop" });

  await page.getByRole("row", { name: /^shop-batch-1 .* 2\.4\.0 .* exports 1 / }).waitFor();
  await page.getByRole("row", { name: /^shop-batch-2 .* 2\.4\.1 .* exports 2 / }).waitFor();
  await screenshots(page, "workers");
});

/** Runs a test in a browser that has signed in, and fails it if the page has had an error or a violation. */
function visit(name, run) {
  test(name, async (context) => {
    const { page, problems } = await signIn(browser, nodeUrl, key);
    context.after(() => page.context().close());
    await show(page, "now", { db: "shop" });
    await run(page);
    assert.deepEqual(problems, []);
  });
}

function startWorker() {
  const program = join(root, "artifacts/bin/TimeMachine.Cli/release/TimeMachine.Cli.dll");
  const options = ["--name", "shop-web-1", "--worker-version", "2.4.1"];
  const directory = mkdtempSync(join(tmpdir(), "time-machine-story-"));
  const settings = { TIME_MACHINE_URLS: nodeUrl, TIME_MACHINE_KEY: key, TIME_MACHINE_PROFILES: "profiles.json" };
  const worker = spawn("dotnet", [program, "work", "shop", "mail", ...options, "--", "sh", "-c", script], {
    cwd: directory,
    env: { ...process.env, ...settings },
    stdio: "ignore",
  });
  const exit = once(worker, "exit");
  stops.push(async () => {
    worker.kill();
    await exit;
    rmSync(directory, { recursive: true });
  });
}

async function pull(worker) {
  for (const deadline = AbortSignal.timeout(patienceMs); ; deadline.throwIfAborted()) {
    const { jobs } = await send("POST", "/route/shop/exports/pull", { worker });
    if (jobs.length > 0) return jobs;
  }
}

/** Clicks a link to the other tool, and returns the path and query that have arrived there. */
async function follow(page, anchor) {
  const [opened] = await Promise.all([page.context().waitForEvent("page"), anchor.click()]);
  await opened.waitForURL(`${tool.url}/**`);
  const target = await opened.locator("body").textContent();
  await opened.close();
  return target;
}

/** Checks the page and takes its picture, on a desktop and on a phone. */
async function screenshots(page, name, check) {
  const desktop = page.viewportSize();
  for (const [size, file] of [[desktop, name], [phone, `${name}-phone`]]) {
    await page.setViewportSize(size);
    await check?.(size);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), size.width, file);
    assert.deepEqual(await findingsOf(page, file), []);
    await screenshot(page, file, { isWhole: true });
  }
  await page.setViewportSize(desktop);
}
