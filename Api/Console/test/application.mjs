// An application that maps the console, and nginx in front of it.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { patienceMs, root } from "./cluster.mjs";

const built = (project) => join(root, `artifacts/bin/TimeMachine.${project}/release`);

/** Starts tests/ConsoleApplication. It runs a local node, unless the settings have the addresses of a cluster. */
export function startApplication(port, settings = {}) {
  const directory = mkdtempSync(join(tmpdir(), "time-machine-application-"));
  cpSync(built("ConsoleApplication"), directory, { recursive: true });

  // The package would have copied the node to this place.
  mkdirSync(join(directory, "time-machine-node"));
  symlinkSync(built("LocalNode"), join(directory, "time-machine-node/portable"));
  const url = `http://127.0.0.1:${port}`;
  const Logging = { LogLevel: { Default: "Error" } };
  writeFileSync(join(directory, "appsettings.json"), JSON.stringify({ Urls: url, Logging, TimeMachine: settings }));
  return start("dotnet", ["TimeMachine.ConsoleApplication.dll"], directory, url);
}

/** Serves an application under /shop/ in the usual way, which decodes paths and buffers responses. Its console also
 * has the name /tasks. */
export function startNginx(port, target) {
  const directory = mkdtempSync(join(tmpdir(), "time-machine-nginx-"));
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
  writeFileSync(join(directory, "nginx.conf"), `
    daemon off; master_process off; pid nginx.pid; events {}
    http {
      access_log off; ${folders.join(" ")}
      server {
        listen 127.0.0.1:${port};
        location / { return 404; }
        location /shop/ { proxy_pass ${target}/; proxy_set_header Host $http_host; }
        location /tasks { proxy_pass ${target}/admin/jobs; proxy_set_header Host $http_host; }
      }
    }`);
  return start("nginx", ["-p", directory, "-c", "nginx.conf", "-e", "stderr"], directory, `http://127.0.0.1:${port}`);
}

function start(program, args, directory, url) {
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };
  let child, exit;
  const begin = () => {
    child = spawn(program, args, { cwd: directory, env, stdio: ["ignore", "inherit", "inherit"] });
    exit = once(child, "exit");
    return waitUntilListening(child, url);
  };
  const end = () => {
    child.kill();
    return exit;
  };
  const stop = () => end().then(() => rmSync(directory, { recursive: true }));
  return { url, directory, stop, restart: () => end().then(begin), ready: begin() };
}

async function waitUntilListening(child, url) {
  const signal = AbortSignal.timeout(patienceMs);
  while (!(await fetch(url).then(() => true, () => false))) {
    assert.equal(child.exitCode, null, `${child.spawnfile} has ended.`);
    await pause(100, undefined, { signal });
  }
}
