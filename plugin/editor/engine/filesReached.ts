import { ts } from "ts-morph";
import type { OpenProject } from "../../frontend/project/project.ts";
import { packagesImported } from "../../frontend/settings/checkPackageSettings.ts";

/**
 * Returns the files that can affect a protocol's analysis: its own files and their transitive imports. Returns
 * undefined, meaning all files, if one of them declares global types (a script, or `declare global`), or imports a
 * package, which any module of the application may configure.
 */
export function filesReached(open: OpenProject): ReadonlySet<string> | undefined {
  const { folder, sources, plan, cache, checker } = open;
  if (packagesImported(open).length > 0) return undefined;
  const find = (): ReadonlySet<string> | undefined => reach(sources, new Set(), checker);
  const reached = cache === undefined ? find() : cache.filesReached.get(folder, find);
  // A plan's imports have usually been reached already.
  return reached === undefined || plan === undefined ? reached : reach([plan], reached, checker);
}

function reach(
  files: OpenProject["sources"],
  known: ReadonlySet<string>,
  checker: ts.TypeChecker,
): ReadonlySet<string> | undefined {
  const reached = new Set(known);
  const pending = files.map(({ compilerNode }) => compilerNode);
  for (let file = pending.pop(); file !== undefined; file = pending.pop()) {
    const path = file.fileName;
    if (reached.has(path)) continue;
    reached.add(path);
    // Packages change only on installation, which creates or deletes files and so resets the engine.
    if (path.includes("/node_modules/")) continue;
    if (declaresGlobals(file)) return undefined;
    for (const specifier of (file as Importing).imports) {
      const declarations = checker.getSymbolAtLocation(specifier)?.declarations;
      // An imported script has no symbol.
      if (declarations === undefined && ts.isExternalModuleNameRelative(specifier.text)) return undefined;
      pending.push(...(declarations ?? []).map((declaration) => declaration.getSourceFile()));
    }
  }
  return reached;
}

/** TypeScript lists the specifiers of all imports. ts-morph would look for each unresolved one on the disk. */
type Importing = ts.SourceFile & { readonly imports: readonly ts.StringLiteralLike[] };

function declaresGlobals(file: ts.SourceFile): boolean {
  const hasScript = !ts.isExternalModule(file) || file.referencedFiles.length > 0;
  return hasScript || /\bdeclare\s+(global|module)\b/.test(file.text);
}
