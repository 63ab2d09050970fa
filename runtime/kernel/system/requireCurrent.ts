/**
 * Refuses a rewrite whose sources have changed. Components contain copies of the handlers, so after an edit and plain
 * `tsc` the previous code would run. Compiled code differs with each compiler, so only the sources can show an edit.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { RewrittenSystem } from "./system.ts";

/** @throws Error unless the sources are as they were when the rewrite was built, or a build has checked that. */
export function requireCurrent(rewritten: RewrittenSystem | undefined): void {
  if (rewritten?.sources === undefined) return;
  const { stack = "", digests, mayBeAbsent = false } = rewritten.sources;
  const [first = ""] = Object.keys(digests);
  const root = [folderOfTopFrame(stack), process.cwd()]
    .flatMap(withAncestors)
    .find((folder) => existsSync(join(folder, first)));
  if (root === undefined) {
    if (mayBeAbsent) return;
    throw new Error(
      `The rewrite may be out of date: its source ${first} was not found. Run riven build if that file has moved. ` +
        "To run without the sources, compile with riven/transformer, riven/unplugin or riven deploy.",
    );
  }
  const changed = Object.keys(digests).find((file) => digestOf(join(root, file)) !== digests[file]);
  if (changed === undefined) return;
  throw new Error(`The rewrite is out of date: ${changed} has changed. Run riven build, and then compile again.`);
}

function folderOfTopFrame(stack: string): string {
  const file = /^\s+at (?:[^/\\\n]* \()?(.+?):\d+:\d+\)?$/m.exec(stack)?.[1] ?? ".";
  return dirname(file.startsWith("file:") ? fileURLToPath(file) : file);
}

function withAncestors(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...withAncestors(dirname(folder))];
}

/** Computes the digest of plugin/emit/printSources.ts. */
function digestOf(file: string): string | undefined {
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, "utf8").replaceAll(/^\uFEFF|\r(?=\n)/g, "");
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
