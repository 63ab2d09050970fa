/**
 * Decides which files Riven may replace. Every file that a command generates ends or begins with a checksum of its own
 * text, which a file of the user lacks, and which an edit invalidates.
 */
import { createHash } from "node:crypto";
import { lstatSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { replaceFiles } from "./replaceFiles.ts";

/** The syntax in which a file can hold its checksum. `shell` includes YAML, and `markup` HTML, SVG and Markdown. */
export type Syntax = "script" | "shell" | "markup" | "mermaid" | "json";

export interface OwnFile {
  readonly path: string;
  /** Without a checksum. JSON must be an object with at least one property. */
  readonly text: string;
  readonly syntax: Syntax;
}

/** Matches what {@link withChecksum} adds, also after a formatter. */
const CHECKSUM =
  /^(?:\/\/|#|%%|<!--) riven checksum ([\da-f]{8})(?: -->)?\r?\n|(?<=^\{)\s*"x_riven_checksum": ?"([\da-f]{8})",/m;
const MAP_COMMENT = "//# sourceMappingURL=";

/**
 * Ignores what a formatter or Git's conversion of line endings may change.
 *
 * @param optional A statement that the user may add or remove.
 */
export function checksumOf(text: string, optional = ""): string {
  // Words stay apart, so that an edit of `"a b"` to `"ab"`, or of `[1, 2]` to `[12]`, counts.
  const bare = (code: string): string =>
    code.replace(/([\w$]+|[^\s,;"'])|[\s,;"']/g, (_, token?: string) => (token ? `${token} ` : ""));
  return createHash("sha256")
    .update(bare(text).replace(bare(optional), ""))
    .digest("hex")
    .slice(0, 8);
}

/** Adds the checksum without moving a line of code, so that a source map stays valid. */
export function withChecksum(text: string, syntax: Syntax): string {
  const checksum = checksumOf(text);
  const lines = text.endsWith("\n") ? text : `${text}\n`;
  switch (syntax) {
    case "script": {
      // Tools look for the source map in the last line.
      const last = lines.lastIndexOf("\n", lines.length - 2) + 1;
      const at = lines.startsWith(MAP_COMMENT, last) ? last : lines.length;
      return `${lines.slice(0, at)}// riven checksum ${checksum}\n${lines.slice(at)}`;
    }
    case "shell":
      return `${lines}# riven checksum ${checksum}\n`;
    case "markup":
      return `${lines}<!-- riven checksum ${checksum} -->\n`;
    case "mermaid":
      return `${lines}%% riven checksum ${checksum}\n`;
    case "json":
      return text.replace(/^\{(\s*)/, `{$1"x_riven_checksum": "${checksum}",$1`);
  }
}

export function withoutChecksum(text: string): string {
  return text.replace(CHECKSUM, "");
}

/** Tests whether Riven wrote a text, and at most a formatter has changed it since. */
export function isUnedited(text: string): boolean {
  const [, inComment, inJson] = CHECKSUM.exec(text) ?? [];
  return (inComment ?? inJson) === checksumOf(withoutChecksum(text));
}

/** Tests whether a path is taken by anything but an empty file, or one whose text `isOwn` recognises. */
export function isForeign(path: string, isOwn: (text: string) => boolean = isUnedited): boolean {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return false;
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return true;
  const text = readFileSync(path, "utf8");
  return text !== "" && !isOwn(text);
}

/** Thrown instead of replacing files that Riven did not write, or that were edited. */
export class ForeignFileError extends Error {
  readonly paths: readonly string[];

  constructor(paths: readonly string[]) {
    const them = paths.length === 1 ? "it" : "them";
    super(
      `Riven did not write ${paths.join(", ")}, or someone has edited ${them}. Nothing was changed. ` +
        `Move or delete ${them}, and try again.`,
    );
    this.name = "ForeignFileError";
    this.paths = paths;
  }
}

/** @throws ForeignFileError unless Riven may write to every path. */
export function requireOwn(paths: readonly string[]): void {
  const foreign = paths.filter((path) => isForeign(path));
  if (foreign.length > 0) throw new ForeignFileError(foreign);
}

/**
 * Writes all files with their checksums, or none.
 *
 * @param root The folder to which paths are relative.
 * @throws ForeignFileError when a file of the user is in the way.
 * @throws Error when a file cannot be written.
 */
export function writeOwnFiles(root: string, files: readonly OwnFile[]): void {
  requireOwn(files.map(({ path }) => join(root, path)));
  replaceFiles(
    root,
    files.map(({ path, text, syntax }) => ({ path, text: withChecksum(text, syntax) })),
  );
}
