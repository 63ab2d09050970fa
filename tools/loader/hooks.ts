/** The module hook of `riven/register`. It runs after the loaders that were registered before it. */
import type { LoadHook } from "node:module";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { bindModule, isProjectModule, withInlineMap } from "./bindModule.ts";

export const load: LoadHook = async (url, context, next) => {
  const loaded = await next(url, context);
  const { source } = loaded;
  // Node passes a CommonJS module without a source to its own loader, where register.ts binds it.
  if (!url.startsWith("file:") || !source || !isProjectModule(fileURLToPath(url))) return loaded;
  const text = typeof source === "string" ? source : new TextDecoder().decode(source);
  const bound = bindModule(text, fileURLToPath(url), loaded.format?.endsWith("typescript") ? { buildSync } : undefined);
  return bound === undefined ? loaded : { ...loaded, source: withInlineMap(bound) };
};
