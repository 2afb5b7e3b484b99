// One node accepts people of a real Glewlwyd and pods of a real Kubernetes, with the settings of the manual.
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { root, startNode } from "../../../Api/Console/test/cluster.mjs";
import { startGlewlwyd } from "./glewlwyd.mjs";
import { startKubernetes } from "./kubernetes.mjs";
import { Program, stopPrograms } from "./programs.mjs";

const port = Number(process.env.ISSUER_TEST_PORT ?? 18_101);
const loginPort = port + 9;
const nodeUrl = `http://127.0.0.1:${port}`;
const directory = mkdtempSync(join(tmpdir(), "time-machine-issuers-"));
let glewlwyd, kubernetes, node;

before(async () => {
  glewlwyd = await startGlewlwyd(directory, port + 4, loginPort);
  kubernetes = await startKubernetes(directory, port + 5);

  // The kubelet would write these two files.
  save("token", await kubernetes.createToken("jobs", "default"));
  copyFileSync(kubernetes.authorityFile, join(directory, "ca.crt"));

  const [pods] = recipe("Kubernetes").Issuers;
  const KeysFile = save("keys.json", await kubernetes.send("/openid/v1/jwks"));
  const Issuers = [
    pods,
    { Name: "outside", Issuer: pods.Issuer, Audience: "outside", KeysFile, Grants: pods.Grants },
    { ...pods, Name: "anonymous", Audience: "anonymous", TokenFile: "" },
  ];
  node = startNode(port, { ...recipe("Glewlwyd"), Issuers });
  await node.ready;
});

after(async () => {
  await node?.stop();
  await stopPrograms();
  rmSync(directory, { recursive: true });
});

test("A pod gets the grants of its namespace and of its account", async () => {
  const output = await runAsPod("key whoami -o json", 0, "shop", "time-machine");

  const { name, scopes } = JSON.parse(output);
  assert.equal(name, "oidc-pods:system:serviceaccount:shop:checkout");
  assert.deepEqual(scopes, ["read:shop", "write:shop", "work:shop"]);
});

test("A pod of another namespace, or without the audience, learns why it is refused", async () => {
  assert.match(await runAsPod("route list shop", 1, "other", "time-machine"), /kubernetes.io: {"namespace":"other"/);
  assert.match(await runAsPod("route list shop", 1, "shop"), /aud: \["https:.*with aud: "time-machine"/s);
});

test("A node outside of Kubernetes reads the keys from a file", async () => {
  assert.match(await runAsPod("key whoami", 0, "shop", "outside"), /oidc-outside:.*read:shop/s);
});

test("The default rules give no keys to a node without a token", async () => {
  const token = await kubernetes.createToken("shop", "checkout", "anonymous");

  const response = await fetch(`${nodeUrl}/whoami`, { headers: { Authorization: `Bearer ${token}` } });

  assert.equal(response.status, 503);
});

for (const command of ["login", "login --device"]) {
  test(`tm ${command} lasts across three renewals, and ends with a refused one`, async () => {
    await signIn(command, "operator");
    const tokens = new Set([expireSignIn()]);

    for (let i = 0; i < 3; i++) {
      assert.match(await outputOf(startTm("key whoami"), 0), /write:\*/);
      tokens.add(expireSignIn());
    }

    assert.equal(tokens.size, 4);
    expireSignIn({ refresh_token: "unknown" });
    assert.match(await outputOf(startTm("key whoami"), 1), /has ended. Run 'tm login'/);
  });

  test(`tm ${command} gives no scope to a person who is not on call`, async () => {
    assert.match(await signIn(command, "visitor"), /has no scope/);
  });
}

/** @param {string} heading Its settings are returned with the addresses and paths of this test. */
function recipe(heading) {
  const section = readFileSync(join(root, "docs/issuers.md"), "utf8").split(`## ${heading}\n`)[1];
  const settings = /```json(.*?)```/s.exec(section)[1]
    .replace("8400", loginPort)
    .replace("https://login.example", glewlwyd.url)
    .replace("https://kubernetes.default.svc/", `${kubernetes.url}/`)
    .replaceAll("/var/run/issuer", directory);
  return JSON.parse(`{${settings}}`);
}

/** @type {(name: string, content: string) => string} */
function save(name, content) {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

/** @param {string} line */
function startTm(line) {
  const program = join(root, "artifacts/bin/TimeMachine.Cli/release/TimeMachine.Cli.dll");
  const env = { ...process.env, BROWSER: "true", TIME_MACHINE_PROFILES: join(directory, "profiles.json") };
  const args = [program, ...line.split(" "), "--url", nodeUrl, "--retry-for", "1m"];
  return new Program("dotnet", args, { cwd: directory, env });
}

/** @type {(tm: Program, status: number) => Promise<string>} */
async function outputOf(tm, status) {
  assert.equal(await tm.status, status, `${tm.output}\n${glewlwyd.program.output.slice(-1_000)}`);
  assert.doesNotMatch(tm.output, /eyJ[\w-]+\./);
  return tm.output;
}

/** @type {(line: string, status: number, namespace: string, ...audiences: string[]) => Promise<string>} */
async function runAsPod(line, status, namespace, ...audiences) {
  save("pod", await kubernetes.createToken(namespace, "checkout", ...audiences));
  return outputOf(startTm(`${line} --token-file pod`), status);
}

/** @type {(command: string, account: string) => Promise<string>} */
async function signIn(command, account) {
  const tm = startTm(command);
  const address = await tm.waitFor(() => /\n {2}(http\S+)\n/.exec(tm.output)[1]);
  await glewlwyd.confirm(address, account);
  return outputOf(tm, 0);
}

/** @returns {string} The stored access token. */
function expireSignIn(changes = {}) {
  const [stored] = JSON.parse(readFileSync(join(directory, "profiles.sign-ins.json"), "utf8"));
  save("profiles.sign-ins.json", JSON.stringify([{ ...stored, expires_at: new Date(0), ...changes }]));
  return stored.access_token;
}
