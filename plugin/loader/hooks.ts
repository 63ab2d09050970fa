/**
 * The module hook of `riven/register`, in Node's two forms. It runs after the loaders that were registered before it.
 */
import type { LoadFnOutput, LoadHook, LoadHookContext } from "node:module";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { bindModule, isProjectModule, withInlineMap } from "./bindModule.ts";

/** The hook for `module.register`, which finds it by this name. */
export const load: LoadHook = async (url, context, next) => bindLoaded(url, await next(url, context));

/** The hook for `module.registerHooks`. */
export function loadSynchronously(
  url: string,
  context: LoadHookContext,
  next: (url: string, context: LoadHookContext) => LoadFnOutput,
): LoadFnOutput {
  return bindLoaded(url, next(url, context));
}

function bindLoaded(url: string, loaded: LoadFnOutput): LoadFnOutput {
  const { source } = loaded;
  // Node passes a CommonJS module without a source to its own loader, where register.ts binds it.
  if (!url.startsWith("file:") || !source || !isProjectModule(fileURLToPath(url))) return loaded;
  const text = typeof source === "string" ? source : new TextDecoder().decode(source);
  const bound = bindModule(text, fileURLToPath(url), loaded.format?.endsWith("typescript") ? { buildSync } : undefined);
  return bound === undefined ? loaded : { ...loaded, source: withInlineMap(bound) };
}
