/** Finds the files whose settings decide how TypeScript is compiled, without loading TypeScript. */
import { readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { statOf, withAncestors } from "../../decorators/manifest.ts";

/** Lists a `tsconfig.json` and all that it extends, by absolute path. */
export function withBaseConfigs(config: string | undefined): readonly string[] {
  const chain = new Set(config === undefined ? [] : [resolve(config)]);
  // The loop also visits the files that it adds.
  for (const file of chain)
    for (const name of stringsAt(file, "extends")) for (const base of resolveBase(name, file)) chain.add(base);
  return [...chain];
}

/** Keeps the symbolic links in a package's path, because pnpm upgrades a package by changing one. */
function resolveBase(name: string, config: string): readonly string[] {
  const firstFile = (paths: readonly string[]): readonly string[] =>
    paths.filter((path) => statOf(path)?.isFile() === true).slice(0, 1);
  const path = name.replaceAll("\\", "/");
  if (/^\.\.?\//.test(path) || isAbsolute(path))
    return firstFile([path, `${path}.json`].map((file) => resolve(dirname(config), file)));
  const candidates = [config, realpathSync(config)]
    .flatMap((file) => withAncestors(dirname(file)))
    .map((folder) => join(folder, "node_modules", path))
    .flatMap((stem) => [
      stem,
      `${stem}.json`,
      ...[...stringsAt(join(stem, "package.json"), "tsconfig"), "tsconfig.json"].map((file) => join(stem, file)),
    ]);
  const [installed] = firstFile(candidates);
  const exported = resolveExport(path, config);
  const isSame = installed !== undefined && realpathSync(installed) === exported;
  return [installed ?? [], isSame ? [] : (exported ?? [])].flat();
}

/** The `exports` of a package may map a name to any file. */
function resolveExport(name: string, config: string): string | undefined {
  try {
    const file = createRequire(config).resolve(name);
    return file.endsWith(".json") ? file : undefined;
  } catch {
    return undefined;
  }
}

/** Reads a property of a JSON file that may have comments and trailing commas. */
function stringsAt(file: string, property: string): readonly string[] {
  try {
    const json = readFileSync(file, "utf8")
      .replaceAll(/("(?:\\.|[^"\\])*")|\/\/.*|\/\*[^]*?\*\/|^\uFEFF/g, "$1")
      .replaceAll(/("(?:\\.|[^"\\])*")|,(?=\s*[\]}])/g, "$1");
    const value = (JSON.parse(json) as { readonly [property: string]: unknown })[property];
    return [value].flat().filter((item) => typeof item === "string");
  } catch {
    return []; // the compiler reports a file that it cannot read
  }
}
