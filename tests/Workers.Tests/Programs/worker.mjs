// The TypeScript worker of the scenarios. ../README.md describes its variables, steps and events.
import { existsSync, writeFileSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import * as tm from '../../../Api/Clients/TypeScript/dist/index.js';

const { env } = process;
const lookEveryMs = 100;
const finish = Symbol('The job is done without its further steps.');
const leave = Symbol('The handler returns without saying that it is done.');
const print = (...words) => writeSync(1, `@${words.join(' ')}\n`);
const raise = (error) => Promise.reject(error);

class OddError extends Error {}

async function wait(gate, signal) {
  while (!existsSync(gate)) await sleep(lookEveryMs, undefined, { signal });
}

const steps = {
  pass: () => undefined,
  once(_, job) {
    if (existsSync(`${job.id}.ran`)) return finish;
    writeFileSync(`${job.id}.ran`, '');
  },
  only: (name) => (name === env.SCENARIO_NAME ? undefined : finish),
  sleep: (seconds, _, signal) => sleep(seconds * 1_000, undefined, { signal }),
  wait: (gate, _, signal) => wait(gate, signal),
  loop: (gate, _, signal) => wait(gate, signal).catch(() => leave),
  hang: (gate) => wait(gate),
  block(gate) {
    while (!existsSync(gate)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, lookEveryMs);
  },
  progress: (value, job) => job.reportProgress(JSON.parse(value)),
  fail: () => raise(new RangeError('the order has failed', { cause: new TypeError('the card was declined') })),
  odd: () => raise(Object.assign(new OddError(), { message: Object.create(null) })),
  loud: () => raise(new Error('\x01'.repeat(2_000))),
  never: () => raise(new tm.GiveUp('the order is gone')),
  later: () => raise(new tm.RetryLater(1_000)),
  postpone: () => raise(new tm.Postpone(1_000)),
  decline: () => raise(new tm.Decline()),
};

async function handle(job, signal) {
  print('began', job.id, JSON.stringify(job.progress ?? null));
  signal.addEventListener('abort', () => print('told', job.id));
  for (const [step, value] of job.meta.split(' ').map((text) => text.split(':'))) {
    const result = steps[step](value, job, signal);
    // A step that does not wait must not let other handlers begin.
    const end = result instanceof Promise ? await result : result;
    if (end === leave) return undefined;
    if (end === finish) return tm.Done;
  }
  print('finished', job.id);
  return tm.Done;
}

function watch(last) {
  const now = client.workerHealth().status === 'unhealthy' ? 'unhealthy' : 'healthy';
  if (now !== last) print('health', now);
  setTimeout(watch, 2 * lookEveryMs, now);
}

const client = new tm.TimeMachine({ urls: env.TIME_MACHINE_URLS, apiKey: env.TIME_MACHINE_KEY, database: env.SCENARIO_DATABASE });
const options = {
  name: env.SCENARIO_NAME,
  slots: Number(env.SCENARIO_SLOTS),
  stopWithinMs: env.SCENARIO_STOP_SECONDS * 1_000,
};
if (env.SCENARIO_KIND === 'TypeScriptEmbedded') {
  const stop = new AbortController();
  process.on('SIGTERM', () => stop.abort());
  Object.assign(options, { embedded: true, signal: stop.signal });
  watch();
}

await Promise.all(env.SCENARIO_ROUTES.split(',').map((route) => client.work(route, handle, options)));
// The timers of a handler that hangs would keep the process alive.
process.exit();
