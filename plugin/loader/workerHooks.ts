/** The module hook of a worker that imports the application's modules. It gets each after the application's loaders. */
import { createRequire } from "node:module";
import type * as esbuild from "esbuild";
import { bindModule, isProjectModule, withInlineMap } from "./bindModule.ts";
import { exposeVariables } from "./exposeVariables.ts";
import { installHooks } from "./installHooks.ts";
import type { RewrittenModule } from "./rewriteInPlace.ts";

export { recordVariables } from "./exposeVariables.ts";

/** The modules in which the predictors of a service are active, by the paths that Node loads. */
export type Predictors = { readonly [path: string]: Pick<RewrittenModule, "javascript" | "imports"> };

/** The paths of the project's modules that the hook has seen. */
export const loadedModules = new Set<string>();

/** @param binding A list has the names of the variables that the modules must make known. */
export function installWorkerHooks(binding: "host" | "records" | readonly string[], predictors: Predictors): void {
  installHooks(({ text, format }, file) => {
    if (!isProjectModule(file)) return undefined;
    // tsx appends a query to the name of a CommonJS module that an ES module imports.
    const path = file.replace(/(?:\?|%3F)tsx-.*$/, "");
    const forms = predictors[path]?.javascript;
    loadedModules.add(path);
    const rewritten = forms?.[format.startsWith("module") ? "module" : "commonjs"];
    if (typeof binding !== "string") return exposeVariables({ text: rewritten ?? text, format }, binding) ?? rewritten;
    const hasTypes = rewritten === undefined && format.endsWith("typescript");
    const compiler = hasTypes && { buildSync: (createRequire(import.meta.url)("esbuild") as typeof esbuild).buildSync };
    const bound = bindModule(rewritten ?? text, file, { ...compiler, onlyRecords: binding === "records" });
    return bound === undefined ? rewritten : withInlineMap(bound);
  });
}
