import { Node, ts } from "ts-morph";
import { isInvariant } from "./riven/isInvariant.ts";
import { rivenCall } from "./riven/rivenName.ts";

/** Tests for types, decorators, invariants and what sinks wrap, which no handler runs. */
export function isNotEvaluated(node: Node): boolean {
  if (ts.isTypeNode(node.compilerNode) || ts.isDecorator(node.compilerNode)) return true;
  return isInvariant(node) || isBehindSink(node);
}

/** Tests for the argument of `sink` or `inert`, which is outside the protocol and may do I/O. */
function isBehindSink(node: Node): boolean {
  const { parent } = node.compilerNode;
  if (Node.isSourceFile(node) || !ts.isCallExpression(parent) || parent.arguments[0] !== node.compilerNode)
    return false;
  // Handlers cannot call either function, and resolving the callee of each of their calls would be slow.
  if (ts.findAncestor(parent, ts.isMethodDeclaration) !== undefined) return false;
  return ["sink", "inert"].includes(rivenCall(node.getParent()) ?? "");
}

/** Lists a node and its evaluated descendants in source order, including nested functions. */
export function evaluatedIn(root: Node): readonly Node[] {
  const nodes: Node[] = [];
  const visit = (node: Node): void => {
    if (isNotEvaluated(node)) return;
    nodes.push(node);
    node.forEachChild(visit);
  };
  visit(root);
  return nodes;
}

/** Visits a node and its descendants as raw compiler nodes, which is ten times faster than ts-morph's traversal. */
export function visitTree(root: ts.Node, visit: (node: ts.Node) => void): void {
  visit(root);
  ts.forEachChild(root, (child) => {
    visitTree(child, visit);
  });
}

/** Lists the children that `forEachChild` visits. */
export function childrenOf(node: ts.Node): readonly ts.Node[] {
  const children: ts.Node[] = [];
  node.forEachChild((child) => void children.push(child));
  return children;
}

/** Lists a node and its descendants outside types, parents first. */
export function nodesIn(root: ts.Node, enters: (node: ts.Node) => boolean = () => true): readonly ts.Node[] {
  const found: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    // TypeScript also counts `this.helper<T>` as a type node.
    const isType = ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node);
    if (isType || !enters(node)) return;
    found.push(node);
    node.forEachChild(visit);
  };
  visit(root);
  return found;
}

/** Lists the expressions that a function returns. */
export function returnedBy({ body }: { readonly body: ts.ConciseBody }): readonly ts.Expression[] {
  if (!ts.isBlock(body)) return [body];
  const statements = nodesIn(body, (node) => !ts.isFunctionLike(node)).filter(ts.isReturnStatement);
  return statements.flatMap(({ expression }) => expression ?? []);
}

/** Finds the function or the member of a class whose code holds a node. */
export function functionAround(node: ts.Node): ts.Node | undefined {
  return ts.findAncestor(node.parent, (outer) => ts.isFunctionLike(outer) || ts.isClassElement(outer));
}

/** Finds the innermost node that contains a range. */
export function nodeAround(node: ts.Node, start: number, end: number): ts.Node {
  const child = ts.forEachChild(node, (candidate) =>
    candidate.pos <= start && end <= candidate.end ? candidate : undefined,
  );
  return child === undefined ? node : nodeAround(child, start, end);
}

/** Tests whether two expressions have the same form, and name the same symbols. */
export function areAlike(first: ts.Node, second: ts.Node, checker: ts.TypeChecker): boolean {
  if (first.kind !== second.kind) return false;
  if (ts.isMemberName(first)) return checker.getSymbolAtLocation(first) === checker.getSymbolAtLocation(second);
  if (ts.isLiteralExpression(first)) return first.text === (second as ts.LiteralExpression).text;
  const [parts, others] = [childrenOf(first), childrenOf(second)];
  return (
    parts.length === others.length && parts.every((part, index) => areAlike(part, others[index] as ts.Node, checker))
  );
}
