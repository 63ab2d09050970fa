/** Helpers for lines, indentation and the comments attached to code. */
import { ts } from "ts-morph";
import { indentationAt, linesOf, lineStart, lineStarts } from "../../loader/lines.ts";
import { insertAt, type Replacement } from "./pieceWriter.ts";
import { findNodes, rangeOf, type Range } from "./ranges.ts";

/** Tests whether a statement or a member ends without its semicolon, so that other text after it could continue it. */
export function needsSemicolon(node: ts.Node): boolean {
  if (ts.isExpression(node) || ts.isTypeNode(node)) return true;
  const last = node.getChildren().at(-1);
  if (last !== undefined) return needsSemicolon(last);
  return node.kind !== ts.SyntaxKind.SemicolonToken && node.kind !== ts.SyntaxKind.CloseBraceToken;
}

/** Returns the edit that ends a statement or a member, if it needs one. */
export function terminate(node: ts.Node): readonly Replacement[] {
  return needsSemicolon(node) ? [insertAt(rangeOf(node), node.end, ";")] : [];
}

/** Tests whether only white space precedes `offset` on its line. */
export function beginsLine(text: string, offset: number): boolean {
  return text.slice(lineStart(text, offset), offset).trim() === "";
}

/** Tests whether only white space follows `offset` on its line. */
function endsLine(text: string, offset: number): boolean {
  // A dot matches no line terminator.
  return !/^[ \t]*(?![ \t])./.test(text.slice(offset));
}

export function trimRange({ file, start, end }: Range): Range {
  const inside = file.text.slice(start, end);
  const trimmed = inside.trim();
  const from = trimmed === "" ? start : start + inside.indexOf(trimmed);
  return { file, start: from, end: from + trimmed.length };
}

export function hasBlankLine(gap: string): boolean {
  return linesOf(gap)
    .slice(1, -1)
    .some((line) => line.trim() === "");
}

/**
 * Extends a range over the comments directly above it, and over a comment that finishes its last line. A comment above
 * must begin its line, with no blank line in between.
 *
 * @param first The node with which the range starts.
 */
export function withComments({ file, start, end }: Range, first: ts.Node, includesTrailing = true): Range {
  const { text } = file;
  let begin = start;
  for (const comment of beginsLine(text, start)
    ? (ts.getLeadingCommentRanges(text, first.pos) ?? []).toReversed()
    : []) {
    if (hasBlankLine(text.slice(comment.end, begin)) || !beginsLine(text, comment.pos)) break;
    begin = comment.pos;
  }
  const [trailing] = includesTrailing ? (ts.getTrailingCommentRanges(text, end) ?? []) : [];
  const finishesLine = trailing !== undefined && endsLine(text, trailing.end);
  return { file, start: begin, end: finishesLine ? trailing.end : end };
}

/** Returns the range of a class member with all comments above it, and those after it on its last line. */
export function withAllComments(node: ts.Node): Range {
  const { file, start, end } = rangeOf(node);
  return {
    file,
    start: ts.getLeadingCommentRanges(file.text, node.pos)?.[0]?.pos ?? start,
    end: ts.getTrailingCommentRanges(file.text, end)?.at(-1)?.end ?? end,
  };
}

/** Reindents every line of a range after the first. */
export function indentEdits(range: Range, indentation: string): readonly Replacement[] {
  const { file, start, end } = range;
  const { text } = file;
  const old = indentationAt(text, start);
  const isText = (node: ts.Node): node is ts.Node => ts.isTemplateLiteralToken(node) || ts.isStringLiteral(node);
  const literals = findNodes([range], isText).map(rangeOf);
  const edits: Replacement[] = [];
  const lines = lineStarts(text.slice(start, end)).map((offset) => start + offset);
  for (const line of lines.filter((offset) => start < offset && offset < end)) {
    const isContent = literals.some((literal) => literal.start < line && line < literal.end);
    const present = indentationAt(text, line);
    if (isContent || endsLine(text, line)) continue;
    const next = present.startsWith(old) ? indentation + present.slice(old.length) : indentation;
    if (next !== present) edits.push({ file, start: line, end: line + present.length, text: next });
  }
  return edits;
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
