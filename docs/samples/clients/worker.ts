import { TimeMachine } from 'time-machine-client';

const { TIME_MACHINE_URLS: urls = 'http://127.0.0.1:8001', TIME_MACHINE_KEY: apiKey } = process.env;
const jobs = new TimeMachine({ urls, apiKey, database: 'typescript-shop' });
await jobs.putRoute('timeouts', { type: 'pull' });
await jobs.schedule('payment-timeouts', { route: 'timeouts', delay_ms: 1_000, meta: { order: 42 } });

await jobs.work<{ order: number }>('timeouts', (job) => {
  console.log(`order ${job.meta.order} was not paid`);
});
