/**
 * Compiles a program for worker threads that cannot import the application's modules: those of the roles, their rewrite,
 * and the runtime's entry.
 */
import { dirname } from "node:path";
import { printWorkerEntry, type WorkerEntry } from "./entries.ts";
import { link, type BundleOptions, type LinkedProgram } from "./link.ts";
import { predictorsOfModules } from "./rewritePredictors.ts";

export interface WorkerModules extends WorkerEntry {
  /** For compiled modules: the folder of the TypeScript sources from which those beside the roles were compiled. */
  readonly sources?: string | undefined;
}

export function linkWorker(
  modules: WorkerModules,
  options: Pick<BundleOptions, "outfile" | "conditions" | "overlay">,
): Promise<LinkedProgram> {
  const predictors = predictorsOfModules(dirname(modules.roles[0] ?? ""), modules.sources, {});
  return link({
    ...options,
    entry: printWorkerEntry(modules),
    rewrite: (path, text) => predictors.get(path)?.code ?? text,
    tsconfig: undefined,
    withRiven: true,
    binding: modules.plain === undefined ? "host" : "records",
  });
}
