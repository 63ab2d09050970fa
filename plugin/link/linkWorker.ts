/**
 * Compiles a program for worker threads that cannot import the application's modules: those of the roles, their rewrite,
 * and the runtime's entry.
 */
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { withInlineMap } from "../loader/bindModule.ts";
import { printWorkerEntry, type WorkerEntry } from "./entries.ts";
import { link, type BundleOptions, type LinkedProgram } from "./link.ts";
import { predictorsOfModules } from "./rewritePredictors.ts";

export interface WorkerModules extends WorkerEntry {
  /** For compiled modules: the folder of the TypeScript sources from which those beside the roles were compiled. */
  readonly sources?: string | undefined;
}

export function linkWorker(
  modules: WorkerModules,
  options: Pick<BundleOptions, "outfile" | "standaloneRoot" | "external" | "conditions" | "overlay">,
): Promise<LinkedProgram> {
  const external = options.standaloneRoot === undefined ? undefined : (options.external ?? []);
  const predictors = predictorsOfModules(dirname(modules.roles[0] ?? ""), modules.sources, { external });
  return link({
    ...options,
    entry: printWorkerEntry(modules),
    rewrite: (path, text) => predictors.get(path)?.code ?? text,
    tsconfig: undefined,
    withRiven: true,
    binding: modules.plain === undefined ? "host" : "records",
  });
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
