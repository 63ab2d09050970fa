import type { Node, SyntaxKind } from "ts-morph";

/** The position of a node relative to the start of the enclosing code. */
export interface NodePosition {
  readonly start: number;
  readonly end: number;
  readonly kind: SyntaxKind;
}

export function positionsOf(root: Node, nodes: readonly Node[]): readonly NodePosition[] {
  const from = root.getStart();
  return nodes.map((node) => ({ start: node.getPos() - from, end: node.getEnd() - from, kind: node.getKind() }));
}

/**
 * Finds the nodes at these positions in code with the same text. Only their ancestors are wrapped as ts-morph nodes.
 */
export function nodesAt(root: Node, positions: readonly NodePosition[]): readonly Node[] {
  const from = root.getStart();
  const found: Node[] = [];
  const visit = (node: Node, inside: readonly NodePosition[]): void => {
    const [start, end, kind] = [node.getPos() - from, node.getEnd() - from, node.getKind()];
    const further = inside.filter(
      (position) => position.start !== start || position.end !== end || position.kind !== kind,
    );
    if (further.length < inside.length) found.push(node);
    if (further.length === 0) return;
    node.forEachChild((child) => {
      const [first, last] = [child.getPos() - from, child.getEnd() - from];
      const its = further.filter((position) => first <= position.start && position.end <= last);
      if (its.length > 0) visit(child, its);
    });
  };
  if (positions.length > 0) visit(root, positions);
  return found;
}
