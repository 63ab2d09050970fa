/** Removes the comments that esbuild keeps inside classes, objects and expressions unless it minifies. */
import { createRequire } from "node:module";
import type * as parser from "@babel/parser";

/**
 * Moves no code, so that the source map stays valid. A comment in the first column remains: esbuild puts only the names
 * of modules and the licence notices there.
 */
export function withoutComments(bundle: string): string {
  // Most commands link no program with Riven in it, and should not load a parser.
  const { parse } = createRequire(import.meta.url)("@babel/parser") as typeof parser;
  const { comments } = parse(bundle, { sourceType: "module", attachComment: false, errorRecovery: true });
  const pieces: string[] = [];
  let copied = 0;
  for (const { start = 0, end = 0, loc } of comments ?? []) {
    if (loc?.start.column === 0) continue;
    const blank = bundle.slice(start, end).replaceAll(/./g, " ");
    pieces.push(bundle.slice(copied, start), bundle[end] === "\n" ? blank.replaceAll(" ", "") : blank);
    copied = end;
  }
  return pieces.join("") + bundle.slice(copied);
}
