/** Imports the module at an absolute path. */
export type ImportModule = (path: string) => Promise<{ readonly default?: unknown }>;

/** Returns a module's default export, unwrapping the extra layer of an imported CommonJS module. */
export function defaultOf({ default: exported }: { readonly default?: unknown }): unknown {
  return typeof exported === "object" && exported !== null && "default" in exported ? exported.default : exported;
}
