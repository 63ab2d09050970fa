import type { SystemDefinition } from "../../runtime/index.ts";

/** Imports the module at an absolute path. */
export type ImportModule = (path: string) => Promise<{ readonly default?: unknown }>;

/** Returns a module's default export, unwrapping the extra layer of an imported CommonJS module. */
export function defaultOf({ default: exported }: { readonly default?: unknown }): unknown {
  return typeof exported === "object" && exported !== null && "default" in exported ? exported.default : exported;
}

/** @throws Error unless the default export of a module is a system. */
export function systemIn(module: object): SystemDefinition {
  const value = defaultOf(module);
  if (typeof value === "object" && value !== null && "roles" in value && "name" in value)
    return value as SystemDefinition;
  throw new Error("Its default export is not a system.");
}
