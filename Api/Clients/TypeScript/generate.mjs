// Writes src/schema.ts and src/marks.ts from the OpenAPI document. With --check, it only compares. Run it through npm.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

/** @typedef {{ $ref?: string, properties?: object, allOf?: Schema[], oneOf?: Schema[] }} Schema */
/** @typedef {{ responses: Record<string, { content: Record<string, { schema: Schema }> }> }} Operation */

const source = '../../../Api/Documents/openapi.golden.json';
const target = 'src/marks.ts';
const options = process.argv.slice(2);

/** @type {{ paths: Record<string, Record<string, Operation>>, components: { schemas: Record<string, Schema> } }} */
const { paths, components } = JSON.parse(readFileSync(source, 'utf8'));

/**
 * @param {Schema} schema
 * @returns {string[]}
 */
function fieldsOf({ $ref, properties = {}, allOf = [], oneOf = [] }) {
  if ($ref) return fieldsOf(components.schemas[$ref.slice($ref.lastIndexOf('/') + 1)]);
  return [...Object.keys(properties), ...[...allOf, ...oneOf].flatMap(fieldsOf)];
}

/**
 * Many services respond with "status" or "id", so these count only if the response has no other field.
 * @param {Operation} operation
 */
function marksOf({ responses }) {
  const [success] = Object.keys(responses).filter((status) => status.startsWith('2'));
  const fields = [...new Set(fieldsOf(responses[success].content['application/json'].schema))].sort();
  const withoutStatus = fields.filter((field) => field !== 'status');
  return [withoutStatus.filter((field) => field !== 'id'), withoutStatus].find((marks) => marks.length > 0) ?? fields;
}

const code = [
  '// Written by generate.mjs: do not edit.',
  '',
  '/** A successful response of a node has at least one of the fields of its operation. */',
  'export const responseMarks: Record<string, string[] | undefined> = {',
  ...Object.entries(paths).flatMap(([path, operations]) => Object.entries(operations).map(
    ([method, operation]) => `  "${method.toUpperCase()} ${path}": ${JSON.stringify(marksOf(operation))},`)),
  '};',
  '',
].join('\n');

execFileSync(
  'generator/node_modules/.bin/openapi-typescript',
  [source, '--default-non-nullable', 'false', '--output', 'src/schema.ts', ...options],
  { stdio: 'inherit' },
);
if (!options.includes('--check')) {
  writeFileSync(target, code);
} else if (readFileSync(target, 'utf8') !== code) {
  throw new Error(`${target} is out of date. Run 'npm run generate'.`);
}
