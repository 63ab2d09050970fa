/** Questions that the syntax alone answers. */
import { ts } from "ts-morph";
import { PRIVATE_MEMBER, REPEATED_CLASS } from "../../core/ir/ir.ts";
import { isAssignmentOperator, isIncrement, isWrapper, unwrapped } from "../syntax/references.ts";

const Kind = ts.SyntaxKind;

export type MemberAccess = ts.PropertyAccessExpression | ts.ElementAccessExpression;

export function isAccess(node: ts.Node): node is MemberAccess {
  return ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node);
}

export function isThisOrSuper(node: ts.Node): node is ts.ThisExpression | ts.SuperExpression {
  return node.kind === Kind.ThisKeyword || node.kind === Kind.SuperKeyword;
}

export function isPath(node: ts.Node): boolean {
  if (ts.isPropertyAccessExpression(node)) return isPath(node.expression);
  return ts.isIdentifier(node) || node.kind === Kind.ThisKeyword;
}

export function isDynamicImport(node: ts.Node): node is ts.CallExpression {
  return ts.isCallExpression(node) && node.expression.kind === Kind.ImportKeyword;
}

export function isAssignment(node: ts.Node): node is ts.BinaryExpression {
  return ts.isBinaryExpression(node) && isAssignmentOperator(node.operatorToken.kind);
}

export function isUpdate(node: ts.Node): node is ts.PrefixUnaryExpression | ts.PostfixUnaryExpression {
  return (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) && isIncrement(node);
}

/** Tests whether the value of an expression is discarded. */
export function isUnused(node: ts.Node): boolean {
  const { parent } = node;
  if (isWrapper(parent)) return isUnused(parent);
  if (ts.isForStatement(parent)) return parent.condition !== node;
  if (ts.isBinaryExpression(parent) && parent.operatorToken.kind === Kind.CommaToken) {
    return parent.left === node || isUnused(parent);
  }
  return ts.isExpressionStatement(parent) || ts.isVoidExpression(parent);
}

/** Returns the outermost expression that only wraps or awaits a node. Its parent uses the value. */
export function userOf(node: ts.Node): ts.Node {
  return isWrapper(node.parent) || ts.isAwaitExpression(node.parent) ? userOf(node.parent) : node;
}

export function hasModifier(node: ts.Node, kind: ts.SyntaxKind): boolean {
  return ts.canHaveModifiers(node) && node.modifiers?.some((modifier) => modifier.kind === kind) === true;
}

export function isStatic(member: ts.Node): boolean {
  return ts.isClassStaticBlockDeclaration(member) || hasModifier(member, Kind.StaticKeyword);
}

/** Tests for a private or protected member. */
export function isNonPublic(member: ts.Declaration | undefined): boolean {
  const flags = member === undefined ? 0 : ts.getCombinedModifierFlags(member);
  return (flags & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;
}

/** Tests whether a node, with everything in it, is absent from the compiled JavaScript. */
export function isErased(node: ts.Node): boolean {
  if (ts.isExpressionWithTypeArguments(node)) return false;
  if (ts.isHeritageClause(node)) return node.token === Kind.ImplementsKeyword;
  if (ts.isTypeNode(node) || ts.isTypeParameterDeclaration(node)) return true;
  if (ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)) return true;
  if (hasModifier(node, Kind.DeclareKeyword)) return true;
  if (ts.isFunctionLike(node)) return !("body" in node) || node.body === undefined;
  if (ts.isParameter(node)) return ts.isIdentifier(node.name) && node.name.text === "this";
  if (ts.isModuleDeclaration(node)) return node.body === undefined || isErased(node.body);
  if (ts.isModuleBlock(node)) return node.statements.every(isErased);
  return ts.isPropertyDeclaration(node) && hasModifier(node, Kind.AbstractKeyword);
}

/** Visits the children that are evaluated or that name a variable, which excludes types, labels and property names. */
export function forEachOperand(node: ts.Node, visit: (child: ts.Node) => void): void {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node) || ts.isImportEqualsDeclaration(node)) return;
  ts.forEachChild(node, (child) => {
    if (ts.isIdentifier(child) ? isVariable(child, node) : !isErased(child)) visit(child);
  });
}

function isVariable(name: ts.Identifier, parent: ts.Node): boolean {
  if (ts.isBindingElement(parent)) return parent.propertyName !== name;
  if (ts.isShorthandPropertyAssignment(parent) || ts.isVariableDeclaration(parent) || ts.isParameter(parent)) {
    return true;
  }
  if (ts.isLabeledStatement(parent) || ts.isBreakOrContinueStatement(parent)) return false;
  return !("name" in parent) || parent.name !== name;
}

