/**
 * The process that `service` and `start` run when their workers have no current program; see
 * runtime/threads/workerProgram.ts. Its argument is a `ProgramJob`. It writes progress to standard error, and the reason
 * for a failure to standard output.
 */
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { basename, dirname, extname, join, relative, resolve } from "node:path";
import { isRivenFile } from "../../plugin/loader/bindModule.ts";
import { readDigests } from "../../plugin/loader/markCurrent.ts";
import {
  describeMissingBuild,
  findChangedSource,
  findGenerated,
  findSourceRoot,
  INPUTS_FILE,
  PROGRAM_FILE,
  stampOf,
  statOf,
  withAncestors,
  type ProgramJob,
} from "../../runtime/threads/index.ts";
import { linkWorker } from "../../plugin/link/linkWorker.ts";
import { manifestIn, writeProgram as write } from "../../plugin/link/link.ts";
import { tuneV8ForShortRuns } from "../tuneV8.ts";

const EXTENSIONS = ["ts", "tsx", "mts", "cts", "js", "jsx", "mjs", "cjs", "json"];

try {
  await prepare(JSON.parse(process.argv[2] ?? "") as ProgramJob);
} catch (error) {
  process.stdout.write(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
}

async function prepare(job: ProgramJob): Promise<void> {
  const [first = ""] = job.modules;
  const mayBuild = job.content === "service" && isTypeScript(first);
  const needsBuild = mayBuild && !isBuilt(first, changedInputs(job.directory));
  if (needsBuild) await build(first);
  const isComplete = await writeProgram(job, mayBuild && !needsBuild);
  if (isComplete) return;
  await build(first);
  await writeProgram(job, false);
}

/**
 * @param mustBeAnalysed Writes nothing, and returns false, if the program has a source that the build has not seen. A
 *   new `helper.ts` beside `helper/index.ts` changes no digest.
 */
async function writeProgram(
  { modules, content, conditions, directory }: ProgramJob,
  mustBeAnalysed: boolean,
): Promise<boolean> {
  const [first = ""] = modules;
  const folders = content === "service" ? [dirname(first)] : withAncestors(dirname(first));
  const [index] = content === "roles" ? [] : folders.flatMap((folder) => findGenerated(folder, "index", first) ?? []);
  if (content !== "roles" && index === undefined) throw new Error(describeMissingBuild(first));
  // An edit of a module that only declares types changes the schema, and so needs a build too.
  const analysed = isTypeScript(first) && index !== undefined ? sourcesOf(index) : [];
  const isGenerated = (path: string): boolean => dirname(path) === dirname(index ?? "");
  const isAuthorsSource = (path: string): boolean => isTypeScript(path) && !isRivenFile(path) && !isGenerated(path);
  const isUnanalysed = (path: string): boolean => isAuthorsSource(path) && !analysed.includes(path);

  // Another process may be loading the present files. The draft is as deep as they are, so its source map fits.
  const draft = mkdtempSync(`${directory}-`);
  try {
    const begun = statSync(draft).ctimeMs;
    const candidates: string[] = [];
    const onImport = (specifier: string, folder: string): void => {
      candidates.push(...candidatesOf(specifier, folder));
    };
    const options = { outfile: join(draft, PROGRAM_FILE), conditions, onImport };
    const program = await linkWorker({ roles: modules, rewritten: index, sources: findSources(first, index) }, options);
    const bundled = program.inputs;
    if (mustBeAnalysed && bundled.some(isUnanalysed)) return false;
    write(program, options);
    const configuration = ["tsconfig.json", "package.json"].flatMap((name) => manifestIn(dirname(first), name) ?? []);
    writeStamps(join(draft, INPUTS_FILE), [...bundled, ...analysed, ...candidates, ...configuration], begun);
    for (const name of [`${PROGRAM_FILE}.map`, PROGRAM_FILE, INPUTS_FILE])
      renameSync(join(draft, name), join(directory, name));
    return true;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** A file that was saved after `begun` may have been read in its earlier version. */
function writeStamps(file: string, inputs: readonly string[], begun: number): void {
  const isSettled = (path: string): boolean => (statOf(path)?.ctimeMs ?? 0) <= begun;
  const stamps = inputs.map((path) => [path, isSettled(path) ? stampOf(path) : "unknown"]);
  writeFileSync(file, JSON.stringify(Object.fromEntries(stamps)));
}

function isTypeScript(path: string): boolean {
  return /\.[cm]?ts$/.test(path);
}

/**
 * Lists the files that decide what an import stands for, with their symbolic links unresolved. pnpm upgrades a package
 * by changing such a link, and leaves the earlier files in place.
 */
function candidatesOf(specifier: string, folder: string): readonly string[] {
  if (isBuiltin(specifier)) return [];
  if (specifier.startsWith(".")) {
    const path = resolve(folder, specifier);
    const stems = /\.[cm]?[jt]sx?$/.test(path) ? [path.replace(/\.\w+$/, "")] : [path, join(path, "index")];
    return stems.flatMap((stem) => EXTENSIONS.map((extension) => `${stem}.${extension}`));
  }
  const name = /^(?:@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? specifier;
  return withAncestors(folder).map((ancestor) => join(ancestor, "node_modules", name, "package.json"));
}

/** Reads the digests of the build to which a generated module belongs. */
function digestsOf(generated: string): ReturnType<typeof readDigests> {
  const schema = join(dirname(generated), `schema${extname(generated)}`);
  return existsSync(schema) ? readDigests(readFileSync(schema, "utf8")) : {};
}

/** Lists the absolute paths of the files from which a generated module was built. */
function sourcesOf(generated: string): readonly string[] {
  const digests = digestsOf(generated);
  const root = findSourceRoot(digests, [dirname(generated)]);
  return root === undefined ? [] : Object.keys(digests).map((file) => join(root, file));
}

/** Returns the folder from which a compiled service was built, if its sources are present and unchanged. */
function findSources(module: string, index: string | undefined): string | undefined {
  if (isTypeScript(module) || index === undefined) return undefined;
  const digests = digestsOf(index);
  const root = findSourceRoot(digests, [dirname(index)]);
  if (root === undefined || findChangedSource(digests, root) !== undefined) return undefined;
  const own = basename(module).replace(/js$/, "ts");
  const [source, another] = Object.keys(digests).filter((file) => basename(file) === own);
  return source === undefined || another !== undefined ? undefined : dirname(join(root, source));
}

/** Lists the inputs of the directory's previous program that have changed since. */
function changedInputs(directory: string): readonly string[] {
  const file = join(directory, INPUTS_FILE);
  if (!existsSync(file)) return [];
  const stamps = JSON.parse(readFileSync(file, "utf8")) as { readonly [path: string]: string };
  return Object.keys(stamps).filter((path) => stampOf(path) !== stamps[path]);
}

/**
 * Decides without the compiler, so that a deployment with a committed build starts without loading it, and a build
 * with `--no-verify` is not repeated.
 */
function isBuilt(module: string, changed: readonly string[]): boolean {
  const generated = findGenerated(dirname(module), "service", module);
  if (generated === undefined) return false;
  const sources = sourcesOf(generated);
  // The digests of a build cover only its sources, and would miss a new package or configuration.
  const isCovered = (path: string): boolean => sources.includes(path) || dirname(path) === dirname(generated);
  if (!sources.includes(module) || !changed.every(isCovered)) return false;
  const digests = digestsOf(generated);
  return findChangedSource(digests, findSourceRoot(digests, [dirname(generated)]) ?? "") === undefined;
}

/** @throws Error with the output of `riven build`, if that fails. */
async function build(module: string): Promise<void> {
  const cwd = process.cwd();
  process.stderr.write(`Building and verifying ${relative(cwd, module)}. That is needed once after each edit.\n`);
  tuneV8ForShortRuns();
  const { main } = await import("./main.ts");
  const { version } = createRequire(import.meta.url)("riven/package.json") as { readonly version: string };
  let output = "";
  const exitCode = await main(["build", dirname(module)], {
    out: (text) => (output += text),
    err: (text) => (text.startsWith("[") ? process.stderr.write(text) : (output += text)),
    cwd,
    colour: false,
    interactive: false,
    uptime: () => process.uptime(),
    version,
    importModule: () => Promise.reject(new Error("A build runs the author's modules only in the verifier.")),
    interrupted: () => new Promise(() => undefined),
  });
  if (exitCode !== 0) throw new Error(`riven build has refused ${relative(cwd, module)}.\n\n${output}`);
  // The warnings precede the verdict of the verifier. Its details are for those who run the command themselves.
  process.stderr.write(/^[^]*?^(?:partly |not )?verified: .*\n/m.exec(output)?.[0] ?? output);
}
