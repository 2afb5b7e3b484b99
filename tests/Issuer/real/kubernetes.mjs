// A kube-apiserver with its default rules.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createKeys, installed, Program } from "./programs.mjs";

/**
 * @param {string} cwd The directory for its files.
 * @param {number} port The first of three ports.
 */
export async function startKubernetes(cwd, port) {
  const url = `https://127.0.0.1:${port}`;
  const authorityFile = join(cwd, "certs/apiserver.crt");
  const admin = randomUUID();
  writeFileSync(join(cwd, "users.csv"), `${admin},admin,admin,system:masters\n`);
  writeFileSync(join(cwd, "accounts.key"), createKeys().privateKey);
  const api = new Program(join(installed, "bin/kube-apiserver"), [
    `--etcd-servers=${await startEtcd(cwd, port + 1)}`,
    `--secure-port=${port}`, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--cert-dir=certs",
    "--endpoint-reconciler-type=none", "--token-auth-file=users.csv", "--authorization-mode=Node,RBAC",
    "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
    "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
  ], { cwd });

  /** @type {(path: string, body?: object) => Promise<string>} */
  const send = async (path, body) => {
    const headers = { "Authorization": `Bearer ${admin}`, "Content-Type": "application/json" };
    const sent = request(url + path, { method: body ? "POST" : "GET", headers, ca: readFileSync(authorityFile) });
    const [response] = await once(sent.end(JSON.stringify(body)), "response");
    const content = await text(response);

    // After a conflict, the object exists.
    assert.ok([200, 201, 409].includes(response.statusCode), content);
    return content;
  };

  /** @type {(namespace: string, name: string, ...audiences: string[]) => Promise<string>} */
  const createToken = async (namespace, name, ...audiences) => {
    const accounts = `/api/v1/namespaces/${namespace}/serviceaccounts`;
    await send("/api/v1/namespaces", { metadata: { name: namespace } });
    await send(accounts, { metadata: { name } });
    return JSON.parse(await send(`${accounts}/${name}/token`, { spec: { audiences } })).status.token;
  };
  await api.waitFor(() => send("/readyz"));
  return { url, authorityFile, send, createToken };
}

/** @type {(cwd: string, port: number) => Promise<string>} */
async function startEtcd(cwd, port) {
  const url = `http://127.0.0.1:${port}`;
  const peer = `http://127.0.0.1:${port + 1}`;
  const etcd = new Program(join(installed, "bin/etcd"), [
    "--unsafe-no-fsync", `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`, `--initial-cluster=default=${peer}`,
  ], { cwd });
  await etcd.waitFor(() => fetch(`${url}/health`));
  return url;
}
