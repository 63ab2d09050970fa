/** Conservative tests of what evaluating a piece of code can do to the objects that it names. */
import { ts } from "ts-morph";
import { isAccess } from "../../frontend/desugar/nodes.ts";
import { isAssigned, isWrapper, referencedSymbol, unwrapped } from "../../frontend/syntax/references.ts";
import { isScalar } from "../../frontend/types/typeKinds.ts";
import type { ProgramSources } from "./sources.ts";

/**
 * Tests whether evaluating a node only creates functions and literals, and therefore neither reads nor changes an
 * object.
 */
export function isInert(node: ts.Node, sources: ProgramSources): boolean {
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

function isVariable(symbol: ts.Symbol | undefined, sources: ProgramSources): boolean {
  const { flags = 0, valueDeclaration: declaration } = (symbol && sources.target(symbol)) ?? {};
  return declaration !== undefined && (flags & ts.SymbolFlags.Variable) !== 0 && !isConstant(declaration);
}

export function isConstant(declaration: ts.Declaration): boolean {
  return (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0;
}

export function isStatic(member: ts.Declaration): boolean {
  return (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0;
}

function isAccessor(node: ts.Node, { checker }: ProgramSources): boolean {
  const symbol = ts.isPropertyAccessExpression(node) ? checker.getSymbolAtLocation(node) : undefined;
  return ((symbol?.flags ?? 0) & ts.SymbolFlags.Accessor) !== 0;
}

/** Tests for a function that closes over nothing but its module, also inside `pure(...)` or `injective(...)`. */
export function isFunctionLiteral(node: ts.Node, sources: ProgramSources): boolean {
  if (ts.isVariableDeclaration(node))
    return node.initializer !== undefined && isFunctionLiteral(unwrapped(node.initializer), sources);
  if (ts.isCallExpression(node))
    return (
      ["pure", "injective"].includes(sources.libraryName(node.expression) ?? "") &&
      node.arguments.every((arg) => isInert(arg, sources))
    );
  return ts.isFunctionDeclaration(node) || ts.isArrowFunction(node) || ts.isFunctionExpression(node);
}

/**
 * Tests whether a use of a value may change it, or hand out one of its objects. Any other use reads a primitive by its
 * path.
 */
export function exposes(node: ts.Node, sources: ProgramSources): boolean {
  const { parent } = node;
  if (isAssigned(node) || ts.isDeleteExpression(parent) || isAccessor(node, sources)) return true;
  if (isWrapper(parent)) return exposes(parent, sources);
  if (isScalar(sources.checker.getTypeAtLocation(node))) return false;
  const isPath = isAccess(parent) && parent.expression === node;
  return !isPath || exposes(parent, sources);
}
