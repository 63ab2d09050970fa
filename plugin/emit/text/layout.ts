/** Helpers for lines, indentation and the comments attached to code. */
import type { Range, SourceText } from "./sourceText.ts";
import type { Token } from "./tokens.ts";

export function lineStart(text: string, offset: number): number {
  return text.lastIndexOf("\n", offset - 1) + 1;
}

export function indentationAt(text: string, offset: number): string {
  return /^[ \t]*/.exec(text.slice(lineStart(text, offset)))?.[0] ?? "";
}

/** Tests whether only white space precedes `offset` on its line. */
export function beginsLine(text: string, offset: number): boolean {
  return text.slice(lineStart(text, offset), offset).trim() === "";
}

export function trimRange(text: string, { start, end }: Range): Range {
  const inside = text.slice(start, end);
  const trimmed = inside.trim();
  const from = trimmed === "" ? start : start + inside.indexOf(trimmed);
  return { start: from, end: from + trimmed.length };
}

export function hasBlankLine(gap: string): boolean {
  return /\n[ \t\r]*\n/.test(gap);
}

/**
 * Extends `start` backwards over the comments directly above it. Each must begin its line, with no blank line in
 * between.
 */
export function startWithComments(source: SourceText, start: number): number {
  let begin = start;
  if (!beginsLine(source.text, start)) return begin;
  for (const comment of commentsBefore(source, start)) {
    if (hasBlankLine(source.text.slice(comment.end, begin)) || !beginsLine(source.text, comment.start)) break;
    begin = comment.start;
  }
  return begin;
}

/** Yields the comments between `offset` and the preceding code, nearest first. */
function* commentsBefore(source: SourceText, offset: number): Iterable<Token> {
  const index = source.tokens.findLastIndex((token) => token.end <= offset);
  for (let i = index; i >= 0; i -= 1) {
    const token = source.tokens[i] as Token;
    if (token.kind !== "comment") return;
    yield token;
  }
}

/** Extends `end` over a comment that finishes the same line. */
export function endWithComment(source: SourceText, end: number): number {
  const newline = source.text.indexOf("\n", end);
  const rest = trimRange(source.text, { start: end, end: newline < 0 ? source.text.length : newline });
  const comment = source.tokens.find((token) => token.kind === "comment" && token.start === rest.start);
  return comment !== undefined && comment.end === rest.end ? comment.end : end;
}

/**
 * Wraps text at `width` columns, but never inside a code span. The first line starts with `first`, the others with
 * `prefix`.
 */
export function wrap(text: string, width: number, prefix: string, first = prefix): string {
  const lines: string[] = [];
  let line = first;
  let empty = true;
  for (const word of text.replace(/\s+/g, " ").match(/(?:``.+?``|`[^`]+`|\S)+/g) ?? []) {
    if (!empty && line.length + 1 + word.length > width) {
      lines.push(line);
      [line, empty] = [prefix, true];
    }
    line += empty ? word : ` ${word}`;
    empty = false;
  }
  lines.push(line);
  return lines.join("\n");
}
