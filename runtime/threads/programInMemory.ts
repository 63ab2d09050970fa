/**
 * Runs the workers' program where no file can be written, as in a container with a read-only root. A hook of Node's
 * loader supplies its text, so it finds packages and maps its stacks as a file would. Before Node 22.15, that costs each
 * worker a further thread, so a temporary file is preferred.
 */

/** A module that is not on the disk. */
export interface ProgramInMemory {
  /** The URL that it appears to have. */
  readonly url: string;
  readonly source: string;
}

const HOOKS = `
  let program;
  const initialize = (given) => void (program = given);
  const resolve = (specifier, context, next) =>
    specifier === program.url ? { url: program.url, shortCircuit: true } : next(specifier, context);
  const load = (url, context, next) =>
    url === program.url ? { format: "module", source: program.source, shortCircuit: true } : next(url, context);`;

function asModule(text: string): URL {
  return new URL(`data:text/javascript,${encodeURIComponent(text)}`);
}

/** Returns the module that loads `workerData.program`. It is text, because a bundler would change a function. */
export function loaderOfProgram(): URL {
  const hooks = asModule(`${HOOKS} export { initialize, resolve, load };`);
  return asModule(`${HOOKS}
    const { register, registerHooks } = process.getBuiltinModule("node:module");
    initialize(process.getBuiltinModule("node:worker_threads").workerData.program);
    if (registerHooks === undefined) register(${JSON.stringify(hooks.href)}, { data: program });
    else registerHooks({ resolve, load });
    await import(program.url);
    //# sourceURL=riven-loader`);
}
