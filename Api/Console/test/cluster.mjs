// The processes and servers around the browser: a cluster, a recipient and a proxy.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { EventEmitter, on, once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request as forward } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";

export const root = fileURLToPath(new URL("../../..", import.meta.url));

/** Only prevents a test from waiting forever. */
export const patienceMs = 180_000;

/** Starts three nodes with `tm dev`. They use the ten ports from `port` on. */
export async function startCluster(port) {
  const directory = mkdtempSync(join(tmpdir(), "time-machine-console-"));
  const program = join(root, "artifacts/bin/TimeMachine.Cli/release/TimeMachine.Cli.dll");
  const dev = spawn("dotnet", [program, "dev", "--nodes", "3", "--port", port, "--listen-port", port + 9], {
    env: { ...process.env, TIME_MACHINE_PROFILES: join(directory, "profiles.json") },
    stdio: ["ignore", "ignore", "pipe"],
  });
  const exit = once(dev, "exit");
  let output = "";
  const { url, key } = await new Promise((resolve, reject) => {
    dev.stderr.on("data", (chunk) => {
      output += chunk;
      const ready = /API key +(?<key>\S+) .*Console +(?<url>\S+)\/console\n/s.exec(output);
      if (ready) resolve(ready.groups);
    });
    exit.then(() => reject(new Error(`tm dev has ended:\n${output}`)), reject);
  });
  const stop = async () => {
    dev.kill("SIGINT");
    await exit;
    rmSync(directory, { recursive: true });
  };
  return { url, key, stop, send: sender(url, key) };
}

/** Starts one node with the settings of two sections. It uses the three ports from `port` on. */
export function startNode(port, Api, Webhooks) {
  const directory = mkdtempSync(join(tmpdir(), "time-machine-node-"));
  const Listen = { RestPort: port, SiloPort: port + 1, GatewayPort: port + 2 };
  const TimeMachine = { Node: { Replicas: 1, AllowUnsafeDisk: true }, Listen, Api, Webhooks };
  writeFileSync(join(directory, "node.json"), JSON.stringify({ TimeMachine }));
  const program = join(root, "artifacts/bin/TimeMachine.Silo/release/TimeMachine.Silo.dll");
  const stdio = ["ignore", "ignore", "inherit"];
  const node = spawn("dotnet", [program, "--config", "node.json"], { cwd: directory, stdio });
  const exit = once(node, "exit");
  const stop = async () => {
    node.kill();
    await exit;
    rmSync(directory, { recursive: true });
  };
  return { stop, ready: waitUntilReady(node, `http://127.0.0.1:${port}`) };
}

async function waitUntilReady(node, url) {
  const signal = AbortSignal.timeout(patienceMs);
  while (!(await fetch(`${url}/readyz`).then(({ ok }) => ok, () => false))) {
    assert.equal(node.exitCode, null, "The node has ended.");
    await pause(100, undefined, { signal });
  }
}

/** Returns a function that sends a request, and returns the body of its successful response. */
export const sender = (url, key) => async (method, path, body, headers) => {
  const response = await fetch(url + path, {
    method,
    headers: { Authorization: `Bearer ${key}`, "Content-Type": "application/json", ...headers },
    body: typeof body === "string" ? body : JSON.stringify(body),
  });
  const text = await response.text();
  assert.ok(response.ok, `${method} ${path}: ${text}`);
  return JSON.parse(text);
};

export const refusalText = '{"error":"customer 7 has no e-mail address"}';
export const hostileText = "</pre><img id=injected src=x onerror=alert(1)><script>alert(2)</script>\u001b[2J\u202eexe";

const refusals = {
  v1: [404, '{"error":"Version 1 of this API was shut down. Use /v2/sms."}'],
  refuse: [422, refusalText],
  hostile: [422, hostileText],
};

/** Accepts webhooks, except those to the paths above and the first attempt of every tenth job to /flaky (500). */
export async function startRecipient() {
  const [accepted, arrivals] = [[], new EventEmitter()];
  const server = await listen((request, response) => {
    const id = decodeURIComponent(request.headers["time-machine-job"]);
    const isFlaky = request.url === "/flaky" && id.endsWith("7") && request.headers["time-machine-attempt"] === "1";
    const [status, text] = refusals[request.url.split("/")[1]] ?? [isFlaky ? 500 : 204];
    request.resume().on("end", () => {
      if (status === 204) arrivals.emit("accepted", accepted.push({ id, path: request.url, headers: request.headers }));
      response.writeHead(status).end(text);
    });
  });

  /** Waits until `count` accepted webhooks match, and returns them. */
  const waitFor = async (count, matches) => {
    const later = on(arrivals, "accepted", { signal: AbortSignal.timeout(patienceMs) });
    while (accepted.filter(matches).length < count) await later.next();
    await later.return();
    return accepted.filter(matches);
  };
  return { ...server, waitFor };
}

/** Serves a node under each prefix, and nothing outside of them. `url` has the first prefix. */
export async function startProxy(target, ...prefixes) {
  const server = await listen((request, response) => {
    const prefix = prefixes.find((one) => request.url.startsWith(`${one}/`));
    if (!prefix) return response.writeHead(404).end();
    const { method, headers } = request;
    const onward = forward(target, { path: request.url.slice(prefix.length), method, headers }, (result) => {
      response.writeHead(result.statusCode, result.headers).flushHeaders();
      result.pipe(response);
    });
    onward.on("error", () => response.destroy());
    response.on("close", () => onward.destroy());
    request.pipe(onward);
  });
  return { ...server, origin: server.url, url: server.url + prefixes[0] };
}

export async function listen(handler) {
  const server = createServer({ keepAliveTimeout: patienceMs }, handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { url: `http://127.0.0.1:${server.address().port}`, stop: () => server.close().closeAllConnections() };
}
