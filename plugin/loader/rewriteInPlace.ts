/**
 * Gives every integration the rewritten text of a module that has an `Ahead` handler, or one of its pure functions. A
 * child process compiles the application, so that a running program neither loads the compiler nor keeps its memory. A
 * cache keeps the result for as long as its inputs are unchanged.
 */
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, extname, join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { digestOfText, fingerprintOf, folderWith, isCurrent, type Manifest } from "../../decorators/manifest.ts";
import { withoutPreloads } from "../../decorators/nodeOptions.ts";
import {
  findAheadModules,
  importsRiven,
  isTypeScriptSource,
  mentionsAheadOrPure,
  seemsToImportAhead,
} from "./findAheadModules.ts";
import { correctImports, type ResolvedImport } from "./importsOfNode.ts";
import { overlay, overlayFile } from "./overlay.ts";
import { ownLoader, ownModule } from "./ownModule.ts";

export interface InPlaceOptions {
  /** For a cluster's bundle: the workers' programs hold their packages, except these. Otherwise they load all from disk. */
  readonly external?: readonly string[] | undefined;
  /** For a bundler, which builds each component itself, and appends the function that returns it. */
  readonly leavesUnlinked?: boolean | undefined;
  /** Present if the components must follow Node's resolution in this thread. Returns the path by which it loads a source. */
  readonly locate?: (source: string) => string;
  /** The imports that Node resolves differently from TypeScript and the linker. */
  readonly corrected?: readonly ResolvedImport[];
}

/** The pure functions of a module, with the code that they reach. */
export interface UnlinkedComponent {
  /** The module that gets the component. The workers resolve its packages from there. */
  readonly file: string;
  /** JavaScript that passes the functions to `$provide`. */
  readonly entry: string;
  /** The sliced modules, by absolute path. */
  readonly texts: { readonly [file: string]: string };
  /** Imports that the linker must follow, whatever `paths` and conditions have led to them. */
  readonly imports: readonly ResolvedImport[];
  /** The absolute paths of the files that the compiler has read. */
  readonly analysed: readonly string[];
  /** True if the application loads the packages of the module with `require`. */
  readonly isCommonJs: boolean;
}

/** The request to the child process. */
export interface InPlaceJob extends InPlaceOptions {
  /** Absolute paths of the modules that import `Ahead`. Each TypeScript project among them is an application. */
  readonly modules: readonly string[];
  /** The modules declare the services of one folder instead, whose predictors are rewritten. */
  readonly areServices?: true;
}

export interface RewrittenModule {
  /** TypeScript. */
  readonly code: string;
  readonly map: string;
  /** The same as JavaScript with a source map, for a hook that runs after the program's own loader. */
  readonly javascript: { readonly module: string; readonly commonjs: string };
  /** The imports of the project's modules in its component, as they are linked. */
  readonly imports: readonly ResolvedImport[];
  readonly unlinked?: UnlinkedComponent | undefined;
}

export interface BuiltApplication {
  /** The path of its `tsconfig.json`, or else that of its `package.json`. */
  readonly configuration: string;
  readonly root: string;
  /** The compiler's `Diagnostic`s, and their text as the command line prints it. */
  readonly diagnostics: readonly object[];
  readonly errors: string;
  readonly warnings: string;
  /** By absolute path. After an error, the modules that would be rewritten are null. */
  readonly modules: { readonly [file: string]: RewrittenModule | null };
  /** Has absolute paths. */
  readonly manifest: Manifest;
}

export interface InPlaceRewrite {
  readonly application: BuiltApplication;
  /** Undefined after an error. */
  readonly module: RewrittenModule | undefined;
}

/** A program loads its modules in a burst, and a watcher asks again after an edit. */
const SCAN_MILLISECONDS = 1000;

const BUILDER = ownModule("tools/build/inPlaceBuilder");

const scans = new Map<string, { readonly time: number; readonly modules: readonly string[] }>();
const builds = new Map<string, readonly BuiltApplication[]>();

/**
 * Returns undefined for a module that needs no change.
 *
 * @throws Error if the compiler has failed, as opposed to reporting errors.
 */
