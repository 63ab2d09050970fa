import { ts, type SourceFile } from "ts-morph";

/**
 * Returns the token after a position between two tokens, and the comments between them. Returns undefined if the
 * position is inside a token, such as a template literal.
 */
export function tokenAfter(
  file: SourceFile,
  offset: number,
): { readonly start: number; readonly comments: readonly ts.CommentRange[] } | undefined {
  const source = file.compilerNode;
  const token = innermost(source, source, offset);
  const start = token.getStart(source);
  if (start < offset) return undefined;
  const text = source.text;
  const comments = [
    ...(ts.getTrailingCommentRanges(text, token.pos) ?? []),
    ...(ts.getLeadingCommentRanges(text, token.pos) ?? []),
  ];
  return { start, comments };
}

/** Finds the innermost node at a position. White space and comments belong to the node that follows them. */
function innermost(node: ts.Node, source: ts.SourceFile, offset: number): ts.Node {
  const child = node.getChildren(source).find(({ pos, end }) => pos <= offset && offset < end);
  return child === undefined ? node : innermost(child, source, offset);
}
