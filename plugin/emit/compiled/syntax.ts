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

export function baseOf(node: ts.ClassDeclaration): ts.Expression | undefined {
  return node.heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword)?.types[0]?.expression;
}

export function computedNameOf({ name }: ts.NamedDeclaration): ts.Expression | undefined {
  return name !== undefined && ts.isComputedPropertyName(name) ? name.expression : undefined;
}

export function isStatic(member: ts.ClassElement): boolean {
  return (
    ts.isClassStaticBlockDeclaration(member) || (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0
  );
}

export function isTopLevelConstant(node: ts.Node): node is ts.VariableDeclaration {
  if (!ts.isVariableDeclaration(node) || (node.parent.flags & ts.NodeFlags.Const) === 0) return false;
  return ts.isVariableStatement(node.parent.parent) && ts.isSourceFile(node.parent.parent.parent);
}

/** Tests whether an identifier is evaluated or assigned, as opposed to naming a member, a declaration or a label. */
export function isReference(node: ts.Identifier): boolean {
  const { parent } = node;
  if (ts.isShorthandPropertyAssignment(parent)) return true;
  const { name, propertyName, label } = parent as { name?: ts.Node; propertyName?: ts.Node; label?: ts.Node };
  return name !== node && propertyName !== node && label !== node;
}

/** Tests for a function literal, or a name such as `digest` or `hashes.digest`. */
export function isLiteralOrName(expression: ts.Expression): boolean {
  const node = skipWrappers(expression);
  if (ts.isPropertyAccessExpression(node)) return isLiteralOrName(node.expression);
  return ts.isFunctionLike(node) || ts.isIdentifier(node);
}

/** Tests for `new C()` and `x instanceof C`, which give no access to the static members of `C`. */
export function isConstructedOrTested(use: ts.Node): boolean {
  const { parent } = use;
  if (ts.isNewExpression(parent)) return parent.expression === use;
  return ts.isBinaryExpression(parent) && parent.operatorToken.kind === ts.SyntaxKind.InstanceOfKeyword;
}

export function isOnPrototype(member: ts.ClassElement): boolean {
  return !isStatic(member) && (ts.isMethodDeclaration(member) || ts.isAccessor(member)) && member.body !== undefined;
}

export function mentionsThis(node: ts.Node): boolean {
  return (
    node.kind === ts.SyntaxKind.ThisKeyword ||
    node.kind === ts.SyntaxKind.SuperKeyword ||
    ts.forEachChild(node, mentionsThis) === true
  );
}

export function isCalled(node: ts.Expression): boolean {
  const callee = outermost(node);
  return ts.isCallExpression(callee.parent) && callee.parent.expression === callee;
}
