/** Conservative tests of what evaluating a piece of code can do to the objects that it names. */
import { ts } from "ts-morph";
import { isScalar } from "../../frontend/regions/types.ts";
import { isAssigned, isWrapper, referencedSymbol, unwrapped } from "../../frontend/syntax/references.ts";
import type { Sources } from "./sources.ts";

/** Tests whether evaluating a node only creates functions and literals, and therefore neither reads nor changes an object. */
export function isInert(node: ts.Node, sources: Sources): boolean {
  const all = (parts: readonly (ts.Node | undefined)[]): boolean =>
    parts.every((part) => part === undefined || isInert(part, sources));
  if (ts.isClassElement(node) || ts.isObjectLiteralElement(node)) {
    if (node.name === undefined ? !ts.isConstructorDeclaration(node) : ts.isComputedPropertyName(node.name))
      return false;
    if (ts.isShorthandPropertyAssignment(node)) return all([node.name]);
    if (ts.canHaveDecorators(node) && ts.getDecorators(node) !== undefined) return false;
    const isEvaluated = ts.isPropertyAssignment(node) || (ts.isPropertyDeclaration(node) && isStatic(node));
    return !isEvaluated || all([node.initializer]);
  }
  if (ts.isClassLike(node)) {
    const bases = node.heritageClauses?.flatMap(({ types }) => types.map(({ expression }) => expression)) ?? [];
    return ts.getDecorators(node) === undefined && all([...bases, ...node.members]);
  }
  if (ts.isVariableDeclaration(node)) return ts.isIdentifier(node.name) && isConstant(node) && all([node.initializer]);
  if (ts.isArrayLiteralExpression(node)) return all(node.elements);
  if (ts.isObjectLiteralExpression(node)) return all(node.properties);
  if (isWrapper(node)) return all([node.expression]);
  // A name yields a reference, and reads no object. Only a variable may have another value later.
  if (ts.isIdentifier(node)) return !isVariable(referencedSymbol(node, sources.checker), sources);
  return isFunctionLiteral(node, sources) || ts.isLiteralExpression(node) || INERT.has(node.kind);
}

const INERT: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.TrueKeyword,
  ts.SyntaxKind.FalseKeyword,
  ts.SyntaxKind.NullKeyword,
  ts.SyntaxKind.InterfaceDeclaration,
  ts.SyntaxKind.TypeAliasDeclaration,
]);

function isVariable(symbol: ts.Symbol | undefined, sources: Sources): boolean {
  const { flags = 0, valueDeclaration: declaration } = (symbol && sources.target(symbol)) ?? {};
  return declaration !== undefined && (flags & ts.SymbolFlags.Variable) !== 0 && !isConstant(declaration);
}

export function isConstant(declaration: ts.Declaration): boolean {
  return (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0;
}

export function isStatic(member: ts.Declaration): boolean {
  return (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0;
}

function isAccessor(node: ts.Node, { checker }: Sources): boolean {
  const symbol = ts.isPropertyAccessExpression(node) ? checker.getSymbolAtLocation(node) : undefined;
  return ((symbol?.flags ?? 0) & ts.SymbolFlags.Accessor) !== 0;
}

/** Tests for a function that closes over nothing but its module, also inside `pure(...)` or `injective(...)`. */
export function isFunctionLiteral(node: ts.Node, sources: Sources): boolean {
  if (ts.isVariableDeclaration(node))
    return node.initializer !== undefined && isFunctionLiteral(unwrapped(node.initializer), sources);
  if (ts.isCallExpression(node))
    return (
      ["pure", "injective"].includes(sources.libraryName(node.expression) ?? "") &&
      node.arguments.every((arg) => isInert(arg, sources))
    );
  return ts.isFunctionDeclaration(node) || ts.isArrowFunction(node) || ts.isFunctionExpression(node);
}

/** The built-in functions that only read their arguments. */
const READERS: ReadonlySet<string> = new Set(["Set", "Map", "keys", "values", "entries", "from", "stringify"]);

/**
 * Tests whether a use of a value may change it, or hand out one of its objects. Every other use only reads primitives,
 * and cannot tell the value from a copy.
 */
export function exposes(node: ts.Node, sources: Sources): boolean {
  const { checker } = sources;
  const { parent } = node;
  if (isAssigned(node) || ts.isDeleteExpression(parent) || isAccessor(node, sources)) return true;
  const type = checker.getTypeAtLocation(node);
  if (isWrapper(parent)) return exposes(parent, sources);
  if (isScalar(type)) return false;
  if (ts.isPropertyAccessExpression(parent) || ts.isElementAccessExpression(parent)) {
    if (parent.expression !== node) return true;
    const isCalled = ts.isCallExpression(parent.parent) && parent.parent.expression === parent;
    if (!isCalled) return exposes(parent, sources);
    return !(ts.isPropertyAccessExpression(parent) && isFlat(type, checker) && onlyReads(type, parent, checker));
  }
  const isRead =
    ts.isSpreadElement(parent) ||
    ts.isSpreadAssignment(parent) ||
    ts.isForOfStatement(parent) ||
    (ts.isCallOrNewExpression(parent) && READERS.has(sources.libraryName(parent.expression) ?? ""));
  return !(isRead && isFlat(type, checker));
}

/** Tests for a collection or record of primitives. */
function isFlat(type: ts.Type, checker: ts.TypeChecker): boolean {
  if ((type.flags & ts.TypeFlags.Object) === 0) return false;
  if (collectionOf(type, checker) !== undefined)
    return checker.getTypeArguments(type as ts.TypeReference).every(isScalar);
  const indexed = checker.getIndexInfosOfType(type).map((info) => info.type);
  return [...indexed, ...type.getProperties().map((one) => checker.getTypeOfSymbol(one))].every(isScalar);
}

function globalType(name: string, checker: ts.TypeChecker): ts.Symbol | undefined {
  return checker.resolveName(name, undefined, ts.SymbolFlags.Type, false);
}

function collectionOf(type: ts.Type, checker: ts.TypeChecker): string | undefined {
  const isKind = (kind: string): boolean =>
    [kind, `Readonly${kind}`].some((name) => globalType(name, checker) === type.getSymbol());
  return checker.isTupleType(type) ? "Array" : ["Array", "Map", "Set"].find(isKind);
}

/** Tests for a method that the language's read-only view of a collection has too. */
function onlyReads(type: ts.Type, { name }: ts.PropertyAccessExpression, checker: ts.TypeChecker): boolean {
  const kind = collectionOf(type, checker);
  const view = kind === undefined ? undefined : globalType(`Readonly${kind}`, checker);
  return view !== undefined && checker.getDeclaredTypeOfSymbol(view).getProperty(name.text) !== undefined;
}
