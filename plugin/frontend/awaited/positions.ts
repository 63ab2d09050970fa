/** Classifies an expression by what its parent does with the value. */
import { ts } from "ts-morph";
import { isAccess } from "../desugar/nodes.ts";
import { isAssigned, isReference, isWrapper } from "../syntax/references.ts";

const Kind = ts.SyntaxKind;

const LOGICAL: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.AmpersandAmpersandToken, Kind.BarBarToken, Kind.QuestionQuestionToken],
]);

const COMPARISONS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.EqualsEqualsEqualsToken, Kind.ExclamationEqualsEqualsToken],
  ...[Kind.EqualsEqualsToken, Kind.ExclamationEqualsToken],
]);

const STORES: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.EqualsToken, Kind.QuestionQuestionEqualsToken, Kind.BarBarEqualsToken, Kind.AmpersandAmpersandEqualsToken],
]);

/** Tests for an expression that reads or computes a value, as opposed to one that only passes on those of its parts. */
export function isSource(node: ts.Node): node is ts.Expression {
  if (ts.isCallOrNewExpression(node) || ts.isAwaitExpression(node) || node.kind === Kind.ThisKeyword) return true;
  if (!ts.isIdentifier(node)) return isAccess(node) && !isAssigned(node);
  const { parent } = node;
  const isDeclared = "name" in parent && parent.name === node && !ts.isShorthandPropertyAssignment(parent);
  return isReference(node) && !isDeclared && !isAssigned(node);
}

/** Tests whether the value may become that of the parent. */
export function isPassedOn(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isConditionalExpression(parent)) return parent.condition !== node;
  if (!ts.isBinaryExpression(parent)) return isWrapper(parent);
  return parent.right === node && (LOGICAL.has(parent.operatorToken.kind) || isComma(parent));
}

export function isTested(node: ts.Node): boolean {
  const { parent } = node;
  if (isPassedOn(node)) return isTested(parent);
  if (ts.isPrefixUnaryExpression(parent)) return parent.operator === Kind.ExclamationToken;
  if (ts.isBinaryExpression(parent))
    return LOGICAL.has(parent.operatorToken.kind) || COMPARISONS.has(parent.operatorToken.kind);
  if (ts.isForStatement(parent)) return parent.condition === node;
  return [ts.isIfStatement, ts.isWhileStatement, ts.isDoStatement, ts.isConditionalExpression].some((is) => is(parent));
}

export function isDiscarded(node: ts.Node): boolean {
  const { parent } = node;
  if (isPassedOn(node)) return isDiscarded(parent);
  return ts.isExpressionStatement(parent) || (ts.isBinaryExpression(parent) && isComma(parent));
}

/** Tests for the operand of `await` or `void`, and for that of `instanceof`, whose author expects a promise. */
export function isExpected(node: ts.Node): boolean {
  const { parent } = node;
  if (isPassedOn(node)) return isExpected(parent);
  if (ts.isBinaryExpression(parent)) return parent.operatorToken.kind === Kind.InstanceOfKeyword;
  return ts.isAwaitExpression(parent) || ts.isVoidExpression(parent);
}

/** Returns the array or the object literal of which the value is a part. */
export function literalAround({ parent }: ts.Node): ts.Expression | undefined {
  const isWrapped = [ts.isPropertyAssignment, ts.isShorthandPropertyAssignment, isSpread].some((is) => is(parent));
  const literal = isWrapped ? parent.parent : parent;
  return ts.isArrayLiteralExpression(literal) || ts.isObjectLiteralExpression(literal) ? literal : undefined;
}

export function isSpread(node: ts.Node): boolean {
  return ts.isSpreadElement(node) || ts.isSpreadAssignment(node);
}

/** Returns the function that returns or yields the value. */
export function returnerOf(node: ts.Node): ts.SignatureDeclaration | undefined {
  const { parent } = node;
  const isResult = ts.isReturnStatement(parent) || ts.isYieldExpression(parent) || ts.isArrowFunction(parent);
  return isResult ? ts.findAncestor(parent, ts.isFunctionLike) : undefined;
}

/** Returns the expression to which the value is assigned. */
export function assigneeOf(node: ts.Node): ts.Expression | undefined {
  const { parent } = node;
  const isStored = ts.isBinaryExpression(parent) && parent.right === node && STORES.has(parent.operatorToken.kind);
  return isStored ? parent.left : undefined;
}

/** Returns the declaration whose initial value this is. */
export function initialisedBy(node: ts.Node): ts.VariableLikeDeclaration | undefined {
  const { parent } = node;
  const isVariable = ts.isVariableDeclaration(parent) || ts.isParameter(parent) || ts.isBindingElement(parent);
  return (isVariable || ts.isPropertyDeclaration(parent)) && parent.initializer === node ? parent : undefined;
}

/** Tests whether a `try` of the same function would see an exception here. */
export function isInTry(node: ts.Node): boolean {
  const isGuarded = (inner: ts.Node): boolean => ts.isTryStatement(inner.parent) && inner.parent.tryBlock === inner;
  const found = ts.findAncestor(
    node,
    (inner) => ts.isSourceFile(inner) || ts.isFunctionLike(inner) || isGuarded(inner),
  );
  return found !== undefined && ts.isBlock(found);
}

function isComma({ operatorToken }: ts.BinaryExpression): boolean {
  return operatorToken.kind === Kind.CommaToken;
}
