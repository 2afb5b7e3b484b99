// Receives the reminders, verifies their signatures and drops duplicates.
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
// Your own project imports this from 'time-machine-client'.
import { verifyWebhook, WebhookError } from '../../../Api/Clients/TypeScript/dist/index.js';

const port = Number(process.env.PORT ?? 9100);
const handledIds = new Set(); // A real service keeps them in its database, so that they survive a restart.

const server = createServer(async (request, response) => {
  try {
    const { id, meta } = verifyWebhook(process.env.WEBHOOK_SECRET, request.headers, await buffer(request));
    if (!handledIds.has(id)) console.log(`remind ${meta.customer} of cart ${meta.cart}`);
    handledIds.add(id);
    response.writeHead(204).end();
  } catch (error) {
    console.error(error.message);
    response.writeHead(error instanceof WebhookError ? 401 : 500).end();
  }
});
server.listen(port, '127.0.0.1', () => console.log(`listening on http://127.0.0.1:${port}`));
