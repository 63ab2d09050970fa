/** Gives a worker the modules in which the predictors of its service are active. */
import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import { correctImports } from "../loader/importsOfNode.ts";
import type { Predictors } from "../loader/workerHooks.ts";

/** The modules that a start has prepared, with the arguments of `predictorsOfModules`. */
export interface PreparedPredictors {
  readonly folder: string;
  readonly sources: string | undefined;
  readonly modules: Predictors;
}

/** The process that prepared them had neither the application's conditions nor its loaders, so the worker checks them. */
export async function loadPredictors(file: string): Promise<Predictors> {
  const { folder, sources, modules } = JSON.parse(readFileSync(file, "utf8")) as PreparedPredictors;
  const locate = (source: string): string =>
    sources === undefined ? source : resolve(folder, relative(sources, source)).replace(/ts$/, "js");
  if (Object.values(modules).every(({ imports }) => correctImports(imports, locate).length === 0)) return modules;
  const { predictorsOfModules } = await import("./rewritePredictors.ts");
  return Object.fromEntries(predictorsOfModules(folder, sources, { locate }));
}
