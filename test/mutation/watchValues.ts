/**
 * Selects the tests that can kill a mutant that replaces an expression with a constant: those in which the expression
 * ever has another value. Stryker's coverage includes many more tests, which would run in vain.
 *
 * Stryker writes `stryMutAct_9fa48("7") ? true : (stryCov_9fa48("7"), this.isReady())`.
 */
import type { Plugin } from "esbuild";
import { readFileSync } from "node:fs";

export type Watch = (mutants: readonly string[], value: unknown) => unknown;

const CONSTANT = /stryMutAct_9fa48\("(\d+)"\)\s*\?\s*(true|false|\[\])\s*:/g;

export interface Watched {
  /** Mutants, by the constant that they substitute. */
  readonly constants: ReadonlyMap<string, string>;
  readonly plugin: Plugin;
}

/** Instruments the mutated code to pass its values to `watch`. */
export function watchValues(watch: string): Watched {
  const constants = new Map<string, string>();
  const plugin: Plugin = {
    name: "watched values",
    setup(build) {
      build.onLoad({ filter: /\/plugin\/(analysis|rules)\/.*\.ts$/ }, ({ path }) => {
        const text = readFileSync(path, "utf8");
        for (const [, mutant = "", constant = ""] of text.matchAll(CONSTANT)) constants.set(mutant, constant);
        return {
          contents: text.replace(/\(stryCov_9fa48\(([^)]*)\), /g, `${watch}((stryCov_9fa48($1), [$1]), `),
          loader: "ts",
        };
      });
    },
  };
  return { constants, plugin };
}

/** Tests whether the value differs from the constant. */
export function isOther(constant: string, value: unknown): boolean {
  return constant === "[]" ? !Array.isArray(value) || value.length > 0 : value !== (constant === "true");
}
