/** Ranges of the author's source, and the nodes in them. */
import { ts } from "ts-morph";

/** A half-open range of offsets. */
export interface Range {
  readonly file: ts.SourceFile;
  readonly start: number;
  readonly end: number;
}

/** Returns the range of a node, without its leading comments. */
export function rangeOf(node: ts.Node): Range {
  return { file: node.getSourceFile(), start: node.getStart(), end: node.end };
}

export function within(outer: Range, inner: Range): boolean {
  return outer.file === inner.file && outer.start <= inner.start && inner.end <= outer.end;
}

/** Removes `holes`, which may overlap, from a range. */
export function subtract(range: Range, holes: readonly Range[]): readonly Range[] {
  let left: readonly Range[] = [range];
  for (const hole of holes) {
    left = left.flatMap(({ file, start, end }) =>
      hole.file !== file || hole.end <= start || end <= hole.start
        ? [{ file, start, end }]
        : [
            { file, start, end: hole.start },
            { file, start: hole.end, end },
          ].filter((piece) => piece.start < piece.end),
    );
  }
  return left;
}

/** Lists the nodes that lie entirely in one of the ranges and pass a test, parents before their children. */
export function findNodes<T extends ts.Node>(
  ranges: readonly Range[],
  test: (node: ts.Node) => node is T,
): readonly T[] {
  const found: T[] = [];
  for (const { file, start, end } of ranges) {
    const visit = (node: ts.Node): void => {
      if (node.end <= start || end <= node.pos) return;
      if (test(node) && node.end <= end && start <= node.getStart(file)) found.push(node);
      ts.forEachChild(node, visit);
    };
    ts.forEachChild(file, visit);
  }
  return found;
}

/** Lists the largest nodes in a range: the statements of a slice, or an expression. */
export function largestNodes(range: Range): readonly ts.Node[] {
  const all = new Set(findNodes([range], (node): node is ts.Node => !ts.isSourceFile(node)));
  return [...all].filter(({ parent }) => !all.has(parent));
}
