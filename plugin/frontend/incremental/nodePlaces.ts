import type { Node, SyntaxKind } from "ts-morph";

/** The position of a node relative to the start of the enclosing code. */
export interface NodePlace {
  readonly start: number;
  readonly end: number;
  readonly kind: SyntaxKind;
}

export function placesOf(root: Node, nodes: readonly Node[]): readonly NodePlace[] {
  const from = root.getStart();
  return nodes.map((node) => ({ start: node.getPos() - from, end: node.getEnd() - from, kind: node.getKind() }));
}

/**
 * Finds the nodes at these positions in code with the same text. Only their ancestors are wrapped as ts-morph nodes.
 */
export function nodesAt(root: Node, places: readonly NodePlace[]): readonly Node[] {
  const from = root.getStart();
  const found: Node[] = [];
  const visit = (node: Node, inside: readonly NodePlace[]): void => {
    const [start, end, kind] = [node.getPos() - from, node.getEnd() - from, node.getKind()];
    const further = inside.filter((place) => place.start !== start || place.end !== end || place.kind !== kind);
    if (further.length < inside.length) found.push(node);
    if (further.length === 0) return;
    node.forEachChild((child) => {
      const [first, last] = [child.getPos() - from, child.getEnd() - from];
      const its = further.filter((place) => first <= place.start && place.end <= last);
      if (its.length > 0) visit(child, its);
    });
  };
  if (places.length > 0) visit(root, places);
  return found;
}
