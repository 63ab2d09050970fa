import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/**
 * Names the package that contains a file. A source and its compiled form have the same package, so the compiler and
 * the loaders agree on it. A manifest without a name, such as `dist/cjs/package.json`, only sets a module format.
 */
export function packageOf(file: string): string | undefined {
  const folder = dirname(file);
  if (folder === file) return undefined;
  return nameIn(join(folder, "package.json")) ?? packageOf(folder);
}

/** Names a module as its source and its compiled form have in common. tsx may append a query to the extension. */
export function moduleNameOf(file: string): string {
  return basename(file.replace(/\.[cm]?[jt]sx?(?:(?:\?|%3F).*)?$/, ""));
}

function nameIn(manifest: string): string | undefined {
  try {
    const { name } = JSON.parse(readFileSync(manifest, "utf8").replace(/^\uFEFF/, "")) as { readonly name?: unknown };
    return typeof name === "string" ? name : undefined;
  } catch {
    return undefined; // most folders have no manifest
  }
}
