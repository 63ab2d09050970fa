/** Activates the predictors of services in a program that will host them. The verifier's programs have none. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { parseModule } from "../loader/binding/syntax.ts";
import { isTypeScriptSource } from "../loader/findAheadModules.ts";
import { specifiersIn } from "../loader/findSources.ts";
import { buildInPlace, type InPlaceOptions, type RewrittenModule } from "../loader/rewriteInPlace.ts";
import { isEsModule } from "./link.ts";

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

/**
 * Like {@link rewritePredictors}, for the modules that a program has loaded.
 *
 * @param sources For compiled modules: the folder of the TypeScript from which those in `folder` were compiled.
 */
export function predictorsOfModules(
  folder: string,
  sources: string | undefined,
  options: InPlaceOptions,
): ReadonlyMap<string, RewrittenModule> {
  const modules = rewritePredictors(sources ?? folder, options);
  if (sources === undefined) return modules;
  const compiled = [...modules].map(([source, module]): [string, RewrittenModule] => {
    const path = resolve(folder, relative(sources, source)).replace(/ts$/, "js");
    return [path, { ...module, code: module.javascript[isEsModule(path) ? "module" : "commonjs"] }];
  });
  return new Map(compiled.every(([path, { javascript }]) => importsAlike(javascript.module, path)) ? compiled : []);
}

/** The project's compiler may have changed the paths of imports. Those of the source then lead to other sources, or nowhere. */
function importsAlike(rewritten: string, compiled: string): boolean {
  if (!existsSync(compiled)) return false;
  const known = new Set([...specifiersIn(readFileSync(compiled, "utf8")), "riven/ahead"]);
  return (parseModule(rewritten) ?? []).every(
    ({ node, key }) => key !== "source" || node.type !== "StringLiteral" || known.has(node.value),
  );
}

/** This only decides whether the compiler is asked, which then goes by symbols. */
function mayHavePredictors(text: string): boolean {
  return /^\s*(?:export\s+)?@/m.test(text) && /\bahead["']?\s*:/.test(text);
}
