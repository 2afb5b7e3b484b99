// Calls the operations of the TypeScript client. Program.cs describes the protocol.
import { randomBytes } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';

/** @type {typeof import('../../../../Api/Clients/TypeScript/src/index.js')} */
const { TimeMachine } = await import(`${new URL('../../../../Api/Clients/TypeScript/dist/index.js', import.meta.url)}`);

/**
 * @typedef {object} Operation
 * @property {(number: number) => Promise<unknown>} call
 * @property {number} [jobCount] How many jobs a call stands for.
 * @property {() => Promise<unknown>} [begin] Runs before the clock starts.
 * @property {() => Promise<unknown>} [end]
 */

const [apiKey, urls] = process.argv.slice(2);
const route = 'work';
const dayMs = 86_400_000;
const batchJobs = 200;
const customerJobs = 5;

/** @param {number} job */
const customerOf = (job) => `customer-${Math.floor(job / customerJobs)}`;

/**
 * @param {unknown} result
 * @param {unknown} expected
 */
function expect(result, expected) {
  if (result !== expected) throw new Error(`A call returned ${result} instead of ${expected}.`);
}

/**
 * @param {InstanceType<typeof TimeMachine>} jobs
 * @param {string} name
 * @param {number} count
 * @param {string} text
 * @returns {Promise<Operation>}
 */
async function prepare(jobs, name, count, text) {
  /** @param {number} number */
  const jobOf = (number) => ({
    route,
    id: `job-${number}`,
    delay_ms: name === 'backlog' ? 0 : Math.floor(dayMs * (1 + Math.random())),
    meta: { number, text },
    ...(name === 'cancel-all' ? { tags: { customer: customerOf(number) } } : {}),
  });
  /** @type {(first: number, length: number) => Promise<unknown>} */
  const store = (first, length) => jobs.scheduleMany(route, Array.from({ length }, (_, i) => jobOf(first + i)));

  await jobs.putRoute(route, { type: 'pull' });
  if (name === 'schedule') return { call: (n) => jobs.schedule(route, jobOf(n)) };
  if (name === 'batch') return { call: (n) => store(n * batchJobs, batchJobs), jobCount: batchJobs };

  await store(0, name === 'cancel-all' ? count * customerJobs : count);
  switch (name) {
    case 'get':
      return { call: async (n) => expect((await jobs.get(route, `job-${n}`))?.id, `job-${n}`) };
    case 'cancel':
      return { call: async (n) => expect(await jobs.cancel(route, `job-${n}`), 'won') };
    case 'cancel-all':
      return { call: async (n) => expect((await jobs.cancelAll('customer', `customer-${n}`)).changed, customerJobs) };
    case 'backlog':
      return prepareBacklog(jobs);
    default:
      throw new Error(`Unknown operation: ${name}`);
  }
}

/**
 * @param {InstanceType<typeof TimeMachine>} jobs
 * @returns {Promise<Operation>}
 */
async function prepareBacklog(jobs) {
  const events = new EventEmitter();
  const stop = new AbortController();
  let handledCount = 0;
  /** @param {number} number */
  const call = async (number) => {
    while (handledCount <= number) await once(events, 'handled');
  };

  await jobs.routes().pause(route);
  const worker = jobs.work(route, () => void events.emit('handled', ++handledCount), { signal: stop.signal });
  return {
    call,
    begin: () => jobs.routes().resume(route).then(() => call(0)),
    end: () => {
      stop.abort();
      return worker;
    },
  };
}

/**
 * @param {Operation} operation
 * @param {number} count
 * @param {number} callerCount
 * @param {number} lengthMs
 */
async function run({ call, begin, jobCount = 1 }, count, callerCount, lengthMs) {
  await begin?.();
  const startMs = performance.now();
  let callCount = 0;
  await Promise.all(Array.from({ length: callerCount }, async () => {
    while (performance.now() - startMs < lengthMs && callCount * jobCount < count) await call(callCount++);
  }));
  return `${callCount * jobCount} ${(performance.now() - startMs) / 1_000}`;
}

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
for await (const line of lines) {
  const [name, database, ...numbers] = line.split(' ');
  const [count, callerCount, bytes, lengthMs] = numbers.map(Number);
  const jobs = new TimeMachine({ urls, apiKey, database });
  const operation = await prepare(jobs, name, count, randomBytes(bytes / 2).toString('hex'));
  console.log('done');
  await lines.next();
  console.log(`done ${await run(operation, count, callerCount, lengthMs)}`);
  await lines.next();
  await operation.end?.();
  console.log('done');
}
