/**
 * Refuses a rewrite whose sources have changed. Components contain copies of the handlers, so after an edit and plain
 * `tsc` the previous code would run. Compiled code differs with each compiler, so only the sources can show an edit.
 *
 *     @Ask() price(): number { return 12; } // was 10 when `riven build` ran
 *
 * Without this check, the rewritten system would start, and answer 10. A change of line endings alone is accepted.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { RewrittenSystem } from "./system.ts";

type Digests = NonNullable<RewrittenSystem["sources"]>["digests"];

/**
 * @param withoutSources Tells the user how to run without the sources.
 * @throws Error unless the sources are as they were when the rewrite was built, or a build has checked that.
 */
export function requireCurrent(
  rewritten: Pick<RewrittenSystem, "sources"> | undefined,
  withoutSources = "compile with riven/transformer, riven/unplugin or riven deploy",
): void {
  if (rewritten?.sources === undefined) return;
  const { stack = "", digests, mayBeAbsent = false } = rewritten.sources;
  const root = findSourceRoot(digests, [folderOfTopFrame(stack), process.cwd()]);
  if (root === undefined) {
    if (mayBeAbsent) return;
    throw new Error(
      `The build may be out of date: its source ${String(Object.keys(digests)[0])} was not found. Run riven build if that file has moved. ` +
        `To run without the sources, ${withoutSources}.`,
    );
  }
  const changed = findChangedSource(digests, root);
  if (changed === undefined) return;
  throw new Error(`The build is out of date: ${changed} has changed. Run riven build, and then compile again.`);
}

/** Finds the folder to which the paths of some sources are relative, in or above one of the given folders. */
export function findSourceRoot(digests: Digests, folders: readonly string[]): string | undefined {
  const [first = ""] = Object.keys(digests);
  return folders.flatMap(withAncestors).find((folder) => existsSync(join(folder, first)));
}

export function findChangedSource(digests: Digests, root: string): string | undefined {
  return Object.keys(digests).find((file) => digestOf(join(root, file)) !== digests[file]);
}

function folderOfTopFrame(stack: string): string {
  const file = /^\s+at (?:[^/\\\n]* \()?(.+?):\d+:\d+\)?$/m.exec(stack)?.[1] ?? ".";
  return dirname(file.startsWith("file:") ? fileURLToPath(file) : file);
}

export function withAncestors(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...withAncestors(dirname(folder))];
}

/** Computes the digest of plugin/emit/printSources.ts. */
function digestOf(file: string): string | undefined {
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, "utf8").replaceAll(/^\uFEFF|\r(?=\n)/g, "");
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
