/**
 * Finds the author's names of the variables that esbuild has renamed. Its helpers use globals such as `Symbol` and
 * `Object`, so it compiles a module's own `class Symbol {}` to `class Symbol2 {}`, even without bundling.
 */
import type { Identifier } from "@babel/types";
import { linesOf } from "../lines.ts";
import { loadMapping } from "../sourceMaps.ts";
import { startOf } from "./syntax.ts";

/** Returns the name that an identifier has in the author's text. */
export type WrittenName = (identifier: Identifier) => string;

/** @param readMap Returns the source map of `source`, if there is one. */
export function writtenNames(source: string, readMap: () => string | undefined): WrittenName {
  let find: ((line: number, column: number) => string | null) | undefined;
  return (identifier) => {
    const { name } = identifier;
    if (!/\d$/.test(name)) return name;
    find ??= openMap(readMap);
    const lines = linesOf(source.slice(0, startOf(identifier)));
    const written = find(lines.length, lines.at(-1)?.length ?? 0);
    // A temporary variable of the compiler may have the position of any name.
    const isRenamed = written !== null && name.startsWith(written) && /^\d+$/.test(name.slice(written.length));
    return isRenamed ? written : name;
  };
}

function openMap(readMap: () => string | undefined): (line: number, column: number) => string | null {
  const { AnyMap, originalPositionFor } = loadMapping();
  try {
    const map = new AnyMap(readMap() ?? "");
    return (line, column) => originalPositionFor(map, { line, column }).name;
  } catch {
    return () => null; // Node also runs a module whose source map is missing or damaged.
  }
}
