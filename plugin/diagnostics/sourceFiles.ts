import { readFileSync } from "node:fs";
import { isAbsolute, join, relative, sep } from "node:path";

/** Resolves the file of a span for rendering. */
export interface Sources {
  /** Returns the text of the file, or undefined if there is none, as for a folder. */
  readonly text: (file: string) => string | undefined;
  /** Returns the path to print. */
  readonly name: (file: string) => string;
}

/** Reads sources from disk. Paths in spans are relative to `root`, and are printed relative to `cwd`. */
export function sourceFiles(root: string, cwd: string): Sources {
  const texts = new Map<string, string | undefined>();
  const path = (file: string): string => (isAbsolute(file) ? file : join(root, file));
  return {
    name: (file) => relative(cwd, path(file)).split(sep).join("/") || ".",
    text: (file) => {
      if (!texts.has(file)) texts.set(file, readText(path(file)));
      return texts.get(file);
    },
  };
}

/** Returns undefined if `path` is not a readable file. Some diagnostics point at a folder, which may be missing. */
export function readText(path: string): string | undefined {
  try {
    // Span offsets do not count the byte order mark.
    return readFileSync(path, "utf8").replace(/^\uFEFF/, "");
  } catch {
    return undefined;
  }
}
