/** Follows a reading of the clock through arithmetic, variables and calls, to see whether any code may keep it. */
import { ts } from "ts-morph";
import { isAccess } from "../../desugar/nodes.ts";
import { isAssignmentOperator, isWrapper } from "../../syntax/references.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { ownerOf } from "../pointsTo/variables.ts";
import { isCode } from "../serviceClass.ts";
import { encloses, parametersOf, type UseSearch } from "./uses.ts";

const Kind = ts.SyntaxKind;
const RELATIONS = new Set([
  Kind.LessThanToken,
  Kind.LessThanEqualsToken,
  Kind.GreaterThanToken,
  Kind.GreaterThanEqualsToken,
]);

/** @param root The code that reads the clock, by itself or in a function that it calls. */
export function isOnlyCompared(reading: ts.Node, root: ts.Node, search: UseSearch): boolean {
  const { facts } = search;
  const { callees } = facts.pointsTo.heap;

  const mentionsOf = (variable: ts.Node | undefined): readonly ts.Node[] | undefined => {
    if (variable === undefined || !(ts.isVariableDeclaration(variable) || ts.isParameter(variable))) return undefined;
    const isField = ts.isParameterPropertyDeclaration(variable, variable.parent);
    const { name } = variable;
    if (isField || !ts.isIdentifier(name)) return undefined;
    return nodesIn(ownerOf(variable)).filter((node) => node !== name && search.declarationOf(node) === variable);
  };

  /** Lists the expressions that get their value from one, or returns undefined if it may go elsewhere. */
  const successorsOf = (node: ts.Node): readonly ts.Node[] | undefined => {
    const { parent } = node;
    if (ts.isBinaryExpression(parent)) {
      if (RELATIONS.has(parent.operatorToken.kind)) return [];
      return isAssignmentOperator(parent.operatorToken.kind) ? undefined : [parent];
    }
    if (isWrapper(parent) || isAccess(parent) || ts.isPrefixUnaryExpression(parent)) return [parent];
    if (ts.isReturnStatement(parent) || ts.isArrowFunction(parent)) {
      const code = ts.findAncestor(parent, ts.isFunctionLike);
      const callers = facts.codeRunBy(root).flatMap((caller) => nodesIn(caller));
      const calls = callers.filter((call) => code !== undefined && callees.get(call)?.has(code) === true);
      return calls.length > 0 ? calls : undefined;
    }
    if (!ts.isCallExpression(parent) && !ts.isNewExpression(parent)) return mentionsOf(parent);
    if (encloses(parent.expression, node)) return [parent];
    if (/^(?:Math\.\w+|Number|Date)$/.test(facts.libraryNameOf(parent.expression) ?? "")) return [parent];
    const operands: readonly ts.Node[] = parent.arguments ?? [];
    const received = [...(callees.get(parent) ?? [])].map((code) =>
      isCode(code) ? mentionsOf(parametersOf(code)[operands.indexOf(node)]) : undefined,
    );
    return received.length > 0 && received.every((mentions) => mentions !== undefined) ? received.flat() : undefined;
  };

  const reached = new Set([reading]);
  for (const node of reached) {
    const successors = successorsOf(node);
    if (successors === undefined) return false;
    for (const successor of successors) reached.add(successor);
  }
  return true;
}
