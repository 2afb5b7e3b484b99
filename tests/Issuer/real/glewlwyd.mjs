// A Glewlwyd that is set up as its recipe says. Only the account operator is on call, and visitor is not.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createKeys, installed, Program } from "./programs.mjs";

const home = join(installed, "glewlwyd/usr");
const client_id = "time-machine-people";
const scopes = { operator: ["openid", "time-machine", "on-call"], visitor: ["openid", "time-machine"] };

/** A new database gives its administrator this password. */
const password = "password";

/** @type {(cwd: string, port: number, loginPort: number) => Promise<object>} */
export async function startGlewlwyd(cwd, port, loginPort) {
  const url = `http://127.0.0.1:${port}`;
  const input = readFileSync(join(home, "share/dbconfig-common/data/glewlwyd/install/sqlite3"));
  execFileSync("sqlite3", ["glewlwyd.db"], { cwd, input });
  mkdirSync(join(cwd, "middleware"));
  writeFileSync(join(cwd, "glewlwyd.conf"), `
    port=${port}
    bind_address="127.0.0.1"
    external_url="${url}"
    api_prefix="api"
    login_url="login.html"
    log_mode="console"
    log_level="DEBUG"
    hash_algorithm="SHA512"
    user_module_path="${home}/lib/glewlwyd/user"
    user_middleware_module_path="middleware"
    client_module_path="${home}/lib/glewlwyd/client"
    user_auth_scheme_module_path="${home}/lib/glewlwyd/scheme"
    plugin_module_path="${home}/lib/glewlwyd/plugin"
    database={ type="sqlite3"; path="glewlwyd.db"; }
  `);
  const program = new Program(join(home, "bin/glewlwyd"), ["--config-file=glewlwyd.conf"], { cwd });
  const admin = await program.waitFor(() => openSession(url, "admin"));
  await followRecipe(url, admin, loginPort);
  return { url, program, confirm: (address, account) => confirm(url, address, account) };
}

/** @type {(url: string, admin: string, loginPort: number) => Promise<void>} */
async function followRecipe(url, admin, loginPort) {
  const add = (path, body) => send("POST", `${url}/api/${path}/`, admin, body);
  const { privateKey, publicKey } = createKeys();
  const parameters = {
    "iss": `${url}/api/oidc`, "jwt-type": "rsa", "jwt-key-size": "256", "key": privateKey, "cert": publicKey,
    "auth-type-code-enabled": true, "auth-type-device-enabled": true, "auth-type-refresh-enabled": true,
    "pkce-allowed": true, "pkce-required": true,
  };
  await add("mod/plugin", { module: "oidc", name: "oidc", parameters });
  for (const name of ["time-machine", "on-call"]) {
    await add("scope", { name, password_required: true, password_max_age: 0, scheme: {} });
  }
  for (const [username, scope] of Object.entries(scopes)) {
    await add("user", { username, password, enabled: true, scope: ["g_profile", ...scope] });
  }
  await add("client", {
    client_id, enabled: true, confidential: false, scope: [],
    authorization_type: ["code", "device_authorization", "refresh_token"],
    redirect_uri: [`http://127.0.0.1:${loginPort}/signed-in`],
  });
}

/**
 * Sends the requests of Glewlwyd's sign-in page.
 * @type {(url: string, address: string, account: string) => Promise<void>}
 */
async function confirm(url, address, account) {
  const cookie = await openSession(url, account);
  await send("PUT", `${url}/api/auth/grant/${client_id}`, cookie, { scope: scopes.operator.join(" ") });
  const page = await fetch(`${address}&g_continue`, { headers: { cookie } });
  assert.match(page.url, /\/signed-in\?|deviceComplete/);
}

/** @type {(url: string, username: string) => Promise<string>} */
async function openSession(url, username) {
  const response = await send("POST", `${url}/api/auth/`, "", { username, password });
  return response.headers.get("Set-Cookie").split(";")[0];
}

/** @type {(method: string, url: string, cookie: string, body: object) => Promise<Response>} */
async function send(method, url, cookie, body) {
  const headers = { cookie, "Content-Type": "application/json" };
  const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
  assert.ok(response.ok, `${url}: ${response.status} ${await response.text()}`);
  return response;
}
