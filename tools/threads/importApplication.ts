/**
 * Imports the application's modules on a worker. The worker has the application's flags and loaders, so each import
 * leads to the same code as there.
 */
import { once } from "node:events";
import { createRequire } from "node:module";
import { basename, dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { parentPort, workerData, type MessagePort } from "node:worker_threads";
import { OUTPUT_FOLDER } from "../../plugin/loader/findSources.ts";
import { stemOf } from "../../plugin/loader/packageOf.ts";
import type { ApplicationModules } from "../../runtime/threads/index.ts";

/** An early worker gets its final program later; see runtime/threads/startWorker.ts. */
const data = workerData as { readonly program: ApplicationModules; readonly isEarly?: true };

export interface ImportedApplication {
  /** The modules that declare the roles. */
  readonly modules: readonly object[];
  /** The default export of the generated module. */
  readonly built: unknown;
  readonly program: ApplicationModules;
}

export async function importApplication(): Promise<ImportedApplication> {
  const { modules: paths, binding, predictors } = data.program;
  const needsHooks = binding.length > 0 || predictors !== undefined || data.program.analysed !== undefined;
  const hooks = needsHooks ? await import("../../plugin/loader/workerHooks.ts") : undefined;
  const active =
    predictors === undefined
      ? {}
      : await (await import("../../plugin/link/loadPredictors.ts")).loadPredictors(predictors);
  hooks?.installWorkerHooks(binding, active);
  const modules: object[] = [];
  for (const path of paths) modules.push(await importLikeApplication(path));
  if (data.isEarly === true) Object.assign(data, ...((await once(parentPort as MessagePort, "message")) as object[]));
  const { generated, analysed } = data.program;
  if (analysed !== undefined) await requireAnalysed([...(hooks?.loadedModules ?? [])], analysed);
  const loaded = generated === undefined ? undefined : await importLikeApplication(generated);
  if (typeof binding !== "string") await hooks?.recordVariables();
  return { modules, built: (loaded as { readonly default?: unknown } | undefined)?.default, program: data.program };
}

/** @throws Error if a condition or a loader has put a module that may keep state in place of an analysed one. */
async function requireAnalysed(loaded: readonly string[], analysed: readonly string[]): Promise<void> {
  const known = new Set(analysed.map(stemOf));
  const others = loaded.filter((path) => !known.has(stemOf(path)) && basename(dirname(path)) !== OUTPUT_FOLDER);
  if (others.length > 0) (await import("../../plugin/link/requireStateless.ts")).requireStateless(others, analysed);
}

/** Codes of Node that say that it cannot find or read a module. The application has loaded the same ones. */
const NEEDS_LOADER = /^(?:ERR_)?MODULE_NOT_FOUND$|^ERR_(?:UNKNOWN_FILE_EXTENSION|UNSUPPORTED_\w+)$/;

async function importLikeApplication(path: string): Promise<object> {
  try {
    return (data.program.isCommonJs ? createRequire(path)(path) : await import(pathToFileURL(path).href)) as object;
  } catch (cause) {
    const { name, code = "", message } = Object(cause) as NodeJS.ErrnoException;
    const isUnparsed = name === "SyntaxError" && /\.[cm]?ts$/.test(path);
    if (!isUnparsed && !NEEDS_LOADER.test(code)) throw cause;
    throw new Error(
      `A thread cannot load ${path}: ${message}\nThreads have only the loaders of the command line and of NODE_OPTIONS. ` +
        "If the application registers one in its code, name it with --import or --require instead.",
      { cause },
    );
  }
}
