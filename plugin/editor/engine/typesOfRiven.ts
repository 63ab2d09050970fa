import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { ts, type CompilerOptions } from "ts-morph";
import { RIVEN } from "../../frontend/syntax/riven/rivenName.ts";

/**
 * Maps imports of `riven` to this package's own declarations if the project has not installed it, as in a fresh clone.
 * tsserver still reports the missing package, but Riven can analyse the protocol.
 */
export function withTypesOfRiven(options: CompilerOptions, root: string): CompilerOptions {
  const { resolvedModule } = ts.resolveModuleName(RIVEN, join(root, "any.ts"), options, ts.sys);
  if (resolvedModule !== undefined) return options;
  const extension = extname(import.meta.url) === ".ts" ? ".ts" : ".d.ts";
  const declarations = fileURLToPath(new URL(`../../../decorators/index${extension}`, import.meta.url));
  return { ...options, paths: { ...options.paths, [RIVEN]: [declarations] } };
}
