import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { patienceMs, root } from "../../../Api/Console/test/cluster.mjs";

export const installed = join(root, "artifacts/issuers");

const programs = [];

/** A child process, and all that it has printed. */
export class Program {
  output = "";
  #child;

  /**
   * @param {string} file
   * @param {string[]} args
   * @param {import("node:child_process").SpawnOptions} options
   */
  constructor(file, args, options) {
    this.#child = spawn(file, args, options);
    this.#child.stdout.on("data", (chunk) => (this.output += chunk));
    this.#child.stderr.on("data", (chunk) => (this.output += chunk));
    this.status = once(this.#child, "close").then(([status]) => status);
    programs.push(this);
  }

  /** @param {() => unknown} probe Repeated until it no longer throws. */
  async waitFor(probe) {
    const limit = AbortSignal.timeout(patienceMs);
    for (;;) {
      try {
        return await probe();
      } catch (failure) {
        assert.ok(this.#child.exitCode === null && !limit.aborted, `${failure}\n${this.output}`);
        await pause(250);
      }
    }
  }

  stop() {
    this.#child.kill("SIGKILL");
    return this.status;
  }
}

export const stopPrograms = () => Promise.all(programs.map((program) => program.stop()));

/** @returns {{ publicKey: string, privateKey: string }} */
export const createKeys = () => generateKeyPairSync("rsa", {
  modulusLength: 2048,
  publicKeyEncoding: { type: "spki", format: "pem" },
  privateKeyEncoding: { type: "pkcs8", format: "pem" },
});
