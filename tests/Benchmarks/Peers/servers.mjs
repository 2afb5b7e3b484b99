// Finds, starts and stops the servers of the peers.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';

const startMsMax = 60_000;
const logCharactersMax = 20_000;

/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set();

// SIGQUIT ends each of the servers at once, and PostgreSQL passes it on to its children.
const quitAll = () => running.forEach((server) => server.kill('SIGQUIT'));
process.on('exit', quitAll);
process.on('SIGTERM', () => process.exit(1));

/** A program or a package is not installed, so the measurement is skipped. */
export class MissingError extends Error {}

/**
 * @param {string} name
 * @param {string} debianPackage
 * @param {string[]} moreDirectories
 */
export function findProgram(name, debianPackage, moreDirectories = []) {
  const directories = [...(process.env.PATH ?? '').split(delimiter), ...moreDirectories];
  const path = directories.map((directory) => join(directory, name)).find(existsSync);
  if (!path) throw new MissingError(`${name} is missing. Install the package ${debianPackage}.`);
  return path;
}

/** @param {string} program */
export function programVersion(program) {
  return /\d+(\.\d+)+/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[0];
}

/** @param {string} name */
export function packageVersion(name) {
  const file = new URL(`node_modules/${name}/package.json`, import.meta.url);
  if (!existsSync(file)) throw new MissingError(`${name} is missing. Run npm ci --prefix tests/Benchmarks/Peers.`);
  return String(JSON.parse(readFileSync(file, 'utf8')).version);
}

/**
 * Starts a server, and waits until its own log says that it is ready. An open port could be another program's.
 * @param {string} program
 * @param {string[]} args
 * @param {RegExp} ready
 * @param {import('node:child_process').SpawnOptionsWithoutStdio} options
 * @returns {Promise<void>}
 */
export function startServer(program, args, ready, options) {
  const server = spawn(program, args, options);
  let log = '';
  running.add(server);
  server.on('close', (status) => {
    running.delete(server);
    if (!server.killed) throw new Error(`${program} ended with status ${status}:\n${log}`);
  });
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error(`${program} did not become ready:\n${log}`)), startMsMax).unref();
    for (const stream of [server.stdout, server.stderr]) {
      stream.on('data', (text) => {
        log = log.slice(-logCharactersMax) + text;
        if (ready.test(log)) resolve();
      });
    }
  });
}

/**
 * Returns the peak resident memory of the first server, or the present memory of all its processes if that is more.
 * Their shared pages count once (Linux).
 */
export function serverMemoryMib() {
  const [{ pid }] = running;
  const children = readdirSync('/proc').filter((id) => /^\d+$/.test(id) && numberIn(`${id}/status`, 'PPid') === pid);
  const presentKib = [`${pid}`, ...children].reduce((sum, id) => sum + numberIn(`${id}/smaps_rollup`, 'Pss'), 0);
  return Math.max(presentKib, numberIn(`${pid}/status`, 'VmHWM')) / 1_024;
}

/**
 * @param {string} file
 * @param {string} field
 */
function numberIn(file, field) {
  try {
    return Number(new RegExp(`^${field}:\\s*(\\d+)`, 'm').exec(readFileSync(join('/proc', file), 'utf8'))?.[1] ?? 0);
  } catch (error) {
    // The process has just ended.
    if (error instanceof Error && /ENOENT|ESRCH/.test(error.message)) return 0;
    throw error;
  }
}

/** Ends all servers, and waits for them and their children. */
export async function stopServers() {
  quitAll();
  await Promise.all([...running].map((server) => once(server, 'close')));
}
