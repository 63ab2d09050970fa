/** Moved code lies outside its handler, so its types cannot name the values that the handler declares. */
import { ts } from "ts-morph";
import { FORMAT } from "../../frontend/regions/types.ts";
import { findNodes, rangeOf, within, type Range } from "../text/ranges.ts";
import { meaningOf, rewriteType } from "../text/typeSyntax.ts";
import { withoutComputedNames } from "./computedNames.ts";
import type { ProgramSources } from "./sources.ts";

/**
 * Replaces each type that names a value of a function with its structure. After `enum Kind { A, B }`, for example,
 * `Kind[]` becomes `(0 | 1)[]`. A recursive type keeps its name, and the check of the output then reports it.
 *
 * @param text A type that is valid at the node `at`.
 */
export function expandLocalValues(
  text: string,
  at: ts.Node,
  sources: ProgramSources,
  open: readonly ts.Type[] = [],
): string {
  const { checker } = sources;
  const structureOf = (type: ts.Type): string => {
    if (type.isUnion() && type.flags & ts.TypeFlags.EnumLike) return type.types.map(structureOf).join(" | ");
    if (type.isStringLiteral() || type.isNumberLiteral()) return JSON.stringify(type.value);
    if (type.flags & ts.TypeFlags.Enum) return "number";
    const symbol = type.getSymbol();
    const isLocalClass = type.isClass() && localValueOf(symbol) !== undefined;
    if (!isLocalClass && ((symbol?.flags ?? 0) & ts.SymbolFlags.Enum) === 0)
      return checker.typeToString(type, at, FORMAT);
    const members = type.getProperties().map((member) => {
      const own = checker.getTypeOfSymbol(member);
      const label = JSON.stringify(member.name) + (member.flags & ts.SymbolFlags.Optional ? "?" : "");
      return `${label}: ${isLocalClass ? checker.typeToString(own, at, FORMAT) : structureOf(own)}`;
    });
    return `{ ${members.join("; ")} }`;
  };
  return rewriteType(withoutComputedNames(text, at, checker), (node) => {
    // The type `this` is invalid inside the object type of a forward, and would denote the receiving component.
    if (ts.isThisTypeNode(node) && ts.isIndexedAccessTypeNode(node.parent)) return classAround(at, checker);
    const isOriginal = ts.isTypeQueryNode(at) && ts.isTypeQueryNode(node) && node.getText() === at.getText();
    let type: ts.Type | undefined;
    if (isOriginal) type = checker.getTypeAtLocation(at);
    else if (isNamedType(node)) type = localTypeAt(node, at, sources);
    if (type === undefined || open.includes(type)) return undefined;
    return `(${expandLocalValues(structureOf(type), at, sources, [...open, type])})`;
  });
}

/** Lists the types in a local type or in moved statements that name a value which their function declares elsewhere. */
export function typesOfOuterValues(code: Range, sources: ProgramSources): readonly NamedType[] {
  const { checker } = sources;
  return findNodes([code], isNamedType).filter((node) => {
    // A forward carries the variables that its statements name, so `typeof` stays valid there unless a test has
    // narrowed a path.
    const isNarrowed = (): boolean =>
      ts.isQualifiedName(nameIn(node)) && localTypeAt(node, node, sources) !== checker.getTypeAtLocation(node);
    if (ts.isTypeQueryNode(node) && ts.findAncestor(node, isLocalType) === undefined && !isNarrowed()) return false;
    let name = nameIn(node);
    while (ts.isQualifiedName(name)) name = name.left;
    const declaration = localValueOf(checker.getSymbolAtLocation(name));
    return declaration !== undefined && !within(code, rangeOf(declaration));
  });
}

type NamedType = ts.TypeQueryNode | ts.TypeReferenceNode;

function isNamedType(node: ts.Node): node is NamedType {
  return (ts.isTypeQueryNode(node) || ts.isTypeReferenceNode(node)) && node.typeArguments === undefined;
}

function nameIn(node: NamedType): ts.EntityName {
  return ts.isTypeQueryNode(node) ? node.exprName : node.typeName;
}

const VALUES = ts.SymbolFlags.Variable | ts.SymbolFlags.Enum | ts.SymbolFlags.Function | ts.SymbolFlags.Class;

/** Returns the declaration of a value that is declared inside a function. */
function localValueOf(symbol: ts.Symbol | undefined): ts.Node | undefined {
  const isValue = ((symbol?.flags ?? 0) & VALUES) !== 0;
  const declaration = isValue ? symbol?.valueDeclaration : undefined;
  return ts.findAncestor(declaration, ts.isFunctionLike) && declaration;
}

/** Returns the type that a name denotes, if it begins with a value of a function. */
function localTypeAt(node: NamedType, at: ts.Node, { checker }: ProgramSources): ts.Type | undefined {
  const resolve = (name: ts.EntityName): ts.Symbol | undefined => {
    if (ts.isQualifiedName(name)) {
      const owner = resolve(name.left);
      return owner && checker.getTypeOfSymbol(owner).getNonNullableType().getProperty(name.right.text);
    }
    const meaning = meaningOf(name);
    const symbol = meaning === undefined ? undefined : checker.resolveName(name.text, at, meaning, false);
    return localValueOf(symbol) && symbol;
  };
  const symbol = resolve(nameIn(node));
  if (symbol === undefined) return undefined;
  return ts.isTypeQueryNode(node) ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol);
}

export function isLocalType(node: ts.Node): node is ts.InterfaceDeclaration | ts.TypeAliasDeclaration {
  const isType = ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node);
  return isType && ts.findAncestor(node, ts.isFunctionLike) !== undefined;
}

/** Prints the type of the instances of the innermost class around a node. */
function classAround(at: ts.Node, checker: ts.TypeChecker): string | undefined {
  const name = ts.findAncestor(at, ts.isClassLike)?.name;
  const symbol = name && checker.getSymbolAtLocation(name);
  return symbol && checker.typeToString(checker.getDeclaredTypeOfSymbol(symbol), at, FORMAT);
}
