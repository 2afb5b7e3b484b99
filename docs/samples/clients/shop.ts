import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { handleWebhook, TimeMachine } from 'time-machine-client';

const { TIME_MACHINE_URLS: urls = 'http://127.0.0.1:8001', TIME_MACHINE_KEY: apiKey, PORT: port = '5000' } = process.env;
const secret = process.env.WEBHOOK_SECRET!;
createServer(async (request, response) => {
  const reply = await handleWebhook<{ order: number }>(secret, request.headers, await buffer(request).catch(() => ''), ({ meta }) => {
    console.log(`order ${meta.order} was not paid`);
  });
  response.writeHead(reply.status, reply.headers).end(reply.body);
}).listen(Number(port), '127.0.0.1');

const jobs = new TimeMachine({ urls, apiKey, database: 'typescript-shop' });
await jobs.putRoute('shop', { webhook_url: `http://127.0.0.1:${port}/hook`, secrets: [secret] });
const paid = await jobs.schedule('payment-timeouts', { route: 'shop', delay_ms: 900_000, meta: { order: 41 } });
console.log(`cancel: ${await jobs.cancel('payment-timeouts', paid.id)}`);
await jobs.schedule('payment-timeouts', { route: 'shop', delay_ms: 1_000, meta: { order: 42 } });
