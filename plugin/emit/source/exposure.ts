/** Conservative tests of what evaluating a piece of code can do to the objects that it names. */
import { ts } from "ts-morph";
import { isScalar } from "../../frontend/regions/types.ts";
import { isAssigned, isWrapper, unwrapped } from "../../frontend/syntax/references.ts";
import type { Sources } from "./sources.ts";

/** Tests whether evaluating a node may run code or change an object. The bodies of functions are not evaluated. */
export function mayAct(node: ts.Node, sources: Sources): boolean {
  if (ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node)) return false;
  if (ts.isFunctionLike(node) || isFunctionLiteral(node, sources)) return false;
  if (ts.isPropertyDeclaration(node) && !isStatic(node)) return false;
  const acts =
    ts.isCallLikeExpression(node) ||
    ts.isDeleteExpression(node) ||
    ts.isAwaitExpression(node) ||
    (ts.isExpression(node) && isAssigned(node)) ||
    isAccessor(node, sources);
  return acts || ts.forEachChild(node, (child) => mayAct(child, sources) || undefined) === true;
}

export function isStatic(member: ts.Declaration): boolean {
  return (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0;
}

function isAccessor(node: ts.Node, { checker }: Sources): boolean {
  const symbol = ts.isPropertyAccessExpression(node) ? checker.getSymbolAtLocation(node) : undefined;
  return ((symbol?.flags ?? 0) & ts.SymbolFlags.Accessor) !== 0;
}

/** Tests for a function that closes over nothing but its module, also inside `pure(...)`. */
export function isFunctionLiteral(node: ts.Node, sources: Sources): boolean {
  if (ts.isVariableDeclaration(node))
    return node.initializer !== undefined && isFunctionLiteral(unwrapped(node.initializer), sources);
  if (ts.isCallExpression(node))
    return sources.libraryName(node.expression) === "pure" && !node.arguments.some((arg) => mayAct(arg, sources));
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
  const isGeneric = ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference) !== 0;
  if (isGeneric) return checker.getTypeArguments(type as ts.TypeReference).every(isScalar);
  const indexed = checker.getIndexInfosOfType(type).map((info) => info.type);
  return [...indexed, ...type.getProperties().map((one) => checker.getTypeOfSymbol(one))].every(isScalar);
}

/** Tests for a method that the language's read-only view of a collection has too. */
function onlyReads(type: ts.Type, { name }: ts.PropertyAccessExpression, checker: ts.TypeChecker): boolean {
  const global = (text: string): ts.Symbol | undefined =>
    checker.resolveName(text, undefined, ts.SymbolFlags.Type, false);
  const kind = checker.isTupleType(type)
    ? "Array"
    : ["Array", "Map", "Set"].find((one) => [global(one), global(`Readonly${one}`)].includes(type.getSymbol()));
  const view = kind === undefined ? undefined : global(`Readonly${kind}`);
  return view !== undefined && checker.getDeclaredTypeOfSymbol(view).getProperty(name.text) !== undefined;
}
