import { TimeMachine } from 'time-machine-client';

const { TIME_MACHINE_URLS: urls = 'http://127.0.0.1:8001', TIME_MACHINE_KEY: apiKey } = process.env;
const jobs = new TimeMachine({ urls, apiKey, database: 'typescript-flow' });
await jobs.putRoute('work', { type: 'pull' });

// The invoices of one customer run one at a time.
const invoice = { route: 'work', lane: 'customer-7', delay_ms: 0 };
await jobs.schedule('invoices', { ...invoice, meta: 'invoice for January' });
await jobs.schedule('invoices', { ...invoice, meta: 'invoice for February' });
await jobs.set('invoices', { ...invoice, id: 'march', meta: 'invoice for March' });
console.log(`cancel: ${await jobs.cancel('invoices', { id: 'march', lane: 'customer-7' })}`);
for (const lane of await jobs.listLanes()) console.log(`lane ${lane.key}: ${lane.waiting_count} waiting`);

// A document is indexed a second after its last edit, and at most a minute after the first.
for (const edit of [1, 2, 3]) {
  await jobs.debounce('index', { id: 'document-9', route: 'work', delay_ms: 1_000, meta: `edit ${edit}` }, 60_000);
}

// The nightly report waits for the office to open. If it has not succeeded after twelve hours, an alert follows.
const open = [{ days: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'], from: '09:00', to: '17:00' }];
await jobs.putRoute('office', { type: 'pull', hours: { time_zone: 'Europe/Berlin', open } });
await jobs.schedules('reports').put('nightly', {
  cron: '0 4 * * *', time_zone: 'Europe/Berlin', route: 'office', meta: 'report',
  alert: { after_ms: 12 * 3_600_000, route: 'work' },
});
for await (const schedule of jobs.listOverdueSchedules()) console.log(`${schedule.id} is overdue`);
const { routes } = await jobs.getForecast({ window_ms: 2 * 86_400_000, route: 'office' });
for (const { id, estimate } of routes) console.log(`${estimate.outside_hours} jobs will wait for ${id} to open`);

await jobs.work('work', {
  onJob: (job) => {
    console.log('running:', job.meta);
  },
  onNotification: (notification) => {
    console.log(`${notification.type} in ${notification.collection}`);
  },
});
