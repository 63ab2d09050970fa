/** Classifies identifiers by their position in the syntax tree. */
import { ts } from "ts-morph";
import { MUTATORS } from "../../../decorators/constants.ts";

/** Tests whether an identifier declares or refers to a name in a scope, as opposed to a property or a label. */
export function isReference(identifier: ts.Identifier): boolean {
  const { parent } = identifier;
  // In `typeof this.field`, TypeScript parses `this` as an identifier.
  if (identifier.text === "this" && !ts.isParameter(parent)) return false;
  if (ts.isQualifiedName(parent)) return parent.left === identifier;
  if (ts.isBindingElement(parent) || ts.isImportSpecifier(parent)) return parent.propertyName !== identifier;
  if (ts.isLabeledStatement(parent) || ts.isBreakOrContinueStatement(parent) || ts.isMetaProperty(parent)) return false;
  if (ts.isImportTypeNode(parent)) return false;
  const isOfProperty = ts.isPropertyAccessExpression(parent) || ts.isPropertyAssignment(parent);
  const isOfMember = ts.isClassElement(parent) || ts.isTypeElement(parent) || ts.isEnumMember(parent);
  const hasPropertyName = isOfProperty || isOfMember || ts.isNamedTupleMember(parent);
  return !hasPropertyName || parent.name !== identifier;
}

/** Resolves an identifier. For `{ id }` the result is the variable, not the property. */
export function referencedSymbol(identifier: ts.Identifier, checker: ts.TypeChecker): ts.Symbol | undefined {
  const { parent } = identifier;
  return ts.isShorthandPropertyAssignment(parent) && parent.name === identifier
    ? checker.getShorthandAssignmentValueSymbol(parent)
    : checker.getSymbolAtLocation(identifier);
}

/** Tests whether an expression is the target of an assignment, an increment or a loop, also inside a pattern. */
export function isAssigned(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isBinaryExpression(parent)) return parent.left === node && isAssignmentOperator(parent.operatorToken.kind);
  if (ts.isPrefixUnaryExpression(parent) || ts.isPostfixUnaryExpression(parent)) return isIncrement(parent);
  if (ts.isForOfStatement(parent) || ts.isForInStatement(parent)) return parent.initializer === node;
  if (ts.isShorthandPropertyAssignment(parent)) return parent.name === node && isAssigned(parent.parent);
  if (ts.isPropertyAssignment(parent)) return parent.initializer === node && isAssigned(parent.parent);
  if (ts.isSpreadAssignment(parent) || ts.isSpreadElement(parent)) return isAssigned(parent.parent);
  return (ts.isArrayLiteralExpression(parent) || isWrapper(parent)) && isAssigned(parent);
}

/** Tests for a direct write to a variable or to a part of it. */
export function isChanged(node: ts.Node): boolean {
  const { parent } = node;
  const isMutator =
    ts.isPropertyAccessExpression(node) && [...MUTATORS.values()].flat().includes(node.name.text) && callOf(node);
  if (isAssigned(node) || ts.isDeleteExpression(parent) || isMutator) return true;
  const isPart =
    ts.isPropertyAccessExpression(parent) || ts.isElementAccessExpression(parent) || ts.isNonNullExpression(parent);
  return isPart && parent.expression === node && isChanged(parent);
}

export function isAssignmentOperator(kind: ts.SyntaxKind): boolean {
  return kind >= ts.SyntaxKind.FirstAssignment && kind <= ts.SyntaxKind.LastAssignment;
}

export function isIncrement({ operator }: ts.PrefixUnaryExpression | ts.PostfixUnaryExpression): boolean {
  return operator === ts.SyntaxKind.PlusPlusToken || operator === ts.SyntaxKind.MinusMinusToken;
}

/** Tests for parentheses, type assertions and type arguments, which have the value of the expression inside. */
export function isWrapper(node: ts.Node): node is ts.Expression & { readonly expression: ts.Expression } {
  if (ts.isParenthesizedExpression(node)) return true;
  if (ts.isAssertionExpression(node) || ts.isSatisfiesExpression(node) || ts.isNonNullExpression(node)) return true;
  return ts.isExpressionWithTypeArguments(node) && !ts.isHeritageClause(node.parent);
}

/** Returns the outermost expression that only wraps a node. */
export function wrapped(node: ts.Node): ts.Node {
  return isWrapper(node.parent) ? wrapped(node.parent) : node;
}

/** Returns the call or the tagged template of which an expression is the callee. */
export function callOf(callee: ts.Node): ts.CallExpression | ts.TaggedTemplateExpression | undefined {
  const { parent } = callee;
  if (ts.isCallExpression(parent)) return parent.expression === callee ? parent : undefined;
  if (ts.isTaggedTemplateExpression(parent)) return parent.tag === callee ? parent : undefined;
  return isWrapper(parent) ? callOf(parent) : undefined;
}

export function unwrapped(node: ts.Expression): ts.Expression {
  return isWrapper(node) ? unwrapped(node.expression) : node;
}

/** Lists the names that a declaration or pattern binds. */
export function boundNames(name: ts.BindingName): readonly ts.Identifier[] {
  if (ts.isIdentifier(name)) return [name];
  const elements: readonly ts.ArrayBindingElement[] = name.elements;
  return elements.flatMap((element) => (ts.isBindingElement(element) ? boundNames(element.name) : []));
}
