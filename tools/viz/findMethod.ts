/**
 * Locates a method by indentation, assuming that a closing brace is indented like the line that opens it. This
 * heuristic is suitable only for display.
 */
import { linesOf } from "../../plugin/loader/lines.ts";

export interface MethodPlace {
  /** One-based. */
  readonly line: number;
  readonly endLine: number;
}

/** Returns undefined if the file has no such class or the class does not declare the method. */
export function findMethod(text: string, className: string, method: string): MethodPlace | undefined {
  const lines = linesOf(text);
  const opening = new RegExp(
    `^\\s*(?:@[\\w.]+(?:\\(.*?\\))?\\s+|export\\s+|default\\s+|abstract\\s+)*class\\s+${RegExp.escape(className)}\\b`,
  );
  const begin = lines.findIndex((line) => opening.test(line));
  if (begin < 0) return undefined;
  const end = endOf(lines, begin);
  const heading = new RegExp(
    `^\\s+(?:@[\\w.]+(?:\\(.*?\\))?\\s+)*(?:(?:public|protected|private|override|async)\\s+)*${RegExp.escape(method)}\\s*(?:<.*>)?\\(`,
  );
  const at = lines.findIndex((line, index) => index > begin && index <= end && heading.test(line));
  return at < 0 ? undefined : { line: at + 1, endLine: endOf(lines, at) + 1 };
}

/** Returns the index of the line that closes the block opened at `begin`. */
function endOf(lines: readonly string[], begin: number): number {
  const first = lines[begin] ?? "";
  if (/\{.*\}\s*$/.test(first)) return begin;
  const indent = /^\s*/.exec(first)?.[0] ?? "";
  const end = lines.findIndex((line, index) => index > begin && line.startsWith(`${indent}}`));
  return end < 0 ? begin : end;
}
