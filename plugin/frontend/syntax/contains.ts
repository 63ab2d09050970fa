import { ts } from "ts-morph";

/** Tests whether a node or one of its descendants satisfies `test`. */
export function contains(node: ts.Node, test: (node: ts.Node) => boolean): boolean {
  return test(node) || ts.forEachChild(node, (child) => contains(child, test)) === true;
}
