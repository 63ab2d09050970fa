/** Compiles the program that worker threads run: the modules of the roles, their rewrite, and the runtime's entry. */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { isRivenFile, withInlineMap } from "../loader/bindModule.ts";
import { isTypeScriptSource } from "../loader/findAheadModules.ts";
import type { RewrittenModule } from "../loader/rewriteInPlace.ts";
import { printWorkerEntry, type WorkerEntry } from "./entries.ts";
import { isEsModule, link, type BundleOptions, type LinkedProgram } from "./link.ts";
import { PLAIN_RUNTIME } from "./plainRuntime.ts";
import { rewritePredictors } from "./rewritePredictors.ts";

export interface WorkerModules extends WorkerEntry {
  /** For compiled modules: the folder of the TypeScript sources from which those beside the roles were compiled. */
  readonly sources?: string | undefined;
}

export async function linkWorker(
  modules: WorkerModules,
  options: Pick<BundleOptions, "outfile" | "standaloneRoot" | "external" | "conditions" | "overlay">,
): Promise<LinkedProgram> {
  const { roles, sources } = modules;
  const entry = printWorkerEntry(modules);
  const sharesRuntime =
    modules.plain !== undefined && options.standaloneRoot === undefined && existsSync(PLAIN_RUNTIME.file);
  const bundle = async (replaced: ReadonlyMap<string, string>): Promise<LinkedProgram> => {
    const whole: BundleOptions = {
      ...options,
      entry,
      rewrite: (path, text) => replaced.get(path) ?? text,
      tsconfig: undefined,
      withRiven: true,
      binding: modules.plain === undefined ? "host" : "records",
    };
    const small = sharesRuntime ? await link({ ...whole, prelinked: PLAIN_RUNTIME }) : undefined;
    // An import of `riven/runtime` would give the thread a second copy of Riven.
    const hasOneRiven = small?.inputs.every((path) => path === PLAIN_RUNTIME.file || !isRivenFile(path)) === true;
    return hasOneRiven ? small : link(whole);
  };
  const folder = dirname(roles[0] ?? "");
  const external = options.standaloneRoot === undefined ? undefined : (options.external ?? []);
  const predictors = rewritePredictors(sources ?? folder, { external });
  if (sources === undefined) return bundle(new Map([...predictors].map(([path, { code }]) => [path, code])));
  const replaced = asCompiled(predictors, sources, folder);
  if (replaced.size === 0) return bundle(replaced);
  // The project's compiler may have changed the paths of imports. Those of the source then lead to other sources, or nowhere.
  const program = await bundle(replaced).catch(() => undefined);
  const inputs = program?.inputs ?? [];
  const isSameProgram = [...replaced.keys()].every((path) => inputs.includes(path)) && !inputs.some(isAuthorsSource);
  return program !== undefined && isSameProgram ? program : bundle(new Map());
}

/** Returns the JavaScript of rewritten sources, by the paths that their compiled files would have. */
function asCompiled(
  modules: ReadonlyMap<string, RewrittenModule>,
  sourceFolder: string,
  compiledFolder: string,
): ReadonlyMap<string, string> {
  return new Map(
    [...modules].map(([source, { javascript }]) => {
      const path = resolve(compiledFolder, relative(sourceFolder, source)).replace(/ts$/, "js");
      return [path, isEsModule(path) ? javascript.module : javascript.commonjs];
    }),
  );
}

function isAuthorsSource(path: string): boolean {
  return isTypeScriptSource(path) && !isRivenFile(path);
}

/**
 * Returns a program that needs no other file, in the form that `attachBuild` takes.
 *
 * @param root The folder to which the paths in its stack traces are relative.
 * @param external The packages that it loads from `node_modules` instead.
 */
export async function packWorker(modules: WorkerModules, root: string, external: readonly string[]): Promise<string> {
  const linked = await linkWorker(modules, { outfile: join(root, "worker.mjs"), standaloneRoot: root, external });
  const map = JSON.parse(linked.map) as { readonly sources: readonly string[] };
  const sources = map.sources.map((source) => `bundle:${source}`);
  return gzipSync(withInlineMap({ code: linked.code, map: JSON.stringify({ ...map, sources }) })).toString("base64");
}
