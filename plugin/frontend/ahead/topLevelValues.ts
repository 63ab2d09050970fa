/** Finds the top-level declarations that some code uses, and tells which of them are constants of plain data. */
import { ts } from "ts-morph";
import { isReference } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { isCallableType, valueTypesOf } from "../types/typeKinds.ts";
import { isTopLevel, type CallGraph } from "./callGraph.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";

/** Lists the top-level declarations that some code uses. It does not matter how a plain constant was computed. */
export function reachedFrom(graph: CallGraph, roots: readonly ts.Node[]): readonly ts.Node[] {
  const reached = new Set(roots);
  for (const code of reached) {
    if (!isPlainConstant(graph, code)) for (const used of declarationsUsedBy(graph, code)) reached.add(used);
  }
  return [...reached];
}

export function declarationsUsedBy(graph: CallGraph, code: ts.Node): readonly ts.Node[] {
  return nodesIn(withInitializer(code)).flatMap((node) => {
    const isName = ts.isPropertyAccessExpression(node) || (ts.isIdentifier(node) && isReference(node));
    const used = isName && !ts.isPartOfTypeNode(node) ? graph.declarationOf(node) : undefined;
    if (used === undefined || !graph.isOwn(used)) return [];
    // In `keys.secret`, a module only qualifies a name. In `keys[name]`, it stands for all of its exports.
    if (ts.isSourceFile(used)) return ts.isPropertyAccessExpression(node.parent) ? [] : [used];
    return isTopLevel(used) ? [used] : [];
  });
}

/** The variable of `const { privateKey } = generateKeyPairSync("ed25519")` does not contain its initializer. */
export function withInitializer(node: ts.Node): ts.Node {
  return ts.isBindingElement(node) ? ts.walkUpBindingElementsAndPatterns(node) : node;
}

export function isVariable(node: ts.Node): node is ts.VariableDeclaration | ts.BindingElement {
  return ts.isVariableDeclaration(node) || ts.isBindingElement(node);
}

export function isConstant(node: ts.Node): node is ts.VariableDeclaration | ts.BindingElement {
  if (!isVariable(node) || (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Ambient) !== 0) return false;
  return (ts.getCombinedNodeFlags(node) & ts.NodeFlags.Const) !== 0;
}

export function isPlainConstant(graph: CallGraph, node: ts.Node): boolean {
  if (!isConstant(node) || graph.writesOf(node).length > 0) return false;
  return isPlainData(graph.checker, graph.checker.getTypeAtLocation(node), new Set());
}

export function hasLiteralValue(node: ts.Node): boolean {
  const value = ts.isVariableDeclaration(node) || ts.isPropertyDeclaration(node) ? node.initializer : undefined;
  return value !== undefined && ts.isLiteralExpression(value);
}

const PRIMITIVE =
  ts.TypeFlags.StringLike |
  ts.TypeFlags.NumberLike |
  ts.TypeFlags.BigIntLike |
  ts.TypeFlags.BooleanLike |
  ts.TypeFlags.Null |
  ts.TypeFlags.Undefined |
  ts.TypeFlags.Never;

export function isPrimitive(type: ts.Type): boolean {
  if (type.isUnion()) return type.types.every(isPrimitive);
  return type.isIntersection() ? type.types.some(isPrimitive) : (type.flags & PRIMITIVE) !== 0;
}

/** The classes of the library whose content a digest covers; see runtime/state/constants/digests.ts. */
const COLLECTIONS = /^(?:Readonly)?(?:Array|Map|Set)$/;
const VALUES = /^(?:Date|RegExp|KeyObject|Buffer|(?:Big)?(?:Int|Uint|Float)\d+(?:Clamped)?Array)$/;

/** An interface may hide an instance of a class, so the runtime repeats this test on the value (`isFullyDigested`). */
export function isPlainData(checker: ts.TypeChecker, type: ts.Type, seen: Set<ts.Type>): boolean {
  if ((type.flags & PRIMITIVE) !== 0 || seen.has(type)) return true;
  seen.add(type);
  const arePlain = (parts: readonly ts.Type[]): boolean => parts.every((part) => isPlainData(checker, part, seen));
  if (type.isUnion()) return arePlain(type.types);
  if (type.isIntersection()) return type.types.some(({ flags }) => (flags & PRIMITIVE) !== 0) || arePlain(type.types);
  if ((type.flags & ts.TypeFlags.Object) === 0) return false;
  const symbol = type.getSymbol();
  const libraryName = symbol?.declarations?.some(isOfStandardLibrary) === true ? symbol.name : "";
  if (VALUES.test(libraryName)) return true;
  if (COLLECTIONS.test(libraryName) || checker.isTupleType(type))
    return arePlain(checker.getTypeArguments(type as ts.TypeReference));
  const isInstance = ((symbol?.flags ?? 0) & ts.SymbolFlags.Class) !== 0;
  const hasAccessor = type.getProperties().some(({ flags }) => (flags & ts.SymbolFlags.Accessor) !== 0);
  if (isInstance || isCallableType(type) || hasAccessor) return false;
  return arePlain(valueTypesOf(type, checker));
}

/** Finds a change to a table by other code than a pure function, such as a handler that admits a key. */
export function findForeignWrite(graph: CallGraph, reached: readonly ts.Node[]): ts.Node | undefined {
  const owners = reachedFrom(graph, [...graph.pure]);
  return reached
    .filter(isVariable)
    .flatMap((variable) => graph.writesOf(variable))
    .find((write) => ts.findAncestor(write, (node) => owners.includes(node)) === undefined);
}
