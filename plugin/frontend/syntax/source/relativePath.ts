import { posix, relative, sep } from "node:path";

/** Returns `file` relative to the folder `root`, with forward slashes. */
export function relativePath(root: string, file: string): string {
  // ts-morph uses forward slashes on every platform, but only the native functions handle Windows drives.
  return file.startsWith("/") ? posix.relative(root, file) : relative(root, file).split(sep).join("/");
}
