import type { Node, SourceFile } from "ts-morph";
import type { Span } from "../../../model/span.ts";
import { columnAt, lineAt, type SourceText } from "./lineAt.ts";
import { relativePath } from "./relativePath.ts";

/**
 * The place of a node, without leading comments.
 *
 * @param root Absolute path of the project's root: `Span.file` is relative to it.
 */
export function spanOf(node: Node, root: string): Span {
  return spanBetween(node.getSourceFile(), node.getStart(), node.getEnd(), root);
}

/** The place of a piece of text: offsets of its first character, and of the one behind its last. */
export function spanBetween(file: SourceFile, start: number, end: number, root: string): Span {
  return placeIn(file.compilerNode, start, end, relativePath(root, file.getFilePath()));
}

/** As {@link spanBetween}; `path` is what the span calls the file. */
export function placeIn(file: SourceText, start: number, end: number, path: string): Span {
  return {
    file: path,
    start,
    end,
    line: lineAt(file, start),
    column: columnAt(file, start),
    endLine: lineAt(file, end),
    endColumn: columnAt(file, end),
  };
}
