/** Finds and opens the application around a protocol, which the protocol's own program does not contain. */
import { isBuiltin } from "node:module";
import { posix } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { packageNamedBy } from "../inPlace/foreignNames.ts";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { findSources, isTestPath, specifiersIn } from "../../loader/findSources.ts";
import { cached } from "../../model/lookUp.ts";
import { memoise } from "../../model/term.ts";
import { hostLike } from "../config/programLike.ts";
import type { OpenProject } from "../project/project.ts";
import { isProjectImport } from "../syntax/source/isProjectImport.ts";
import { relativePath } from "../syntax/source/relativePath.ts";

export function textOf({ unsaved, program }: OpenProject, path: string): string {
  return unsaved?.get(path) ?? program.getSourceFile(path)?.text ?? ts.sys.readFile(path) ?? "";
}

/** Lists the modules of the package, without its tests. */
export function applicationOf(open: OpenProject): readonly string[] {
  const roots = new Set([open.root, folderWith("package.json", open.root) ?? open.root]);
  const paths = [...roots].flatMap((root) =>
    findSources(root)
      .map(typeScriptPath)
      .filter((fileName) => !isTestPath(relativePath(root, fileName))),
  );
  const all = new Set(paths);
  // Without an `outDir`, the compiled form of each source lies beside it.
  return [...all].filter((path) => !path.endsWith("js") || !all.has(path.replace(/js$/, "ts")));
}

/** Lists some modules, and those of the application that import one of them, also through others. */
export function importersOf(open: OpenProject, modules: readonly string[]): readonly string[] {
  const resolve = resolverOf(open);
  const importers = new Map<string, string[]>();
  for (const path of applicationOf(open))
    for (const specifier of specifiersIn(textOf(open, path))) {
      const isRelative = specifier.startsWith(".");
      const target = isRelative ? posix.join(path, "..", specifier) : resolve(specifier, path)?.resolvedFileName;
      if (target !== undefined) cached(importers, stemOf(target), () => []).push(path);
    }
  const found = new Set(modules);
  for (const module of found) for (const path of importers.get(stemOf(module)) ?? []) found.add(path);
  return [...found];
}

/** Is equal for a module and each path that may stand for it, which saves resolving those. */
function stemOf(path: string): string {
  return path.replace(/(?:\/index)?(?:\.[cm]?[jt]sx?)?\/?$/, "");
}

interface Reading {
  /** The option of TypeScript. By default, no global types are read. */
  readonly types: readonly string[] | undefined;
  /** Returns another text for a module. */
  readonly replace?: (path: string) => string | undefined;
  /** Selects imports that stay unresolved. */
  readonly skips?: ((path: string, importer: string) => boolean) | undefined;
}

/**
 * Opens some modules and those of the project that they import.
 *
 * @param readsTypes Selects the packages whose declarations are read. Those of a whole server would take a second.
 */
export function openModules(
  open: OpenProject,
  roots: readonly string[],
  readsTypes: (name: string, importer: string) => boolean,
  { types = [], replace, skips }: Reading = { types: [] },
): ts.Program {
  const options = { ...open.program.getCompilerOptions(), allowJs: true, types: [...types] };
  const edited = [...(open.unsaved ?? [])].filter(([path]) => open.program.getSourceFile(path) === undefined);
  const resolve = resolverOf(open);
  const isRead = (specifier: string, importer: string, path: string): boolean => {
    if (skips?.(path, importer) === true) return false;
    if (importer.includes("/node_modules/") || isProjectImport(specifier, path)) return true;
    return readsTypes(packageNamedBy(specifier) ?? "", posix.dirname(importer));
  };
  const base = hostLike(open.program, options, new Map(edited));
  const host: ts.CompilerHost = {
    ...base,
    getSourceFile(path, how) {
      const text = replace?.(path);
      return text === undefined ? base.getSourceFile(path, how) : ts.createSourceFile(path, text, how, true);
    },
    jsDocParsingMode: ts.JSDocParsingMode.ParseForTypeErrors,
    resolveModuleNameLiterals: (literals, importer) =>
      literals.map(({ text }) => {
        const found = resolve(text, importer);
        return { resolvedModule: found && isRead(text, importer, found.resolvedFileName) ? found : undefined };
      }),
  };
  return ts.createProgram(roots, options, host);
}

const resolverOf = memoise(({ program }: OpenProject) => {
  const options = { ...program.getCompilerOptions(), allowJs: true };
  const cache = ts.createModuleResolutionCache(program.getCurrentDirectory(), (path) => path, options);
  return (specifier: string, importer: string): ts.ResolvedModuleFull | undefined =>
    isBuiltin(specifier) ? undefined : ts.resolveModuleName(specifier, importer, options, ts.sys, cache).resolvedModule;
});
