/**
 * Imports the application's modules on a worker. The worker has the application's flags and loaders, so each import
 * leads to the same code as there.
 */
import { createRequire, registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { workerData } from "node:worker_threads";
import { ownModule } from "../../plugin/loader/ownModule.ts";
import type { ApplicationModules } from "../../runtime/threads/index.ts";

export const PROGRAM = (workerData as { readonly program: ApplicationModules }).program;

/** The package holds a worker's code already linked, and the application's modules must share that copy of Riven. */
const LINKED_ENTRIES: ReadonlyMap<string, string> = new Map([
  ["riven", ownModule("tools/threads/entries/decorators")],
  ["riven/runtime", ownModule("tools/threads/entries/runtime")],
  ["riven/ahead", ownModule("tools/threads/entries/ahead")],
]);

export interface ImportedApplication {
  /** The modules that declare the roles. */
  readonly modules: readonly object[];
  /** The default export of the generated module. */
  readonly built: unknown;
}

export async function importApplication(): Promise<ImportedApplication> {
  const { modules: paths, generated, binding, predictors } = PROGRAM;
  registerHooks({
    resolve(specifier, context, next) {
      const linked = LINKED_ENTRIES.get(specifier);
      const isLinked = linked?.endsWith(".js") === true; // Riven's own repository has only sources
      return isLinked ? { url: pathToFileURL(linked).href, shortCircuit: true } : next(specifier, context);
    },
  });
  if (binding !== "none" || predictors !== undefined)
    (await import("../../plugin/loader/workerHooks.ts")).installWorkerHooks(binding, predictors);
  const modules: object[] = [];
  for (const path of paths) modules.push(await importLikeApplication(path));
  const loaded = generated === undefined ? undefined : await importLikeApplication(generated);
  return { modules, built: (loaded as { readonly default?: unknown } | undefined)?.default };
}

/** Codes of Node that say that it cannot find or read a module. The application has loaded the same ones. */
const NEEDS_LOADER = /^(?:ERR_)?MODULE_NOT_FOUND$|^ERR_(?:UNKNOWN_FILE_EXTENSION|UNSUPPORTED_\w+)$/;

async function importLikeApplication(path: string): Promise<object> {
  try {
    return (PROGRAM.isCommonJs ? createRequire(path)(path) : await import(pathToFileURL(path).href)) as object;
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
