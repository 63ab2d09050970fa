/** Keeps what a start has prepared for its workers in a folder, with the manifest by which a later start finds it current. */
import { existsSync, mkdtempSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { isCurrent, listChanges, MANIFEST_FILE, readManifest, recordInputs } from "../../decorators/manifest.ts";
import { isProjectModule, isRivenFile } from "../loader/bindModule.ts";
import { applicationAround, mayAffectThreads } from "./checkedApplication.ts";
import { writeProgram } from "./link.ts";
import { linkWorker, type WorkerModules } from "./linkWorker.ts";
import type { PreparedPredictors } from "./loadPredictors.ts";
import { lookupsOfFolder, lookupsOfModules } from "./lookups.ts";
import { predictorsOfModules } from "./rewritePredictors.ts";

export interface CacheOptions {
  readonly outfile: string;
  /** Present if the workers import the application's modules. It is then written in place of `outfile`, if it is needed. */
  readonly predictorsFile?: string | undefined;
  readonly conditions: readonly string[];
  /** Writes nothing if the program has a source that the build has not seen, as a new `helper.ts` beside `helper/index.ts`. */
  readonly mustBeAnalysed: boolean;
  /** The application's calls must be checked, even if the threads use no package that it could configure. */
  readonly hasCallers?: boolean;
  /** Throws if the application does not fit the threads. Returns the files that it may have read. */
  readonly checkApplication: () => Promise<readonly string[]>;
  /** Present if a plain service has been proved, and has no current build. */
  readonly proof?: ProofOfService | undefined;
  /** The texts of further files for the program's folder, by name. One without a text is removed. */
  readonly companions: { readonly [name: string]: string | undefined };
}

export interface ProofOfService {
  /** The time at which it began, and the absolute paths of the files that it has read. */
  readonly begun: number;
  readonly inputs: readonly string[];
  /** The text of the service's plain module. */
  readonly text: string;
}

/** Returns false if it has written nothing. */
export async function cacheWorker(modules: WorkerModules, settings: CacheOptions): Promise<boolean> {
  const { outfile, predictorsFile, conditions, mustBeAnalysed, hasCallers, checkApplication, proof } = settings;
  const built = modules.rewritten ?? modules.plain?.module;
  // An edit of a module that only declares types changes the schema, and so needs a build too.
  const analysed = proof?.inputs ?? (built === undefined ? [] : filesOfBuild(dirname(built)));
  const isUnanalysed = (path: string): boolean =>
    /\.[cm]?ts$/.test(path) && !isRivenFile(path) && !analysed.includes(path);
  // Another process may be loading the present files. The draft is as deep as they are, so its source map fits.
  const draft = mkdtempSync(`${dirname(outfile)}-`);
  try {
    const begun = proof?.begun ?? statSync(draft).ctimeMs;
    const name = basename(outfile);
    const overlay = proof === undefined || built === undefined ? {} : { [built]: proof.text };
    const options = { outfile: join(draft, name), conditions, overlay };
    const isLinked = predictorsFile === undefined;
    const program = isLinked ? await linkWorker(modules, options) : undefined;
    const lookups = program?.lookups ?? lookupsOfModules([...modules.roles, ...analysed]);
    const inputs = program?.inputs ?? lookups.filter(existsSync);
    if (mustBeAnalysed && inputs.some(isUnanalysed)) return false;
    if (program !== undefined) writeProgram(program, options);
    const companions = { ...settings.companions, ...(!isLinked && { [predictorsFile]: printPredictors(modules) }) };
    const configuration = [...new Set(inputs.filter(isProjectModule).map(dirname))].flatMap(lookupsOfFolder);
    const manifest = recordInputs([...inputs, ...lookups, ...configuration, ...analysed], begun);
    const application = hasCallers === true || lookups.some(isOfPackage) ? await checkApplication() : undefined;
    const { inputs: read } = recordInputs(application ?? [], begun);
    writeFileSync(join(draft, MANIFEST_FILE), JSON.stringify({ ...manifest, configuration: read }));
    const written = isLinked ? [`${name}.map`, name] : [];
    for (const [file, text] of Object.entries(companions)) {
      if (text === undefined) rmSync(join(dirname(outfile), file), { force: true });
      else writeFileSync(join(draft, file), text);
      if (text !== undefined) written.push(file);
    }
    for (const file of [...written, MANIFEST_FILE]) renameSync(join(draft, file), join(dirname(outfile), file));
    return true;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/**
 * Keeps the previous program if only the application has been edited, and returns whether it has.
 *
 * @param cache The folder of that program.
 * @param checkApplication Runs only if the edit may have added a setting or a call.
 * @param handlers The names of the service's methods.
 */
export async function keepWorker(
  cache: string,
  folder: string,
  checkApplication: () => Promise<void>,
  handlers: readonly string[],
): Promise<boolean> {
  const begun = Date.now();
  const previous = readManifest(cache);
  if (previous === undefined || !isCurrent({ ...previous, configuration: {} })) return false;
  if (mayAffectThreads(listChanges(previous, cache), new Set(Object.keys(previous.inputs)), handlers))
    await checkApplication();
  const { inputs: configuration } = recordInputs(applicationAround(folder), begun);
  const draft = join(cache, `${MANIFEST_FILE}.${String(process.pid)}`);
  writeFileSync(draft, JSON.stringify({ ...previous, configuration }));
  renameSync(draft, join(cache, MANIFEST_FILE));
  return true;
}

/**
 * Tests whether the `rewritten/` folder `output` is a current build of a module. It decides without the compiler, so
 * that a deployment starts without loading that, and a build with `--no-verify` is not repeated.
 *
 * @param cache The folder of the previous program.
 */
export function isBuilt(module: string, output: string, cache: string): boolean {
  const manifest = readManifest(output);
  const isWhole = manifest?.outputs?.every((name) => existsSync(join(output, name))) === true;
  const previous = readManifest(cache);
  // An edit of the application needs only its check.
  const changed = previous === undefined ? [] : listChanges({ ...previous, configuration: {} }, cache);
  const covered = filesOfBuild(output);
  // The manifest of a build would miss a new version of a package.
  const isCovered = (path: string): boolean => covered.includes(path) || dirname(path) === output;
  return isWhole && isCurrent(manifest, output) && [module, ...changed].every(isCovered);
}

function printPredictors({ roles: [first = ""], sources }: WorkerModules): string | undefined {
  const modules = [...predictorsOfModules(dirname(first), sources, {})];
  const needed = Object.fromEntries(modules.map(([path, { javascript, imports }]) => [path, { javascript, imports }]));
  const predictors: PreparedPredictors = { folder: dirname(first), sources, modules: needed };
  return modules.length === 0 ? undefined : JSON.stringify(predictors);
}

function isOfPackage(lookup: string): boolean {
  return basename(lookup) === "package.json" && basename(dirname(lookup)) !== "riven";
}

/** Lists the absolute paths of a build's manifest, and of the files that it names. */
function filesOfBuild(output: string): readonly string[] {
  const { inputs = {}, configuration = {}, outputs = [] } = readManifest(output) ?? {};
  const paths = [MANIFEST_FILE, ...Object.keys({ ...inputs, ...configuration }), ...outputs];
  return paths.map((path) => resolve(output, path));
}
