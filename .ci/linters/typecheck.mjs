// Checks the types of the given files strictly. Unlike the tsc command, it reports nothing about the files that they
// import, which may be exempt.
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const defaultConfig = fileURLToPath(new URL('tsconfig.json', import.meta.url));
const required = { strict: true, allowJs: true, checkJs: true, noEmit: true, allowNonTsExtensions: true };

/** @param {string} config */
function projectOf(config) {
  const { config: json, error } = ts.readConfigFile(config, ts.sys.readFile);
  if (error) throw new Error(`${config}: ${ts.flattenDiagnosticMessageText(error.messageText, '\n')}`);
  return ts.parseJsonConfigFileContent(json, ts.sys, dirname(config), required, config);
}

/**
 * Returns the nearest tsconfig.json if it includes the file, or else the default one.
 * @param {string} file
 */
function configOf(file) {
  const nearest = ts.findConfigFile(dirname(file), ts.sys.fileExists);
  return nearest && projectOf(nearest).fileNames.includes(file) ? nearest : defaultConfig;
}

/**
 * @param {string} config
 * @param {string[]} files
 */
function problemsOf(config, files) {
  const project = projectOf(config);
  const declarations = project.fileNames.filter((name) => name.endsWith('.d.ts') && !name.includes('node_modules'));
  const program = ts.createProgram([...files, ...declarations], project.options);
  return files.flatMap((file) => {
    const source = program.getSourceFile(file);
    if (!source) throw new Error(`TypeScript cannot read ${file}.`);
    return ts.getPreEmitDiagnostics(program, source);
  });
}

/** @type {Map<string, string[]>} */
const filesByConfig = new Map();
for (const file of process.argv.slice(2).map((name) => resolve(name))) {
  const config = configOf(file);
  filesByConfig.set(config, [...(filesByConfig.get(config) ?? []), file]);
}

const problems = [...filesByConfig].flatMap(([config, files]) => problemsOf(config, files));
process.stdout.write(ts.formatDiagnostics(problems, ts.createCompilerHost({})));
process.exitCode = problems.length === 0 ? 0 : 1;
