// Makes the calls of scenarios.json through the TypeScript client. ScriptApplication.cs describes the lines.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { handleWebhook, TimeMachine, TimeMachineError } from '../../../../Api/Clients/TypeScript/dist/index.js';
import { parseExact, stringifyExact } from '../../../../Api/Clients/TypeScript/dist/json.js';

const [urls, database, secret] = process.argv.slice(2);
const client = new TimeMachine({ urls, database, tryTimeoutMs: 300_000, retryForMs: 300_000 });
const subjects = { routes: client.routes(), schedules: client.schedules('things'), operations: client.operations() };

function handle(meta, nominalTime) {
  if (meta.fail) throw new Error(`order ${meta.order} of ${nominalTime} has no address`);
}

function withDates(value) {
  if (typeof value === 'number' && value > 1e12) return new Date(value);
  if (Array.isArray(value)) return value.map(withDates);
  return typeof value === 'object' ? Object.fromEntries(withDates(Object.entries(value))) : value;
}

async function run({ call, args = [], take }) {
  if (call === 'work') return void client.work(args[0], (job) => handle(job.meta, job.nominal_time));
  const [method, subject] = call.replace(/_(.)/g, (_, letter) => letter.toUpperCase()).split('.').reverse();
  const result = await (subjects[subject] ?? client)[method](...(subject === 'jobs' ? ['things'] : []), ...withDates(args));
  if (!result?.[Symbol.asyncIterator]) return result;
  const items = [];
  for await (const item of result) if (items.push(item) === take) break;
  return items;
}

const recipient = createServer(async (request, response) => {
  const body = await buffer(request);
  const reply = await handleWebhook(secret, request.headers, body, (job) => handle(job.meta, job.nominalTime));
  response.writeHead(reply.status, reply.headers).end(reply.body);
}).listen(0, '127.0.0.1');
await once(recipient, 'listening');
console.log(`http://127.0.0.1:${recipient.address().port}/`);

async function outcomeOf(step) {
  if (step.together) return Promise.all(step.together.map(outcomeOf));
  try {
    return { result: await run(step) };
  } catch (error) {
    if (!(error instanceof TimeMachineError)) throw error;
    return { error: { ...error, message: error.message, may_have_taken_effect: error.mayHaveTakenEffect } };
  }
}

for await (const line of createInterface(process.stdin)) console.log(stringifyExact(await outcomeOf(parseExact(line))));
process.exit();
