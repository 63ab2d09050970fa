/** The backward slice of what a method stores, returns, throws or sends. It follows data, and not control. */
import { ts } from "ts-morph";
import { isAccess, isAssignment } from "../desugar/nodes.ts";
import { unwrapped } from "../syntax/references.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import type { UseSearch } from "./keys/uses.ts";
import type { SideEffect } from "./pointsTo/heap.ts";
import { isCode, type FunctionCode } from "./serviceClass.ts";

/** @param skipped Code whose values lead to no output. */
export function outputSlice(
  search: UseSearch,
  code: FunctionCode,
  skipped: ReadonlySet<ts.Node>,
): ReadonlySet<ts.Node> {
  const { facts } = search;
  const { callees } = facts.pointsTo.heap;
  const effects = facts.effectsOf(code);
  const nodes = [...new Set(facts.codeRunBy(code).flatMap((run) => nodesIn(run)))];
  const assignments = Map.groupBy(nodes.filter(isAssignment), ({ left }) => search.declarationOf(left));
  const calls = nodes.filter((node) => ts.isCallExpression(node) || ts.isNewExpression(node));
  const writes = effects.filter(({ kind }) => kind === "write");
  const operandsOf = ({ node }: SideEffect): readonly ts.Node[] => {
    if (skipped.has(node) || skipped.has(node.parent)) return [];
    if (ts.isCallExpression(node) || ts.isNewExpression(node)) return node.arguments ?? [];
    if (ts.isThrowStatement(node)) return [node.expression];
    const key = ts.isElementAccessExpression(node) ? [node.argumentExpression] : [];
    return isAssignment(node.parent) ? [...key, node.parent.right] : key;
  };
  const isOutput = ({ kind, objects }: SideEffect): boolean =>
    kind === "write"
      ? [...objects].some((object) => facts.state.has(object) || object.kind === "foreign")
      : kind === "send" || kind === "throw" || kind === "foreign";

  /** Lists the nodes from which a declaration gets its values. */
  const sourcesOf = (declaration: ts.Node): readonly (ts.Node | undefined)[] => {
    const { parent } = declaration;
    if (ts.isBindingElement(declaration)) return [declaration.initializer, parent.parent];
    if (ts.isVariableDeclaration(declaration))
      return [ts.isForOfStatement(parent.parent) ? parent.parent.expression : declaration.initializer];
    if (!ts.isParameter(declaration) || !isCode(parent)) return [];
    return calls
      .filter((call) => callees.get(call)?.has(parent))
      .map((call) => {
        const callee = unwrapped(call.expression);
        // A callback gets the elements of the receiver.
        const isCallback = call.arguments?.some((operand) =>
          facts.valuesOf(operand).some(({ node }) => node === parent),
        );
        return isCallback === true && isAccess(callee)
          ? callee.expression
          : call.arguments?.[parent.parameters.indexOf(declaration)];
      });
  };

  const slice = new Set<ts.Node>([...returnedBy(code), ...effects.filter(isOutput).flatMap(operandsOf)]);
  const add = (node: ts.Node | undefined): void => {
    if (node !== undefined) slice.add(node);
  };
  for (const node of slice) {
    if (ts.isBindingElement(node) || ts.isVariableDeclaration(node) || ts.isParameter(node)) {
      sourcesOf(node).forEach(add);
      for (const { right } of assignments.get(node) ?? []) add(right);
    } else if (isCode(node)) returnedBy(node).forEach(add);
    else if (ts.isPropertyAccessExpression(node)) add(node.expression);
    else if (!ts.isClassLike(node) && !ts.isSourceFile(node)) ts.forEachChild(node, add);
    add(search.declarationOf(node));
    for (const callee of callees.get(node) ?? []) add(callee);
    // A value that is stored in a local object leaves with that object.
    const locals = facts.valuesOf(node).filter((object) => object.kind !== "data" && !facts.state.has(object));
    for (const write of locals.length > 0 ? writes : [])
      if (locals.some((object) => write.objects.has(object))) operandsOf(write).forEach(add);
  }
  return slice;
}
