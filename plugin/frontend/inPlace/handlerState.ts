/** Tells whether some code of a caller uses the state that a handler changes. */
import { ts } from "ts-morph";
import { functionOf, isCallee, type CallGraph } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isPrimitive } from "../ahead/topLevelValues.ts";
import { isAccess } from "../desugar/nodes.ts";
import { callOf, isAssigned, isReference } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { FRESH } from "./freshness.ts";
import { WriteSearch } from "./writeSearch.ts";

/** @param self A `this` or a `super` in the caller. */
export function mayShareField(graph: CallGraph, self: ts.Node, handler: ts.Node): boolean {
  const selves = (nodes: readonly ts.Node[]): readonly ts.Node[] =>
    nodes.filter(({ kind }) => kind === ts.SyntaxKind.ThisKeyword);
  const changing = selves(nodesReachedBy(graph, [handler])).filter(({ parent }) => !isOnlyRead(graph, parent));
  const member = ts.isPropertyAccessExpression(self.parent) ? graph.declarationOf(self.parent) : undefined;
  if (member === undefined || !graph.isOwn(member)) return true;
  const call = callOf(self.parent);
  const code = [functionOf(member) ?? [], call && ts.isCallExpression(call) ? graph.calleesOf(call) : []].flat();
  const [changed, used] = [fieldsOf(graph, changing), fieldsOf(graph, [self, ...selves(nodesReachedBy(graph, code))])];
  // `const { votes } = this` and `count(this)` may use any field.
  return changed.has(undefined) || used.has(undefined) || !used.isDisjointFrom(changed);
}

/** Tests for a variable that a handler changes, and for a call of other code that uses one. */
export function usesWrittenVariable(
  graph: CallGraph,
  node: ts.Node,
  handler: ts.Node,
  queued: ReadonlySet<ts.Node>,
): boolean {
  const callees = ts.isCallExpression(node) && !queued.has(node) ? graph.calleesOf(node) : [];
  const variables = variablesIn(graph, [node, ...nodesReachedBy(graph, callees)]);
  if (variables.size === 0) return false;
  const search = new WriteSearch<never>(graph, {
    isWatched: (variable) => variable !== undefined && variables.has(variable) && !isInside(variable, handler),
    enters: () => true,
  });
  return search.find({ code: handler, receiver: FRESH, parameters: [FRESH] }) !== undefined;
}

/** Lists the nodes of some functions, and of those that they call, or name as an accessor or a callback. */
function nodesReachedBy(graph: CallGraph, functions: readonly ts.Node[]): readonly ts.Node[] {
  const reached = new Set(functions);
  for (const code of reached)
    for (const node of nodesIn(code)) {
      if (ts.isCallOrNewExpression(node)) for (const callee of graph.calleesOf(node)) reached.add(callee);
      const member = isAccess(node) ? graph.declarationOf(node) : undefined;
      if (member !== undefined && isCallee(member) && graph.isOwn(member)) reached.add(member);
    }
  return [...reached].flatMap((code) => nodesIn(code));
}

/** Collects the fields that follow some uses of `this`. One without a known member gives undefined. */
function fieldsOf(graph: CallGraph, selves: readonly ts.Node[]): ReadonlySet<ts.Node | undefined> {
  const members = selves.map(({ parent }) => (isAccess(parent) ? graph.declarationOf(parent) : undefined));
  return new Set(members.filter((member) => member === undefined || functionOf(member) === undefined));
}

/** Tests for a chain such as `this.config.limit`, which ends in a primitive that is not assigned. */
function isOnlyRead(graph: CallGraph, access: ts.Node): boolean {
  if (!isAccess(access) || isAssigned(access) || ts.isDeleteExpression(access.parent)) return false;
  if (isPrimitive(graph.checker.getTypeAtLocation(access))) return true;
  return isAccess(access.parent) && access.parent.expression === access && isOnlyRead(graph, access.parent);
}

function variablesIn(graph: CallGraph, nodes: readonly ts.Node[]): ReadonlySet<ts.Node> {
  const declarations = nodes
    .filter(ts.isIdentifier)
    .filter(isReference)
    .flatMap((name) => graph.declarationOf(name) ?? []);
  return new Set(declarations.filter((declaration) => graph.isOwn(declaration) && !isCallee(declaration)));
}
