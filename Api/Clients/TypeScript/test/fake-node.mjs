import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { TimeMachine } from '../dist/index.js';

export const jobOf = (id, fields) => ({
  lease: id, collection: 'c', id, webhook_id: id, attempt: 1, meta: 1, lease_ms: 600_000, timeout_ms: 3_600_000, ...fields,
});
export const refusal = (status, code) => Response.json({ error: 'No.', code }, { status });
export const page = (status) => new Response('<html>', { status });
export const untilAborted = (job, signal) => once(signal, 'abort').then(() => signal.throwIfAborted());
export const forever = () => new Promise(() => undefined);

/** Polls, because most conditions have no event. */
export async function until(read) {
  for (;;) {
    const value = read();
    if (value) return value;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** Stops the worker's clock, and returns a function that advances it. */
export function mockClock(t) {
  let nowMs = 1;
  t.mock.method(performance, 'now', () => nowMs);
  t.mock.method(process.hrtime, 'bigint', () => BigInt(nowMs) * 1_000_000n);
  return (ms) => (nowMs += ms);
}

/** Serves the requests of one worker. A test may prepare the next responses to each action in `script`. */
export class FakeNode {
  script = { pull: [], extend: [], settle: [] };
  bodies = { pull: [], extend: [], settle: [] };
  watches = [];
  extended = 'held';
  #jobs = [];
  #changes = new EventEmitter();

  get reports() {
    return this.bodies.settle.flatMap((body) => body.jobs);
  }

  give(...jobs) {
    this.#jobs.push(...jobs);
    this.#changes.emit('change');
  }

  reportOf(lease, index = 0) {
    return until(() => this.reports.filter((report) => report.lease === lease)[index]);
  }

  fetch = async (url, init) => {
    const action = url.split('/').at(-1);
    const body = JSON.parse(init.body);
    if (url.includes('/watch/')) {
      this.watches.push({ body, busy: new Headers(init.headers).get('time-machine-worker-busy') });
      return Response.json({ ready: this.#jobs.length > 0 ? body.routes : [], missing: [] });
    }
    this.bodies[action].push(body);
    if (this.script[action].length > 0) return this.script[action].shift();
    if (action === 'settle') return Response.json({ results: body.jobs.map(() => ({ status: 'settled' })) });
    if (action === 'extend') {
      const result = { status: this.extended, lease_ms: /held|cancelled/.test(this.extended) ? 600_000 : undefined };
      return Response.json({ results: body.leases.map(() => result) });
    }
    if (this.#jobs.length === 0) await this.#waitForJobs();
    return Response.json({ jobs: this.#jobs.splice(0, body.max) });
  };

  /** Serves on loopback, for a worker that uses its thread. Returns the address. */
  listen() {
    return listen(createServer(this.serve));
  }

  serve = async (request, response) => {
    const reply = await this.fetch(request.url, { body: await text(request) });
    response.writeHead(reply.status).end(await reply.text());
  };

  /** Runs a worker until the test ends. */
  start(t, handler, options = {}, clientOptions = { urls: 'http://a', fetch: this.fetch }) {
    const stop = new AbortController();
    const lines = [];
    const client = new TimeMachine(clientOptions);
    const onError = (line) => lines.push(line);
    const ended = client.work('r', handler, { signal: stop.signal, onError, ...options });
    const settled = Promise.allSettled([ended]);
    t.after(() => (stop.abort(), settled));
    const logged = (pattern) => until(() => lines.find((line) => pattern.test(line)));
    return { stop: () => stop.abort(), ended, lines, logged, health: () => client.workerHealth() };
  }

  #waitForJobs() {
    return new Promise((resolve) => {
      const end = () => (clearTimeout(timer), this.#changes.off('change', end), resolve());
      const timer = setTimeout(end, 50);
      this.#changes.on('change', end);
    });
  }
}

export async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  // It is never closed, because a stopping worker still needs it after its test.
  server.unref().on('connection', (socket) => socket.unref());
  return `http://127.0.0.1:${server.address().port}`;
}
