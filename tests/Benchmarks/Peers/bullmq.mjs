/** @import { Peer, Run, Timers } from './peer.js' */
import { once } from 'node:events';
import { findProgram, packageVersion, programVersion, startServer } from './servers.mjs';

const name = 'jobs';
const workerCount = 3;

// Higher values are slower with an empty handler.
const concurrency = 100;

/**
 * Starts one Redis that syncs each write before it responds.
 * @param {Run} run
 * @returns {Promise<Peer>}
 */
export async function startBullMq({ port, directory }) {
  const redis = findProgram('redis-server', 'redis-server');
  const note = `BullMQ ${packageVersion('bullmq')} ran on one Redis ${programVersion(redis)} with appendfsync always.`;
  const { Queue } = await import('bullmq');
  const connection = { host: '127.0.0.1', port };
  const durability = ['--appendonly', 'yes', '--appendfsync', 'always', '--save', ''];
  const address = ['--bind', connection.host, '--port', `${port}`];
  await startServer(redis, [...address, ...durability], /Ready to accept connections/, { cwd: directory });
  const queue = new Queue(name, { connection });
  return {
    note,
    create: (job, delay) => queue.add(name, job.meta, { jobId: job.id, delay }),
    backlog: {
      store: (jobs) => queue.addBulk(jobs.map((job) => ({ name, data: job.meta, opts: { jobId: job.id } }))),
      work: (count) => work(connection, count),
    },
    timers: await timersOf(queue, connection),
    close: () => queue.close(),
  };
}

/**
 * @param {import('bullmq').ConnectionOptions} connection
 * @param {number} count
 */
async function work(connection, count) {
  const { Worker } = await import('bullmq');
  const startMs = performance.now();
  const options = { connection, concurrency };
  const workers = Array.from({ length: workerCount }, () => new Worker(name, async () => undefined, options));
  let left = count;
  await new Promise((resolve, reject) => {
    for (const worker of workers) {
      worker.on('error', reject).on('failed', (_, error) => reject(error));
      worker.on('completed', () => --left === 0 && resolve(undefined));
    }
  });
  const tookMs = performance.now() - startMs;
  await Promise.all(workers.map((worker) => worker.close()));
  return tookMs;
}

/**
 * @param {import('bullmq').Queue} queue
 * @param {import('bullmq').ConnectionOptions} connection
 * @returns {Promise<Timers>}
 */
async function timersOf(queue, connection) {
  const { Job, Worker } = await import('bullmq');
  return {
    store: (timers) => queue.addBulk(
      timers.map(({ id, meta }) => ({ name, data: meta, opts: { jobId: id, delay: meta.due - Date.now() } })),
    ),
    cancel: async (id) => {
      if (await queue.remove(id) !== 1) throw new Error(`The job ${id} was not removed.`);
    },
    // Reading the job first would cost another request.
    move: (id, delayMs) => new Job(queue, name, {}, {}, id).changeDelay(delayMs),
    work: async (handle, signal) => {
      const start = () => new Worker(name, async (job) => handle(job.data), { connection, concurrency });
      const workers = Array.from({ length: workerCount }, start);
      await once(signal, 'abort');
      await Promise.all(workers.map((worker) => worker.close()));
    },
  };
}
