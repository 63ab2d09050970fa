/** The module hook of `riven/register`. */
import { buildSync } from "esbuild";
import { bindModule, isProjectModule, withInlineMap } from "./bindModule.ts";
import type { TransformModule } from "./installHooks.ts";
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
