/** Installs a transformation of modules in each of the forms that Node has for one. */
import { Module, registerHooks, type LoadFnOutput } from "node:module";
import { fileURLToPath } from "node:url";
import { workerData } from "node:worker_threads";

export interface LoadedModule {
  readonly text: string;
  /** As Node names it. With the ending `typescript`, Node has yet to remove the types. */
  readonly format: string;
}

/** Returns the new text of a module, or undefined if it needs no change. */
export type TransformModule = (module: LoadedModule, file: string) => string | undefined;

/** The worker of a service inherits the application's preloads, but installs the hook that its program needs. */
export function installOutsideWorkers(transform: TransformModule): void {
  if (!Object.hasOwn(Object(workerData) as object, "riven")) installHooks(transform);
}

export function installHooks(transform: TransformModule): void {
  registerHooks({ load: (url, context, next) => transformLoaded(transform, url, next(url, context)) });

  // Loaders such as ts-node compile CommonJS outside of Node's hooks. Each of them ends by calling this method.
  type Compile = (this: unknown, text: string, file: string, ...rest: unknown[]) => unknown;
  const compile = Reflect.get(Module.prototype, "_compile") as Compile;
  const transformAndCompile: Compile = function (text, file, ...rest) {
    // Node removes types in this method, and names the format.
    const [format] = rest;
    const changed = transform({ text, format: typeof format === "string" ? format : "commonjs" }, file);
    return compile.call(this, changed ?? text, file, ...rest);
  };
  Reflect.set(Module.prototype, "_compile", transformAndCompile);
}

function transformLoaded(transform: TransformModule, url: string, loaded: LoadFnOutput): LoadFnOutput {
  const { source, format } = loaded;
  // Node passes a CommonJS module without a source to its own loader.
  if (!url.startsWith("file:") || !source || !/^(?:module|commonjs)/.test(format ?? "module")) return loaded;
  const text = typeof source === "string" ? source : new TextDecoder().decode(source);
  const changed = transform({ text, format: format ?? "module" }, fileURLToPath(url));
  return changed === undefined ? loaded : { ...loaded, source: changed };
}
