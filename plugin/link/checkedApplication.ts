/**
 * Decides, without the compiler, whether a start must search the application for settings of packages and for calls that
 * are not awaited; see frontend/checkApplication.ts. That search takes more than a second.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, relative } from "node:path";
import {
  digestOfText,
  folderWith,
  isCurrent,
  MANIFEST_FILE,
  readManifest,
  recordInputs,
} from "../../decorators/manifest.ts";
import { findSources, isTestPath, specifiersIn } from "../loader/findSources.ts";
import { dependenciesOf, readPackage } from "../loader/packageOf.ts";
import { lookupsOfFolder, lookupsOfImport } from "./lookups.ts";

/** Lists the modules of the package around a protocol's folder. */
export function applicationAround(folder: string): readonly string[] {
  return findSources(rootAround(folder));
}

export function isAmongTests(module: string): boolean {
  return isTestPath(relative(rootAround(dirname(module)), module));
}

/**
 * Records that the search has found nothing. The record has digests, so it holds in a copy of the project too.
 *
 * @param begun The time at which the search began.
 */
export function recordChecked(folder: string, begun: number): void {
  const cache = cacheOf(folder);
  if (cache === undefined) return;
  try {
    mkdirSync(cache, { recursive: true });
    writeFileSync(join(cache, MANIFEST_FILE), JSON.stringify(recordInputs(inputsOf(folder), begun, cache)));
  } catch {
    // Without a cache, the next start searches again.
  }
}

export function isChecked(folder: string): boolean {
  const cache = cacheOf(folder);
  const manifest = cache === undefined ? undefined : readManifest(cache);
  if (cache === undefined || manifest === undefined) return false;
  const isRecorded = (path: string): boolean => Object.hasOwn(manifest.inputs, relative(cache, path));
  return inputsOf(folder).every(isRecorded) && isCurrent(manifest, cache);
}

/**
 * Tests whether some modules import a package or a module of the threads, also through others. The search traces each
 * value through imports, so no other module can hold a setting or a call, or bring one into the application. A module that
 * gets the service as an argument is the exception, and must name a handler in order to call it.
 */
export function mayAffectThreads(
  modules: readonly string[],
  threads: ReadonlySet<string>,
  handlers: readonly string[],
): boolean {
  const namesHandler = (module: string): boolean =>
    readFileSync(module, "utf8")
      .split(/[^\p{ID_Continue}$]+/u)
      .some((word) => handlers.includes(word));
  if (modules.some(namesHandler)) return true;
  const reached = new Set(modules);
  for (const module of reached) {
    if (threads.has(module)) return true;
    for (const specifier of specifiersIn(readFileSync(module, "utf8"))) {
      if (isBuiltin(specifier) || specifier === "riven") continue;
      const targets = specifier.startsWith(".") ? lookupsOfImport(specifier, dirname(module)).filter(existsSync) : [];
      if (targets.length === 0) return true;
      for (const target of targets) reached.add(target);
    }
  }
  return false;
}

function inputsOf(folder: string): readonly string[] {
  const root = rootAround(folder);
  const manifest = readPackage(root);
  const packages = [...dependenciesOf(manifest), ...Object.keys(manifest.devDependencies ?? {})];
  const installed = packages.flatMap((name) => lookupsOfImport(name, root).find(existsSync) ?? []);
  return [...applicationAround(folder), ...lookupsOfFolder(folder), ...installed];
}

function rootAround(folder: string): string {
  return folderWith("package.json", folder) ?? folder;
}

function cacheOf(folder: string): string | undefined {
  const project = folderWith("node_modules", folder);
  return project && join(project, "node_modules/.cache/riven/settings", digestOfText(relative(project, folder)));
}
