import { TimeMachine } from 'time-machine-client';

const { TIME_MACHINE_URLS: urls = 'http://127.0.0.1:8001', TIME_MACHINE_KEY: apiKey } = process.env;
const jobs = new TimeMachine({ urls, apiKey, database: 'typescript-how-to' });
await jobs.putRoute('reports', { type: 'pull', keep_delivered: true });

const schedule = await jobs.schedules('reports').put('ada', {
  cron: '0 9 * * *', time_zone: 'Asia/Tokyo', route: 'reports', meta: { customer: 'ada' },
});
console.log(schedule.description);

await jobs.schedules('reports').run('ada'); // An extra report, now.
await jobs.work<{ customer: string }>('reports', (job) => {
  const time = new Date(job.nominal_time ?? job.trigger_time);
  console.log(`report for ${job.meta.customer} as of ${time.toISOString()}`);
});
