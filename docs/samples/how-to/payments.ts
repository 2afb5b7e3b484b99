import { TimeMachine } from 'time-machine-client';

const { TIME_MACHINE_URLS: urls = 'http://127.0.0.1:8001', TIME_MACHINE_KEY: apiKey } = process.env;
const jobs = new TimeMachine({ urls, apiKey, database: 'typescript-how-to' });
await jobs.putRoute('timeouts', { type: 'pull', keep_delivered: true });

// Stands for your database. The first result of an order is final.
const results = new Map<number, string>();
function finish(order: number, result: string): void {
  if (!results.has(order)) results.set(order, result);
  console.log(`order ${order} is ${results.get(order)}`);
}

// Unlike schedule, set accepts the id of a finished job, so you can run this program again.
for (const order of [41, 42]) {
  await jobs.set('timeouts', { id: `order-${order}`, route: 'timeouts', delay_ms: 900_000, meta: { order } });
}
finish(41, 'paid');
console.log('cancel:', await jobs.cancel('timeouts', 'order-41'));

await jobs.run('timeouts', 'order-42'); // Skips the wait.
await jobs.work<{ order: number }>('timeouts', (job) => finish(job.meta.order, 'closed'));
