import { TimeMachine } from 'time-machine-client';

const { TIME_MACHINE_URLS: urls = 'http://127.0.0.1:8001', TIME_MACHINE_KEY: apiKey } = process.env;
const jobs = new TimeMachine({ urls, apiKey, database: 'typescript-how-to' });
await jobs.putRoute('credits', { type: 'pull', keep_delivered: true });

// An earlier version of the program called the customer "user".
type Credit = { customer: string; cents: number } | { user: string; cents: number };
await jobs.schedule('credits', { route: 'credits', delay_ms: 0, meta: { user: 'ada', cents: 500 } });

// Stands for a table whose primary key is the webhook_id. A repeat writes the same row again.
const ledger = new Map<string, { customer: string; cents: number }>();

await jobs.work<Credit>('credits', (job) => {
  const customer = 'customer' in job.meta ? job.meta.customer : job.meta.user;
  ledger.set(job.webhook_id, { customer, cents: job.meta.cents });
  if (job.attempt === 1) throw new Error('This sample fails after its work, so that the job runs again.');

  const rows = [...ledger.values()].filter((row) => row.customer === customer);
  console.log(`${customer} has ${rows.reduce((sum, row) => sum + row.cents, 0)} cents after a repeat`);
});
