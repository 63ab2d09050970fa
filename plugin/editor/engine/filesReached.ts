import { ts, type SourceFile } from "ts-morph";
import type { OpenProject } from "../../frontend/project/project.ts";
import { packagesImported } from "../../frontend/settings/checkPackageSettings.ts";

/**
 * Returns the files that can affect a protocol's analysis: its own files and their transitive imports. Returns
 * undefined, meaning all files, if one of them declares global types (a script, or `declare global`), or imports a
 * package, which any module of the application may configure.
 */
export function filesReached(open: OpenProject): ReadonlySet<string> | undefined {
  const { folder, sources, plan, cache } = open;
  if (packagesImported(open).length > 0) return undefined;
  const find = (): ReadonlySet<string> | undefined => reach(sources, new Set());
  const reached = cache === undefined ? find() : cache.filesReached.get(folder, find);
  // A plan's imports have usually been reached already.
  return reached === undefined || plan === undefined ? reached : reach([plan], reached);
}

function reach(files: readonly SourceFile[], known: ReadonlySet<string>): ReadonlySet<string> | undefined {
  const reached = new Set(known);
  const pending = [...files];
  for (let file = pending.pop(); file !== undefined; file = pending.pop()) {
    const path = file.getFilePath();
    if (reached.has(path)) continue;
    reached.add(path);
    // Packages change only on installation, which creates or deletes files and so resets the engine.
    if (path.includes("/node_modules/")) continue;
    if (declaresGlobals(file)) return undefined;
    pending.push(...file.getReferencedSourceFiles());
  }
  return reached;
}

function declaresGlobals({ compilerNode }: SourceFile): boolean {
  return !ts.isExternalModule(compilerNode) || /\bdeclare\s+(global|module)\b/.test(compilerNode.text);
}
