// Writes the package's version into src/version.ts. `npm version` runs it.
import { readFileSync, writeFileSync } from 'node:fs';

/** @type {{ version: string }} */
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
writeFileSync('src/version.ts', `// \`npm version\` writes this file.\nexport const version = '${version}';\n`);
