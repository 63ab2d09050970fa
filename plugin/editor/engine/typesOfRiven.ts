/** What `import ... from "riven"` means in a project that has not installed it: a fresh clone, or a file somebody looks at. */
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { ts, type CompilerOptions } from "ts-morph";
import { RIVEN } from "../../frontend/syntax/riven/rivenName.ts";

/**
 * Compiler options that lead imports of `riven` to the declarations of this very package where they would lead nowhere.
 * TypeScript's own server says that the package is missing; Riven can say the rest all the same.
 */
export function withTypesOfRiven(options: CompilerOptions, root: string): CompilerOptions {
  const { resolvedModule } = ts.resolveModuleName(RIVEN, join(root, "any.ts"), options, ts.sys);
  if (resolvedModule !== undefined) return options;
  const extension = extname(import.meta.url) === ".ts" ? ".ts" : ".d.ts";
  const declarations = fileURLToPath(new URL(`../../../decorators/index${extension}`, import.meta.url));
  return { ...options, paths: { ...options.paths, [RIVEN]: [declarations] } };
}
