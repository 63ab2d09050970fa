/** Activates the predictors of services in a program that will host them. The verifier's programs have none. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { isTypeScriptSource } from "../loader/findAheadModules.ts";
import { buildInPlace, type InPlaceOptions, type RewrittenModule } from "../loader/rewriteInPlace.ts";

/**
 * @param folder The folder of a protocol's sources.
 * @returns the modules that change, by absolute path.
 * @throws Error with the compiler's diagnostics.
 */
export function rewritePredictors(folder: string, options: InPlaceOptions): ReadonlyMap<string, RewrittenModule> {
  const modules = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map(({ name }) => resolve(join(folder, name)))
    .filter((file) => isTypeScriptSource(file) && mayHavePredictors(readFileSync(file, "utf8")));
  const [built] = modules.length === 0 ? [] : buildInPlace({ ...options, modules, areServices: true });
  if (built === undefined) return new Map();
  if (built.errors !== "") throw new Error(`Riven has refused the predictors of a service.\n\n${built.errors}`);
  return new Map(Object.entries(built.modules).flatMap(([file, module]) => (module ? [[file, module]] : [])));
}

/** This only decides whether the compiler is asked, which then goes by symbols. */
function mayHavePredictors(text: string): boolean {
  return /^\s*(?:export\s+)?@/m.test(text) && /\bahead["']?\s*:/.test(text);
}
