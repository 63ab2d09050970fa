/** Tells by symbols and types where a compared value comes from: a constant, a look-up or an argument. */
import { ts } from "ts-morph";
import { contains } from "../syntax/contains.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isWrapper } from "../syntax/references.ts";
import { isOfPackage } from "./packageSearch.ts";
import { isCallableType, isScalar, membersOf } from "./typeKinds.ts";

/**
 * Tests for an import or a top-level name, for a part of one, and for a list that holds one. A look-up such as
 * `tierOf("gold")` counts too: without an object among its arguments, it returns a constant, or else matches nothing.
 */
export function isConstant(node: ts.Expression, checker: ts.TypeChecker): boolean {
  if (isWrapper(node) || isAccess(node)) return isConstant(node.expression, checker);
  if (ts.isArrayLiteralExpression(node)) return node.elements.some((element) => isConstant(element, checker));
  if (ts.isCallExpression(node)) return isLookUp(node, checker);
  const declaration = declarationOf(node, checker);
  if (declaration !== undefined && isTopLevel(declaration)) return true;
  const value = fixedValueOf(node, checker);
  return value !== undefined && isConstant(value, checker);
}

function isLookUp({ expression, arguments: given }: ts.CallExpression, checker: ts.TypeChecker): boolean {
  const takesObject = given.some((argument) => objectTypesOf(argument, checker).length > 0);
  const isFunction =
    ts.isIdentifier(expression) || isOfPackage(checker.getSymbolAtLocation(expression)?.valueDeclaration);
  return isFunction && !takesObject && isConstant(expression, checker);
}

/** Tests for a parameter of a method, for a part or an element of one, and for a list that holds one. */
export function isArgument(node: ts.Expression, checker: ts.TypeChecker): boolean {
  if (isWrapper(node) || isAccess(node)) return isArgument(node.expression, checker);
  if (ts.isArrayLiteralExpression(node)) return node.elements.some((element) => isArgument(element, checker));
  const named = declarationOf(node, checker);
  const declaration = named && ts.isBindingElement(named) ? ts.walkUpBindingElementsAndPatterns(named) : named;
  if (declaration === undefined) return false;
  if (ts.isParameter(declaration) && ts.isMethodDeclaration(declaration.parent)) return true;
  const value = iteratedBy(declaration) ?? fixedValueOf(node, checker);
  // A source that does not precede the use may be circular.
  return value !== undefined && value.end <= node.pos && isArgument(value, checker);
}

/** Returns the `list` of `for (const element of list)` and of `list.some((element) => …)`. */
function iteratedBy(element: ts.Declaration): ts.Expression | undefined {
  const owner = element.parent.parent as ts.Node | undefined;
  if (owner === undefined) return undefined;
  if (ts.isForOfStatement(owner) && owner.initializer === element.parent) return owner.expression;
  const isCallback = ts.isParameter(element) && ts.isCallExpression(owner);
  return isCallback && isAccess(owner.expression) ? owner.expression.expression : undefined;
}

/** Tests for a data object that a package exports, or for a part of one, unless the code only reads or copies it. */
export function isPassedImport(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (!ts.isIdentifier(node) && !isAccess(node)) return false;
  if (!isPassedOn(node)) return false;
  const { parent } = node;
  const name = ts.isShorthandPropertyAssignment(parent)
    ? checker.getShorthandAssignmentValueSymbol(parent)
    : checker.getSymbolAtLocation(rootOf(node));
  if (name === undefined || (name.flags & ts.SymbolFlags.Alias) === 0) return false;
  const file = checker.getAliasedSymbol(name).valueDeclaration?.getSourceFile();
  return file?.isDeclarationFile === true && objectTypesOf(node, checker).some(isData);
}

/**
 * Tests for a result of unanalysed code that may be the same object each time: that of a look-up in a package, or in
 * a `pure` function that names a constant.
 */
export function isPassedLookUp(node: ts.Node, checker: ts.TypeChecker): boolean {
  const call = rootOf(node);
  if (!ts.isCallExpression(call) || !isPassedOn(node)) return false;
  if (!isLookUp(call, checker) || !objectTypesOf(node, checker).some(isData)) return false;
  const name = checker.getSymbolAtLocation(rootOf(call.expression));
  const declaration = resolveAlias(name, checker)?.valueDeclaration;
  if (declaration === undefined || isOfPackage(declaration)) return declaration !== undefined;
  const value = ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  const isDataConstant = (part: ts.Node): boolean => {
    const variable = ts.isIdentifier(part) ? checker.getSymbolAtLocation(part)?.valueDeclaration : undefined;
    if (variable === undefined || !ts.isVariableDeclaration(variable) || variable.initializer === undefined)
      return false;
    return isTopLevel(variable) && objectTypesOf(part, checker).some(isData);
  };
  return value !== undefined && ts.isCallExpression(value) && contains(value, isDataConstant);
}

export function declarationOf(node: ts.Node, checker: ts.TypeChecker): ts.Declaration | undefined {
  return ts.isIdentifier(node) ? checker.getSymbolAtLocation(node)?.declarations?.[0] : undefined;
}

function isTopLevel({ parent }: ts.Declaration): boolean {
  return ts.findAncestor(parent, ts.isFunctionLike) === undefined;
}

/** Returns the initialiser of the `const` that an identifier names. */
function fixedValueOf(node: ts.Expression, checker: ts.TypeChecker): ts.Expression | undefined {
  const named = declarationOf(node, checker);
  const declaration = named && ts.isBindingElement(named) ? ts.walkUpBindingElementsAndPatterns(named) : named;
  if (declaration === undefined || !ts.isVariableDeclaration(declaration)) return undefined;
  const isFixed = (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0;
  // An initialiser that does not precede the use may be circular.
  return isFixed && declaration.end <= node.pos ? declaration.initializer : undefined;
}

function isPassedOn({ parent }: ts.Node): boolean {
  return !isAccess(parent) && !ts.isSpreadAssignment(parent) && !ts.isSpreadElement(parent);
}

export function rootOf(node: ts.Node): ts.Node {
  return isAccess(node) ? rootOf(node.expression) : node;
}

export function isAccess(node: ts.Node): node is ts.AccessExpression {
  return ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node);
}

export function objectTypesOf(node: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] {
  return membersOf(checker.getTypeAtLocation(node)).filter((type) => mayBeObject(type, checker));
}

export function mayBeObject(type: ts.Type, checker: ts.TypeChecker): boolean {
  return !isScalar(type) && (isUnspecific(type) || checker.isTypeAssignableTo(type, checker.getNonPrimitiveType()));
}

export function isUnspecific({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.TypeParameter | ts.TypeFlags.Unknown | ts.TypeFlags.NonPrimitive)) !== 0;
}

export function hasMethods(type: ts.Type, checker: ts.TypeChecker): boolean {
  return type.getProperties().some((property) => checker.getTypeOfSymbol(property).getCallSignatures().length > 0);
}

export function isData(type: ts.Type): boolean {
  return !isCallableType(type) && (type.flags & ts.TypeFlags.Any) === 0;
}
