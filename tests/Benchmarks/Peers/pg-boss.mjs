/** @import { Peer, Run, Timers } from './peer.js' */
import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { findProgram, packageVersion, programVersion, startServer } from './servers.mjs';

const name = 'jobs';
const host = '127.0.0.1';
const user = 'benchmark';
const debianVersions = '/usr/lib/postgresql';
const nobody = 65_534;
const workerCount = 3;
const batchSize = 1_000;
const pollMs = 50;

/**
 * Starts one PostgreSQL, which syncs each commit by default.
 * @param {Run} run
 * @returns {Promise<Peer>}
 */
export async function startPgBoss(run) {
  const version = packageVersion('pg-boss');
  const { PgBoss } = await import('pg-boss');
  const serverVersion = await startPostgres(run);
  const boss = new PgBoss({ host, port: run.port, user, database: 'postgres', max: 32 });
  await boss.start();
  await boss.createQueue(name);
  return {
    note: `pg-boss ${version} ran on one PostgreSQL ${serverVersion} with synchronous commits and 32 connections.`,
    create: (job, delayMs) => boss.send(name, job.meta, { id: job.id, startAfter: new Date(Date.now() + delayMs) }),
    backlog: {
      store: (jobs) => boss.insert(name, jobs.map((job) => ({ id: job.id, data: job.meta }))),
      work: (count) => work(boss, count),
    },
    timers: timersOf(boss),
    close: () => boss.stop(),
  };
}

/**
 * Starts the server, and returns its version.
 * @param {Run} run
 */
async function startPostgres({ port, directory }) {
  const versions = existsSync(debianVersions) ? readdirSync(debianVersions).reverse() : [];
  const initdb = findProgram('initdb', 'postgresql', versions.map((version) => join(debianVersions, version, 'bin')));

  // PostgreSQL does not run as root.
  const isRoot = process.getuid?.() === 0;
  if (isRoot) chownSync(directory, nobody, nobody);
  const options = { cwd: directory, env: { LC_ALL: 'C' }, ...(isRoot ? { uid: nobody, gid: nobody } : {}) };
  execFileSync(initdb, ['-D', 'data', '-U', user, '--auth=trust', '--encoding=UTF8', '--no-sync'], options);
  const args = ['-D', 'data', '-h', host, '-p', `${port}`, '-k', '', '--shared_buffers=1GB', '--work_mem=64MB'];
  await startServer(join(dirname(initdb), 'postgres'), args, /ready to accept connections/, options);
  return programVersion(initdb);
}

/**
 * Fetches batches without a pause, because the polling interval of `boss.work` would limit the rate.
 * @param {import('pg-boss').PgBoss} boss
 * @param {number} count
 */
async function work(boss, count) {
  // A database that has run for longer would have statistics for its planner.
  await boss.getDb().executeSql('ANALYZE', []);
  const startMs = performance.now();
  let left = count;
  await Promise.all(Array.from({ length: workerCount }, async () => {
    while (left > 0) {
      const jobs = await boss.fetch(name, { batchSize });
      left -= jobs.length;
      if (jobs.length > 0) await boss.complete(name, jobs.map((job) => job.id));
    }
  }));
  return performance.now() - startMs;
}

/**
 * @param {import('pg-boss').PgBoss} boss
 * @returns {Timers}
 */
function timersOf(boss) {
  return {
    store: (timers) => boss.insert(
      name,
      timers.map(({ id, meta }) => ({ id, data: meta, startAfter: new Date(meta.due) })),
    ),
    prepare: () => boss.getDb().executeSql('ANALYZE', []),
    cancel: (id) => boss.cancel(name, id),
    move: async (id, delayMs) => {
      const { updated } = await boss.update(name, undefined, { id, startAfter: new Date(Date.now() + delayMs) });
      if (updated !== 1) throw new Error(`The job ${id} was not moved.`);
    },
    work: async (handle, signal) => {
      while (!signal.aborted) {
        const jobs = await boss.fetch(name, { batchSize });
        jobs.forEach((job) => handle(job.data));
        if (jobs.length > 0) await boss.complete(name, jobs.map((job) => job.id));
        if (jobs.length < batchSize) await setTimeout(pollMs);
      }
    },
  };
}
