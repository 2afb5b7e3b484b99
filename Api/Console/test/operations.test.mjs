// Operations that do not simply run to their end, and jobs that wait for a decision.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { bulk, button, confirm, link, show } from "./browser.mjs";
import { root } from "./cluster.mjs";
import { announced, check, create, key, nodeUrl, read, send, until, visit } from "./desk.mjs";

/** Starts an operation, and waits for its end. The page reads it with `changes`, until it sends a stop. */
async function showOperation(page, db, spec, changes) {
  const { id } = await send("POST", `/operation/${db}`, { all: true, ...spec });
  const path = `/operation/${db}/${id}`;
  const ended = await until(() => send("GET", path).then((found) => found.state === "done" && found));
  let isStopSent = false;
  page.on("request", (request) => (isStopSent ||= request.url().endsWith("/stop")));
  await page.route(`**${path}`, (route) =>
    (isStopSent ? route.continue() : route.fulfill({ json: { ...ended, finished_at: undefined, ...changes } })));
  await show(page, "operation", { db, id });
  return ended;
}

visit("A stop says that its operation had already finished", "overtaken", async (page, db) => {
  await create(db, { id: "a" });
  await showOperation(page, db, { action: "cancel" }, { state: "running" });

  await button(page, "Stop").click();
  await confirm(page, "Stop");

  await announced(page, "Nothing was stopped: the operation had already finished.");
  await page.getByRole("heading", { name: "Cancel operation done" }).waitFor();
});

visit("An incomplete operation says how to complete it, and can be stopped", "half", async (page, db) => {
  await create(db, { id: "a" }, { id: "b" });
  const ended = await showOperation(page, db, { action: "move", by_ms: 1_000 }, { state: "incomplete", changed: 1 });
  await page.route("**/stop", (route) => route.fulfill({ json: { ...ended, state: "stopped" } }));

  await page.getByRole("heading", { name: "Move operation incomplete" }).waitFor();
  await page.getByText(/has not started on all vnodes.*must repeat its request/).waitFor();
  await page.getByText("A new move with this filter would also move").waitFor();
  assert.equal(await button(page, "Repeat the start").count(), 0);
  assert.equal(await page.getByRole("progressbar").getAttribute("value"), "0.5");
  await check(page, "operation-incomplete");
  await button(page, "Stop").click();
  await confirm(page, "Stop");

  await announced(page, "The operation is stopped.");
});

/** Deletes the jobs of a database, and restores them from a backup. That puts them in doubt. */
async function putInDoubt(db) {
  const directory = mkdtempSync(join(tmpdir(), "time-machine-doubts-"));
  const program = join(root, "artifacts/bin/TimeMachine.Cli/release/TimeMachine.Cli.dll");
  const env = {
    ...process.env, TIME_MACHINE_URLS: nodeUrl, TIME_MACHINE_KEY: key, TIME_MACHINE_PROFILES: join(directory, "none"),
  };
  const backup = (...words) => promisify(execFile)("dotnet", [program, "backup", ...words], { cwd: directory, env });
  try {
    await backup("create", "all.backup");
    const { id } = await send("POST", `/operation/${db}`, { action: "delete", all: true });
    await until(async () => (await send("GET", `/operation/${db}/${id}`)).state === "done");
    await backup("restore", "all.backup", "--db", db);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

visit("Jobs in doubt are counted, skipped by a wide redrive, and decided", "doubted", async (page, db) => {
  await create(db, { id: "a" }, { id: "b" }, { id: "c" });
  const { trigger_time } = await read(db, "a");
  await putInDoubt(db);

  await show(page, "jobs", { db });
  await bulk(page, "Redrive 3 matching");
  await page.getByText("This skips 3 jobs in doubt.").waitFor();
  await check(page, "doubts-skipped");
  await show(page, "now", { db });
  await link(page, "3 jobs in doubt").click();
  await link(page, "c b").click();
  await page.getByText("In doubt.", { exact: true }).waitFor();
  await check(page, "job-in-doubt");
  await button(page, "Delete").click();
  await confirm(page, "Delete 1 job");
  await show(page, "now", { db });
  await link(page, "2 jobs in doubt").click();
  await bulk(page, "Redrive 2 matching");
  await confirm(page, "Redrive 2 jobs");

  await page.getByRole("heading", { name: "Redrive operation done" }).waitFor();
  assert.partialDeepStrictEqual(await read(db, "a"), { next_attempt_at: trigger_time });
  assert.equal((await read(db, "b")).state, "cancelled");
});