export function isVar(node: ts.Node): boolean {
  return ts.isVariableDeclarationList(node) && (node.flags & ts.NodeFlags.BlockScoped) === 0;
}

/** Tests whether a node is the scope of the `var` declarations in it. */
export function isVarScope(node: ts.Node): boolean {
  const isModule = ts.isSourceFile(node) || ts.isModuleBlock(node);
  return isModule || ts.isFunctionLike(node) || ts.isClassStaticBlockDeclaration(node);
}

/** Returns the function, field or static block that determines `this` at a node. */
export function thisContainer(node: ts.Node): ts.Node | undefined {
  for (let child = node; !ts.isSourceFile(child); child = child.parent) {
    const { parent } = child;
    if (ts.isComputedPropertyName(child) || ts.isDecorator(child) || ts.isArrowFunction(parent)) continue;
    if (ts.isFunctionLike(parent) || ts.isPropertyDeclaration(parent)) return parent;
    if (ts.isClassStaticBlockDeclaration(parent)) return parent;
  }
  return undefined;
}

export function baseOf(node: ts.ClassLikeDeclaration): ts.Expression | undefined {
  return node.heritageClauses?.find((clause) => clause.token === Kind.ExtendsKeyword)?.types[0]?.expression;
}

/** Returns the key of a property whose name is not computed. */
export function literalKey(name: ts.PropertyName): string | undefined {
  if (ts.isPrivateIdentifier(name)) return privateKey(name);
  if (ts.isComputedPropertyName(name))
    return ts.isStringLiteralLike(name.expression) ? name.expression.text : undefined;
  return ts.isBigIntLiteral(name) ? bigintOf(name)?.toString() : name.text;
}

/** The key of a private member is its name, a lone surrogate, and the position of the class that declares it. */
export function privateKey(name: ts.PrivateIdentifier): string {
  return keyInClass(name.text, privateMember(name)?.parent ?? name);
}

/**
 * The private methods and accessors of a class are stored on its prototype, but belong only to the objects that its
 * constructor has initialised. Returns the key of the hidden field that marks those objects, if the member is of that
 * kind.
 */
export function brandKey(member: ts.ClassElement | undefined): string | undefined {
  if (member?.name === undefined || !ts.isPrivateIdentifier(member.name)) return undefined;
  return ts.isPropertyDeclaration(member) || isStatic(member) ? undefined : keyInClass("#", member.parent);
}

/** Returns the key that an object has if and only if it has a private member. */
export function presenceKey(name: ts.PrivateIdentifier): string {
  return brandKey(privateMember(name)) ?? privateKey(name);
}

export function keyInClass(name: string, owner: ts.Node): string {
  const repeats = (node: ts.Node): boolean =>
    ts.isFunctionLike(node) || ts.isIterationStatement(node, false) || ts.isPropertyDeclaration(node);
  const suffix = ts.findAncestor(owner, repeats) === undefined ? "" : REPEATED_CLASS;
  return `${name}${PRIVATE_MEMBER}${owner.getSourceFile().fileName}:${String(owner.pos)}${suffix}`;
}

export function privateMember(name: ts.PrivateIdentifier): ts.ClassElement | undefined {
  const declares = (member: ts.ClassElement): boolean =>
    member.name !== undefined && ts.isPrivateIdentifier(member.name) && member.name.text === name.text;
  const declaredIn = (node: ts.Node | undefined): ts.ClassElement | undefined =>
    node !== undefined && ts.isClassLike(node) ? node.members.find(declares) : undefined;
  return declaredIn(ts.findAncestor(name, (node) => declaredIn(node) !== undefined));
}

/** Returns undefined for a malformed literal. */
export function bigintOf(node: ts.BigIntLiteral): bigint | undefined {
  const digits = node.text.slice(0, -1).replaceAll("_", "");
  return /^(\d+|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i.test(digits) ? BigInt(digits) : undefined;
}

/** Returns the target of an assignment, an update or a `delete`. */
export function writtenBy(node: ts.Node): ts.Expression | undefined {
  if (isAssignment(node)) return unwrapped(node.left);
  if (isUpdate(node)) return unwrapped(node.operand);
  return ts.isDeleteExpression(node) ? unwrapped(node.expression) : undefined;
}