export function rewriteInPlace(source: string, path: string, options: InPlaceOptions = {}): InPlaceRewrite | undefined {
  const file = resolve(path);
  const text = overlay[file] ?? source;
  if (!isTypeScriptSource(file) || !mentionsAheadOrPure(text)) return undefined;
  // The predictor that needs a pure function may be in another package of the workspace.
  const folders = [
    folderWith("package.json", dirname(file)) ?? dirname(file),
    folderWith("package.json", process.cwd()) ?? [],
  ];
  const found = seemsToImportAhead(text) || !isBesideRole(text) ? [...new Set(folders.flat())].flatMap(scan) : [];
  const proposed = Object.keys(overlay).filter((edited) => seemsToImportAhead(overlay[edited] ?? ""));
  const modules = [...new Set([...found, ...proposed, ...(seemsToImportAhead(text) ? [file] : [])])].sort();
  if (modules.length === 0) return undefined;
  const applications = buildInPlace({ ...options, modules });
  // A workspace package may run from its sources, although the applications have seen only its declaration files.
  const isUnseen = importsRiven(text) && !applications.some(({ manifest }) => Object.hasOwn(manifest.inputs, file));
  const candidates = isUnseen ? buildInPlace({ ...options, modules: [file] }) : applications;
  const application = candidates.find((built) => Object.hasOwn(built.modules, file));
  return application && { application, module: application.modules[file] ?? undefined };
}

/** The pure functions of a role are for its front. */
function isBesideRole(text: string): boolean {
  return /^@(?:\w+\.)?Role\(/m.test(text);
}

function scan(folder: string): readonly string[] {
  // Riven's own repository is no application. Each protocol in it would otherwise wait for the samples that are.
  if (folder === resolve(BUILDER, "../../..")) return [];
  const known = scans.get(folder);
  if (known !== undefined && performance.now() - known.time < SCAN_MILLISECONDS) return known.modules;
  const modules = findAheadModules(folder);
  scans.set(folder, { time: performance.now(), modules });
  return modules;
}

export function buildInPlace(job: InPlaceJob): readonly BuiltApplication[] {
  const key = digestOfText(JSON.stringify([job, BUILDER, fingerprintOf(BUILDER)]));
  const folder = cacheFolderFor(job);
  const cache = folder && join(folder, `${key}.json`);
  const known = builds.get(key) ?? readCache(cache);
  const built = known?.every(({ manifest }) => isCurrent(manifest)) === true ? known : runBuilder(job);
  if (built !== known) writeCache(cache, built);
  builds.set(key, built);
  const { locate, corrected = [] } = job;
  const isNew = (found: ResolvedImport): boolean => !corrected.some((other) => isDeepStrictEqual(other, found));
  const imports = built.flatMap(({ modules }) => Object.values(modules).flatMap((module) => module?.imports ?? []));
  const others = locate === undefined ? [] : correctImports(imports, locate).filter(isNew);
  // A module that replaces another has imports of its own.
  return others.length === 0 ? built : buildInPlace({ ...job, corrected: [...corrected, ...others] });
}

/** The build of an overlay is removed with it. */
function cacheFolderFor({ modules }: InPlaceJob): string | undefined {
  if (overlayFile) return dirname(overlayFile);
  const packages = folderWith("node_modules", dirname(modules[0] ?? ""));
  return packages && join(packages, "node_modules", ".cache", "riven", "in-place");
}

function readCache(file: string | undefined): readonly BuiltApplication[] | undefined {
  try {
    return JSON.parse(readFileSync(file ?? "", "utf8")) as readonly BuiltApplication[];
  } catch {
    return undefined; // the first start
  }
}

function writeCache(file: string | undefined, built: readonly BuiltApplication[]): void {
  // The compiler's own sources are no inputs, so an edit of them would go unnoticed.
  if (file === undefined || extname(BUILDER) === ".ts") return;
  try {
    mkdirSync(dirname(file), { recursive: true });
    const draft = `${file}.${randomUUID()}`;
    writeFileSync(draft, JSON.stringify(built));
    renameSync(draft, file);
  } catch {
    // On a read-only file system, each start compiles.
  }
}

function runBuilder(job: InPlaceJob): readonly BuiltApplication[] {
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, [...ownLoader(), BUILDER], {
    input: JSON.stringify(job),
    env: withoutPreloads(process.env),
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const ending = signal === null ? "" : ` The compiler's process ended with ${signal}.`;
  if (status !== 0)
    throw new Error(`Riven could not compile the uses of Ahead in ${job.modules.join(", ")}.${ending}\n${stderr}`);
  return JSON.parse(stdout) as readonly BuiltApplication[];
}
