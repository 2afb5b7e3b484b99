// Measures one workload on another system, and prints the figures as JSON. The argument is a Run in JSON.
/** @import { Backlog, Peer, Run } from './peer.js' */
import { randomUUID } from 'node:crypto';
import { createHistogram } from 'node:perf_hooks';
import { startBullMq } from './bullmq.mjs';
import { startEtcd } from './etcd.mjs';
import { startPgBoss } from './pg-boss.mjs';
import { MissingError, stopServers } from './servers.mjs';
import { Timeouts } from './timeouts.mjs';

const dayMs = 86_400_000;
const batchJobs = 1_000;
const warmUpJobsPerSecond = 3_000;

/** Returns a job like those of JobText.cs. */
function newJob() {
  const order = randomUUID().slice(4);
  return { id: randomUUID(), meta: { n: 0, order, say: 'the payment for this order is overdue' } };
}

/**
 * Each caller creates its next job when the last one is acknowledged.
 * @param {Peer} peer
 * @param {number} callerCount
 * @param {number} seconds
 */
async function measureCreates(peer, callerCount, seconds) {
  const latenciesUs = createHistogram();
  const startMs = performance.now();
  await Promise.all(Array.from({ length: callerCount }, async () => {
    do {
      const sentMs = performance.now();
      await peer.create(newJob(), Math.floor(dayMs * (1 + Math.random())));
      latenciesUs.record(Math.ceil(1_000 * (performance.now() - sentMs)));
    } while (performance.now() - startMs < 1_000 * seconds);
  }));
  return {
    'jobs/s': (1_000 * latenciesUs.count) / (performance.now() - startMs),
    'p50, ms': latenciesUs.percentile(50) / 1_000,
    'p99, ms': latenciesUs.percentile(99) / 1_000,
  };
}

/**
 * @param {Backlog} backlog
 * @param {number} count
 */
async function measureBacklog(backlog, count) {
  for (let left = count; left > 0; left -= batchJobs) {
    await backlog.store(Array.from({ length: Math.min(left, batchJobs) }, newJob));
  }
  return { 'jobs/s': (1_000 * count) / (await backlog.work(count)) };
}

/**
 * Runs the workload twice: first as a warm-up, and then for the figures.
 * @param {Peer} peer
 * @param {Run} run
 */
async function measure(peer, run) {
  if (run.timeoutMetaBytes) return new Timeouts(peer, run).measure();
  if (run.callerCount > 0) {
    await measureCreates(peer, run.callerCount, run.warmUpSeconds);
    return measureCreates(peer, run.callerCount, run.seconds);
  }
  if (!peer.backlog) throw new Error(`${run.system} has no workers.`);
  await measureBacklog(peer.backlog, Math.max(1, Math.round(warmUpJobsPerSecond * run.warmUpSeconds)));
  return measureBacklog(peer.backlog, run.backlogJobs);
}

/** @type {Run} */
const run = JSON.parse(process.argv[2]);
try {
  const peer = await { bullmq: startBullMq, 'pg-boss': startPgBoss, etcd: startEtcd }[run.system](run);
  const figures = await measure(peer, run);
  await peer.close();
  console.log(JSON.stringify({ note: peer.note, figures }));
} catch (error) {
  if (!(error instanceof MissingError)) throw error;
  console.log(JSON.stringify({ note: `It was skipped, because ${error.message}`, figures: {} }));
} finally {
  await stopServers();
}
