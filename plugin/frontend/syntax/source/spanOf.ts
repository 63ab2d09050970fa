import type { Node, SourceFile, ts } from "ts-morph";
import type { Span } from "../../../model/span.ts";
import { columnAt, lineAt, type SourceText } from "./lineAt.ts";
import { relativePath } from "./relativePath.ts";

/**
 * Returns the span of a node, without leading comments.
 *
 * @param root The absolute path of the project root, to which `Span.file` is relative.
 */
export function spanOf(given: Node | ts.Node, root: string): Span {
  const node = "compilerNode" in given ? given.compilerNode : given;
  const file = node.getSourceFile();
  return spanOfOffsets(file, node.getStart(file), node.end, relativePath(root, file.fileName));
}

/** Returns the empty span at the end of a node, for an insertion. */
export function spanAfter(node: Node, root: string): Span {
  return spanBetween(node.getSourceFile(), node.getEnd(), node.getEnd(), root);
}

/** Returns the empty span at the start of a file, which also stands for the whole file. */
export function startOfFile(path: string): Span {
  return spanOfOffsets({ text: "" }, 0, 0, path);
}

/** Returns the span from `start`, inclusive, to `end`, exclusive. */
export function spanBetween(file: SourceFile, start: number, end: number, root: string): Span {
  return spanOfOffsets(file.compilerNode, start, end, relativePath(root, file.getFilePath()));
}

/** Like {@link spanBetween}, with `path` as the span's file name. */
export function spanOfOffsets(file: SourceText, start: number, end: number, path: string): Span {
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
