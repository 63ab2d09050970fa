import { ts } from "ts-morph";

/**
 * Visits the nodes that exist at run time, parents first. It skips types and decorators.
 *
 * @param visit Returns false to skip the node's children.
 */
export function visitEvaluated(node: ts.Node, visit: (node: ts.Node) => boolean): void {
  const isType = ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node) && !ts.isToken(node);
  const isDeclared =
    ts.isTypeParameterDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isInterfaceDeclaration(node);
  if (isType || isDeclared || ts.isDecorator(node) || ts.isIndexSignatureDeclaration(node) || !visit(node)) return;
  ts.forEachChild(node, (child) => visitEvaluated(child, visit));
}

type Wrapper = ts.ParenthesizedExpression | ts.AssertionExpression | ts.SatisfiesExpression | ts.NonNullExpression;

/** Tests for syntax that does not change the value or the reference of the expression inside it. */
function isWrapper(node: ts.Node): node is Wrapper {
  return (
    ts.isParenthesizedExpression(node) ||
    ts.isAssertionExpression(node) ||
    ts.isSatisfiesExpression(node) ||
    ts.isNonNullExpression(node)
  );
}

export function skipWrappers(node: ts.Expression): ts.Expression {
  return isWrapper(node) ? skipWrappers(node.expression) : node;
}

/** The inverse of {@link skipWrappers}. */
export function outermost(node: ts.Node): ts.Node {
  return isWrapper(node.parent) ? outermost(node.parent) : node;
}

/** Tests whether an expression is assigned, updated or deleted, or is a pattern that is assigned. */
export function isWritten(inner: ts.Node): boolean {
  const node = outermost(inner);
  const { parent } = node;
  if (ts.isBinaryExpression(parent)) {
    const { kind } = parent.operatorToken;
    return parent.left === node && kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment;
  }
  if (ts.isPrefixUnaryExpression(parent) || ts.isPostfixUnaryExpression(parent))
    return parent.operator === ts.SyntaxKind.PlusPlusToken || parent.operator === ts.SyntaxKind.MinusMinusToken;
  if (ts.isForOfStatement(parent) || ts.isForInStatement(parent)) return parent.initializer === node;
  if (ts.isArrayLiteralExpression(parent)) return isWritten(parent);
  if (ts.isSpreadElement(parent)) return ts.isArrayLiteralExpression(parent.parent) && isWritten(parent.parent);
  if (ts.isSpreadAssignment(parent)) return isWritten(parent.parent);
  if (ts.isPropertyAssignment(parent)) return parent.initializer === node && isWritten(parent.parent);
  return ts.isDeleteExpression(parent);
}

/** Finds the function or the field that determines `this` at a node. */
export function thisOwnerOf(inner: ts.Node): ts.Node | undefined {
  return ts.findAncestor(
    inner,
    (node) => ts.isPropertyDeclaration(node) || (ts.isFunctionLike(node) && !ts.isArrowFunction(node)),
  );
}

export type OptionalLink = ts.OptionalChain & { readonly questionDotToken: ts.Node };

/** Finds the `?.` nearest to the end of a chain. */
export function lastOptional(node: ts.Expression): OptionalLink | undefined {
  if (!ts.isOptionalChain(node)) return undefined;
  return "questionDotToken" in node && (node.questionDotToken as ts.Node | undefined) !== undefined
    ? (node as OptionalLink)
    : lastOptional(node.expression);
}
