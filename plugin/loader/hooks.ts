/** The module hook of `riven/register`. */
import type { LoadHook } from "node:module";
import { buildSync } from "esbuild";
import { bindModule, isProjectModule, withInlineMap } from "./bindModule.ts";
import { asynchronousHook, type TransformModule } from "./installHooks.ts";
import { listBuiltModules, needsBinding, type ListedModules } from "./listedModules.ts";
import { loadInPlace } from "./loadInPlace.ts";

let listed: ListedModules | undefined;

export const transformModule: TransformModule = (loaded, file) => {
  if (!isProjectModule(file)) return undefined;
  const rewritten = loadInPlace(loaded, file);
  if (!needsBinding(file, (root) => (listed ??= listBuiltModules(root)))) return rewritten;
  const hasTypes = rewritten === undefined && loaded.format.endsWith("typescript");
  const bound = bindModule(rewritten ?? loaded.text, file, hasTypes ? { buildSync } : undefined);
  return bound === undefined ? rewritten : withInlineMap(bound);
};

/** `module.register` finds the hook by this name. */
export const load: LoadHook = asynchronousHook(transformModule);
