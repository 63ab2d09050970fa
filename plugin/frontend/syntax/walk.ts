import { Node, ts } from "ts-morph";
import { isInvariant } from "./riven/isInvariant.ts";

/**
 * Visits a node and everything in it that is evaluated: not types, not decorators, which are read and not run, and not
 * invariants, which no node runs.
 */
export function walk(root: Node, visit: (node: Node) => void): void {
  if (isNotEvaluated(root)) return;
  visit(root);
  root.forEachChild((child) => {
    walk(child, visit);
  });
}

export function isNotEvaluated(node: Node): boolean {
  return ts.isTypeNode(node.compilerNode) || ts.isDecorator(node.compilerNode) || isInvariant(node);
}

/** Whether a node, or anything evaluated in it, passes a test. */
export function someNode(root: Node, test: (node: Node) => boolean): boolean {
  return evaluatedIn(root).some(test);
}

/** A node and everything in it that is evaluated, functions inside included, in the order of the source. */
export function evaluatedIn(root: Node): readonly Node[] {
  const nodes: Node[] = [];
  walk(root, (node) => {
    nodes.push(node);
  });
  return nodes;
}

/** As {@link evaluatedIn}, less the functions inside: what is evaluated when this node is. */
export function ownIn(root: Node): readonly Node[] {
  const nodes: Node[] = [];
  const visit = (node: Node): void => {
    if (Node.isTypeNode(node) || Node.isDecorator(node) || Node.isFunctionLikeDeclaration(node)) return;
    nodes.push(node);
    node.forEachChild(visit);
  };
  visit(root);
  return nodes;
}

/** A node and everything in it, in the order of the source. What else ts-morph offers makes nodes for every comma too. */
export function nodesIn(root: Node): readonly Node[] {
  const nodes: Node[] = [];
  const visit = (node: Node): void => {
    nodes.push(node);
    node.forEachChildAsArray().forEach(visit);
  };
  visit(root);
  return nodes;
}

/**
 * As {@link nodesIn}, on the compiler's own nodes, for what needs no more than them: that takes a tenth of the time.
 *
 * @param apart Nodes that are left out, with all that is in them.
 */
export function visitTree(root: ts.Node, visit: (node: ts.Node) => void, apart?: ReadonlySet<ts.Node>): void {
  if (apart?.has(root) === true) return;
  visit(root);
  ts.forEachChild(root, (child) => {
    visitTree(child, visit, apart);
  });
}

/** What is evaluated in a node and passes a test of the compiler's own nodes; see {@link nodesWhere}. */
export function evaluatedWhere(root: Node, test: (node: ts.Node) => boolean): readonly Node[] {
  return nodesWhere(root, test, isNotEvaluated);
}

/**
 * The nodes in a tree that pass a test of the compiler's own nodes, in the order of the source. Only these, what is around them
 * and what stands beside that are made nodes of ts-morph, which takes longer than any test.
 *
 * @param isLeftOut Says of a node whether to leave it out, with all that is in it.
 * @param apart Nodes that are left out without being asked about.
 */
export function nodesWhere(
  root: Node,
  test: (node: ts.Node) => boolean,
  isLeftOut: (node: Node) => boolean,
  apart?: ReadonlySet<ts.Node>,
): readonly Node[] {
  const [wanted, around] = [new Set<ts.Node>(), new Set<ts.Node>()];
  const look = (node: ts.Node): boolean => {
    if (apart?.has(node) === true) return false;
    let isAround = test(node);
    if (isAround) wanted.add(node);
    ts.forEachChild(node, (child) => {
      isAround = look(child) || isAround;
    });
    if (isAround) around.add(node);
    return isAround;
  };
  look(root.compilerNode);
  const found: Node[] = [];
  const collect = (node: Node): void => {
    if (!around.has(node.compilerNode) || isLeftOut(node)) return;
    if (wanted.has(node.compilerNode)) found.push(node);
    node.forEachChild(collect);
  };
  collect(root);
  return found;
}
