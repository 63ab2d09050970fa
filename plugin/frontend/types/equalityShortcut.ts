/**
 * Recognises a comparison by identity with which a test for equal content only saves work, so that a copy gets the same
 * result:
 *
 *     const isEqual = (a: Tier, b: Tier) => a === b || a.name === b.name; // a shortcut
 *     const mayEdit = (a: User, b: User) => a === b || a.rank > b.rank;   // none
 */
import { ts } from "ts-morph";
import { contains } from "../syntax/contains.ts";
import { isWrapper } from "../syntax/references.ts";
import { declarationOf, isAccess, rootOf } from "./operandSources.ts";

const { AmpersandAmpersandToken, BarBarToken, EqualsEqualsEqualsToken, TrueKeyword } = ts.SyntaxKind;

export function isEqualityShortcut(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (!isOperation(node, EqualsEqualsEqualsToken)) return false;
  const [a, b] = [node.left, node.right].flatMap((side) => declarationOf(side, checker) ?? []).filter(ts.isParameter);
  if (a === undefined || a.parent !== b?.parent) return false;

  const startsAt = (part: ts.Node, parameter: ts.Node): boolean => declarationOf(rootOf(part), checker) === parameter;
  const areCounterparts = (left: ts.Node, right: ts.Node): boolean =>
    isSamePath(left, right) && startsAt(left, a) && startsAt(right, b);
  const comparesContent = (test: ts.Node): boolean => {
    if (isWrapper(test)) return comparesContent(test.expression);
    if (isOperation(test, AmpersandAmpersandToken)) return comparesContent(test.left) && comparesContent(test.right);
    return isOperation(test, EqualsEqualsEqualsToken) && areCounterparts(test.left, test.right);
  };
  // A deep equality passes on parts of both parameters. A search for an ancestor passes one of them as it is.
  const descends = (call: ts.Node): boolean =>
    ts.isCallExpression(call) &&
    checker.getResolvedSignature(call)?.declaration === a.parent &&
    call.arguments.every((argument) => declarationOf(argument, checker)?.parent !== a.parent);

  const { parent } = node;
  if (isOperation(parent, BarBarToken) && parent.left === node)
    return comparesContent(parent.right) || contains(parent.right, descends);
  return ts.isIfStatement(parent) && returnsTrue(parent.thenStatement) && contains(a.parent, descends);
}

function isOperation<Operator extends ts.BinaryOperator>(
  node: ts.Node,
  operator: Operator,
): node is ts.BinaryExpression & { readonly operatorToken: ts.Token<Operator> } {
  return ts.isBinaryExpression(node) && node.operatorToken.kind === operator;
}

/** Tests whether two expressions take the same steps from their roots, as `a.perks[0]` and `b.perks[0]` do. */
function isSamePath(left: ts.Node, right: ts.Node): boolean {
  if (!isAccess(left) || !isAccess(right)) return !isAccess(left) && !isAccess(right);
  const stepOf = (access: ts.AccessExpression): string =>
    ts.isPropertyAccessExpression(access) ? access.name.text : `[${access.argumentExpression.getText()}]`;
  return stepOf(left) === stepOf(right) && isSamePath(left.expression, right.expression);
}

function returnsTrue(statement: ts.Statement): boolean {
  const first = ts.isBlock(statement) ? statement.statements.at(0) : statement;
  return first !== undefined && ts.isReturnStatement(first) && first.expression?.kind === TrueKeyword;
}
