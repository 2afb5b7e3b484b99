// Sends the steps of operations.json through the TypeScript client. EveryOperationTests describes them.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { TimeMachine } from '../../../Api/Clients/TypeScript/dist/index.js';

const values = { url: process.argv[2], db: 'typescript' };
const { paths } = await (await fetch(`${values.url}/swagger/v1/swagger.json`)).json();
const operations = new Map(Object.entries(paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, { operationId }]) => [operationId, [method.toUpperCase(), path]])));

async function send(step) {
  const [method, path] = operations.get(step.operation);
  const client = new TimeMachine({ urls: values.url, apiKey: step.key, tryTimeoutMs: 300_000, retryForMs: 300_000 });
  const params = { path: { db: values.db, collection: 'things', id: step.id, key: step.id }, query: step.query };
  const { data } = await client.api[method](path, { params, body: step.body });
  assert.notDeepEqual(data ?? {}, {});
  return data;
}

for (const template of JSON.parse(readFileSync(new URL('operations.json', import.meta.url), 'utf8'))) {
  const step = JSON.parse(JSON.stringify(template).replace(/\$(\w+)/g, (_, name) => values[name]));
  let result = await send(step);
  while (Object.entries(step.until ?? {}).some(([field, value]) => result[field] !== value)) {
    await setTimeout(20);
    result = await send(step);
  }
  for (const [field, name] of Object.entries(step.save ?? {})) values[name] = result[field];
  console.log(`succeeded: ${step.operation}`);
}
