/**
 * Finds the modules that may use `Ahead`, by their text and without the compiler. That only decides whether the
 * compiler is asked, which then goes by symbols.
 */
import { readFileSync } from "node:fs";
import { findSources } from "./findSources.ts";

const SOURCE = /(?<!\.d)\.(?:[cm]?ts|tsx)$/;

export function isTypeScriptSource(file: string): boolean {
  return SOURCE.test(file) && !/[\\/]node_modules[\\/]/.test(file);
}

export function importsRiven(text: string): boolean {
  return /\bfrom\s*["']riven["']/.test(text);
}

export function seemsToImportAhead(text: string): boolean {
  return /\bAhead\b/.test(text) && importsRiven(text);
}

/** Tests whether the rewrite in place could change a module. It may get these names through a module of its project. */
export function mentionsAheadOrPure(text: string): boolean {
  return /\b(?:Ahead|pure|injective)(?:\)?\s*[(<]| as )/.test(text);
}

/** Lists the modules in a folder and below it that import `Ahead`, sorted. */
export function findAheadModules(folder: string): readonly string[] {
  return findSources(folder).filter((path) => SOURCE.test(path) && seemsToImportAhead(readFileSync(path, "utf8")));
}
