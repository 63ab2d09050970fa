import { RIVEN } from "../riven/rivenName.ts";

/**
 * Tests whether an import leads to the author's own code, which includes path aliases and workspace packages. The
 * analysis, the emitter and the watchers must agree on that.
 *
 * @param path The real path to which `specifier` resolves.
 */
export function isProjectImport(specifier: string, path: string): boolean {
  return specifier.startsWith(".") || (specifier.split("/")[0] !== RIVEN && !path.includes("/node_modules/"));
}
