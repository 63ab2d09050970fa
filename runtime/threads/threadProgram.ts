/** The three forms of a worker's program, and the module with which a worker begins each. */

/** A linked program that is not on the disk, so that a bundle works in a container with a read-only root. */
export interface ProgramInMemory {
  /** The URL that it appears to have. */
  readonly url: string;
  readonly source: string;
}

/** The modules that the application has loaded. A worker imports them too; see tools/threads. */
export interface ApplicationModules {
  /** The path of Riven's own module that does so. */
  readonly entry: string;
  /** The paths of the modules that declare the roles. */
  readonly modules: readonly string[];
  /** The path of the build's module, unless the roles run as written. */
  readonly generated: string | undefined;
  /** A loader may give `require` other copies of the modules than `import`. */
  readonly isCommonJs: boolean;
  /** The name of a plain service. */
  readonly plain: string | undefined;
  /** With `records`, a module only makes its variables and its `#` fields known, and with a list only those variables. */
  readonly binding: "host" | "records" | readonly string[];
  /** The TypeScript modules that the build has read. Absent if no flag could lead an import to another one. */
  readonly analysed?: readonly string[] | undefined;
  /** The path of a file with the modules in which predictors are active, if there are any. */
  readonly predictors: string | undefined;
}

/** A string is the path of a linked program. */
export type ThreadProgram = string | ProgramInMemory | ApplicationModules;

/**
 * Runs the preloads, and loads `workerData.program`. It is text, because a bundler would change a function. A hook of Node's loader supplies a
 * program in memory, which then finds packages and maps its stacks as a file would.
 */
const LOADER = `
  const { program, preloads, riven } = process.getBuiltinModule("node:worker_threads").workerData;
  const { createRequire, registerHooks, setSourceMapsSupport } = process.getBuiltinModule("node:module");
  const { pathToFileURL } = process.getBuiltinModule("node:url");
  if (preloads !== undefined) {
    const [shared, parentURL] = [process.env, pathToFileURL(process.cwd() + "/").href];
    const fromDirectory = registerHooks({
      resolve: (specifier, context, next) =>
        next(specifier, context.parentURL === import.meta.url ? { ...context, parentURL } : context),
    });
    process.env = { ...riven.environment };
    let name;
    try {
      for (name of preloads.required) createRequire(parentURL)(name);
      for (name of preloads.imported) await import(name);
    } catch (cause) {
      const help = "Each thread runs the preloads again, so test isMainThread of node:worker_threads in it.";
      throw new Error("The preload " + name + " has failed on a thread. " + help + " " + cause?.message, { cause });
    }
    process.env = shared;
    fromDirectory.deregister();
  }
  if (program.entry === undefined) setSourceMapsSupport(true, { nodeModules: true });
  if (program.source !== undefined)
    registerHooks({
      resolve: (specifier, context, next) =>
        specifier === program.url ? { url: program.url, shortCircuit: true } : next(specifier, context),
      load: (url, context, next) =>
        url === program.url ? { format: "module", source: program.source, shortCircuit: true } : next(url, context),
    });
  await import(program.url ?? pathToFileURL(program.entry ?? program).href);
  //# sourceURL=riven-loader`;

export function loaderOfProgram(): URL {
  return new URL(`data:text/javascript,${encodeURIComponent(LOADER)}`);
}
