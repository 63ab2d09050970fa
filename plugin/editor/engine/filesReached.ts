import { ts, type SourceFile } from "ts-morph";
import type { OpenProject } from "../../frontend/project/project.ts";

/**
 * The files whose text can change what is said of a protocol: its own and all that they import, directly or not. Undefined
 * when one of them changes types for everybody (a script, `declare global`), so that no file can be left out.
 */
export function filesReached({ folder, sources, plan, kept }: OpenProject): ReadonlySet<string> | undefined {
  const find = (): ReadonlySet<string> | undefined => reach(sources, new Set());
  const reached = kept === undefined ? find() : kept.filesReached.get(folder, find);
  // What a plan imports is nearly always reached already.
  return reached === undefined || plan === undefined ? reached : reach([plan], reached);
}

function reach(files: readonly SourceFile[], known: ReadonlySet<string>): ReadonlySet<string> | undefined {
  const reached = new Set(known);
  const pending = [...files];
  for (let file = pending.pop(); file !== undefined; file = pending.pop()) {
    const path = file.getFilePath();
    if (reached.has(path)) continue;
    reached.add(path);
    // Packages change with an installation, and that is a change of files that come and go.
    if (path.includes("/node_modules/")) continue;
    if (isForEverybody(file)) return undefined;
    pending.push(...file.getReferencedSourceFiles());
  }
  return reached;
}

function isForEverybody({ compilerNode }: SourceFile): boolean {
  return !ts.isExternalModule(compilerNode) || /\bdeclare\s+(global|module)\b/.test(compilerNode.text);
}
