/**
 * Code for other threads goes through the application's bundler, in a build of its own inside the application's. So
 * the same defines, aliases, conditions, plugins and externals apply, and the two builds share no chunk.
 */
import { basename, dirname, join } from "node:path";
import { isRivenFile, type BoundModule } from "../../loader/bindModule.ts";
import { OUTPUT_FOLDER } from "../../loader/findSources.ts";

export interface NestedJob {
  /** JavaScript without a top-level `await`. */
  readonly entry: string;
  /** The module from which the entry's imports are resolved. */
  readonly file: string;
  /** Sources that replace those on disk, by absolute path. */
  readonly texts: { readonly [file: string]: string };
  /** The names of packages to leave out, beyond the bundler's externals. */
  readonly external: readonly string[];
  /** Absent for pure functions, which are not bound. */
  readonly bind?: (code: string, file: string) => BoundModule | undefined;
}

/** One module, in the application's format. Its source map has absolute paths. */
export interface NestedOutput extends BoundModule {
  /** The ids of the modules that it holds. */
  readonly inputs: readonly string[];
}

export type NestedBuild = (job: NestedJob) => Promise<NestedOutput>;

/** Tells this plugin's hooks which build calls them, by esbuild's options or webpack's compiler. */
export const nestedJobs = new WeakMap<object, NestedJob>();

/** Tests for an import of Riven in a service's threads, which get Riven's runtime after the nested build. */
export function isJoined(job: NestedJob, specifier: string): boolean {
  return job.bind !== undefined && (isRivenFile(specifier) || /^riven(?:\/|$)/.test(specifier));
}

export function isExternal(job: NestedJob, specifier: string): boolean {
  return isJoined(job, specifier) || job.external.some((name) => `${specifier}/`.startsWith(`${name}/`));
}

/** An ES module's `require` of an external becomes a call that no later linker can follow. This module replaces it. */
export function printReexport(specifier: string): string {
  return `export * from ${JSON.stringify(specifier)};`;
}

/**
 * Generated code imports `../rates.js` for the author's `./rates.js`, which an alias of the latter would miss. Returns
 * the author's specifier for such an import, and an importer in the author's folder.
 */
export function importAsWritten(specifier: string, importer: string): readonly [string, string] | undefined {
  if (basename(dirname(importer)) !== OUTPUT_FOLDER || !specifier.startsWith("../")) return undefined;
  return [specifier.replace(/^\.(?:\.\/(?=\.\.\/))?/, ""), join(importer, "../..", basename(importer))];
}

export function withSources(map: string, rename: (source: string) => string): string {
  const parsed = JSON.parse(map) as { readonly sources: readonly string[] };
  return JSON.stringify({ ...parsed, sourceRoot: undefined, sources: parsed.sources.map(rename) });
}

export function replacedByPlugin(file: string): Error {
  return new Error(`a plugin replaces the text of ${file}, from which Riven takes the code of pure functions`);
}
