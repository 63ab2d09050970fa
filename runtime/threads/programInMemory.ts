/**
 * Runs the workers' program without a file, so that a bundle works in a container with a read-only root. A hook of
 * Node's loader supplies its text, so it finds packages and maps its stacks as a file would.
 */

/** A module that is not on the disk. */
export interface ProgramInMemory {
  /** The URL that it appears to have. */
  readonly url: string;
  readonly source: string;
}

/** Loads `workerData.program`. It is text, because a bundler would change a function. */
const LOADER = `
  const { program } = process.getBuiltinModule("node:worker_threads").workerData;
  process.getBuiltinModule("node:module").registerHooks({
    resolve: (specifier, context, next) =>
      specifier === program.url ? { url: program.url, shortCircuit: true } : next(specifier, context),
    load: (url, context, next) =>
      url === program.url ? { format: "module", source: program.source, shortCircuit: true } : next(url, context),
  });
  await import(program.url);
  //# sourceURL=riven-loader`;

export function loaderOfProgram(): URL {
  return new URL(`data:text/javascript,${encodeURIComponent(LOADER)}`);
}
