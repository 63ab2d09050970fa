/**
 * Decides whether a pure function is the same function in every process. Each process runs the modules for itself, so
 * here a front would sign with another secret than the component behind it:
 *
 *     class Signer { readonly #secret = randomBytes(32); … }
 *     const signer = new Signer();
 *     const sign = pure((text: string) => signer.sign(text));
 *
 * Each top-level declaration that the function reaches must therefore be one of these:
 *
 * - A constant of plain data. The processes compare its digest, so it may come from anywhere.
 * - Code: a function, an enumeration, or a class whose static fields are literals.
 * - A cache, a closure or another object of the library, such as a `TextEncoder`. Nothing can compare those, so the code
 *   that creates them may use only harmless parts of the library, and only pure functions may change them.
 */
import { ts } from "ts-morph";
import type { PureDeclaration } from "../../model/predictor.ts";
import { contains, hasModifier } from "../desugar/nodes.ts";
import { isAssigned, isReference, unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { functionOf, isCallee, isTopLevel, nameOf, type CallGraph } from "./callGraph.ts";
import { isCallable, isHarmlessLibrary, isOfStandardLibrary } from "./harmless.ts";
import { topLevelName } from "./topLevelNames.ts";

export function describePure(graph: CallGraph, declaration: ts.Node, root: string): PureDeclaration | undefined {
  const name = topLevelName(graph, declaration, root);
  if (name === undefined) return undefined;
  const reached = reachedFrom(graph, [declaration]);
  const constants = reached.filter((node) => isPlainConstant(graph, node));
  const others = reached.filter((node) => !constants.includes(node));
  const compared = constants.filter((node) => !hasLiteralValue(node));
  const unstable =
    findForeignWrite(graph, others) ??
    findInput(graph, others) ??
    compared.find((node) => topLevelName(graph, node, root) === undefined) ??
    others.find((node) => !isOfPermittedKind(graph, node)) ??
    findUnknownLoading(graph, others);
  const draw = findLoadingDraw(graph, declaration);
  return {
    ...name,
    ...(draw && { drawnAt: spanOf(draw, root) }),
    captures: compared.flatMap((node) => topLevelName(graph, node, root) ?? []),
    ...(unstable && { unstableAt: spanOf(unstable, root) }),
  };
}

/** Lists the top-level declarations that some code uses. It does not matter how a plain constant was computed. */
function reachedFrom(graph: CallGraph, roots: readonly ts.Node[]): readonly ts.Node[] {
  const reached = new Set(roots);
  for (const code of reached) {
    if (!isPlainConstant(graph, code)) for (const used of declarationsUsedBy(graph, code)) reached.add(used);
  }
  return [...reached];
}

function declarationsUsedBy(graph: CallGraph, code: ts.Node): readonly ts.Node[] {
  return nodesIn(code).flatMap((node) => {
    const isName = ts.isPropertyAccessExpression(node) || (ts.isIdentifier(node) && isReference(node));
    const used = isName && !ts.isPartOfTypeNode(node) ? graph.declarationOf(node) : undefined;
    if (used === undefined || !graph.isOwn(used)) return [];
    // In `keys.secret`, a module only qualifies a name. In `keys[name]`, it stands for all of its exports.
    if (ts.isSourceFile(used)) return ts.isPropertyAccessExpression(node.parent) ? [] : [used];
    return isTopLevel(used) ? [used] : [];
  });
}

function isVariable(node: ts.Node): node is ts.VariableDeclaration | ts.BindingElement {
  return ts.isVariableDeclaration(node) || ts.isBindingElement(node);
}

function isConstant(node: ts.Node): node is ts.VariableDeclaration | ts.BindingElement {
  if (!isVariable(node) || (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Ambient) !== 0) return false;
  return (ts.getCombinedNodeFlags(node) & ts.NodeFlags.Const) !== 0;
}

function isPlainConstant(graph: CallGraph, node: ts.Node): boolean {
  if (!isConstant(node) || graph.writesOf(node).length > 0) return false;
  return isPlainData(graph.checker, graph.checker.getTypeAtLocation(node), new Set());
}

function hasLiteralValue(node: ts.Node): boolean {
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

/** The classes of the library whose content a digest covers; see runtime/kernel/constants/digests.ts. */
const COLLECTIONS = /^(?:Readonly)?(?:Array|Map|Set)$/;
const VALUES = /^(?:Date|RegExp|KeyObject|Buffer|(?:Big)?(?:Int|Uint|Float)\d+(?:Clamped)?Array)$/;

/** An interface may hide an instance of a class, so the runtime repeats this test on the value (`isFullyDigested`). */
function isPlainData(checker: ts.TypeChecker, type: ts.Type, seen: Set<ts.Type>): boolean {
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
  const isCode = type.getCallSignatures().length + type.getConstructSignatures().length > 0;
  const properties = type.getProperties();
  const hasAccessor = properties.some(({ flags }) => (flags & ts.SymbolFlags.Accessor) !== 0);
  if (isInstance || isCode || hasAccessor) return false;
  const indexed = checker.getIndexInfosOfType(type).map((index) => index.type);
  return arePlain([...properties.map((property) => checker.getTypeOfSymbol(property)), ...indexed]);
}

/** Tests a declaration that is no plain constant. An object with methods may be changed through them, so it fails. */
function isOfPermittedKind(graph: CallGraph, node: ts.Node): boolean {
  if (ts.isFunctionDeclaration(node)) return node.body !== undefined;
  if (ts.isEnumDeclaration(node)) return true;
  if (ts.isClassDeclaration(node)) return !node.members.some(isStaticState);
  if (!isConstant(node) || !ts.isVariableDeclaration(node)) return false;
  const type = graph.checker.getTypeAtLocation(node);
  const isOfLibrary = type.getSymbol()?.declarations?.some(isHarmlessLibrary) === true;
  return isCallable(graph, node) || isOfLibrary || isPlainData(graph.checker, type, new Set());
}

function isStaticState(member: ts.ClassElement): boolean {
  if (ts.isClassStaticBlockDeclaration(member)) return true;
  if (!ts.isPropertyDeclaration(member) || !hasModifier(member, ts.SyntaxKind.StaticKeyword)) return false;
  return !hasModifier(member, ts.SyntaxKind.ReadonlyKeyword) || !hasLiteralValue(member);
}

/** Finds a change to a table by other code than a pure function, such as a handler that admits a key. */
function findForeignWrite(graph: CallGraph, reached: readonly ts.Node[]): ts.Node | undefined {
  const owners = reachedFrom(graph, [...graph.pure]);
  return reached
    .filter(isVariable)
    .flatMap((variable) => graph.writesOf(variable))
    .find((write) => ts.findAncestor(write, (node) => owners.includes(node)) === undefined);
}

/**
 * Finds the draw in `pure(createSigner(randomBytes(32)))`, or any other code that runs while the modules load, takes
 * part in creating these declarations, and is not known to be harmless.
 */
function findUnknownLoading(graph: CallGraph, reached: readonly ts.Node[]): ts.Node | undefined {
  const variables: readonly ts.Node[] = reached.filter(isVariable).filter((node) => functionOf(node) === undefined);
  const objects = variables.filter((node) => !graph.pure.has(node));
  // `keys.set("root", randomBytes(32))` at the top of a module also takes part.
  const statements = (objects.length === 0 ? [] : [...graph.files])
    .flatMap((file) => file.statements.filter(isPlainStatement))
    .filter((statement) => declarationsUsedBy(graph, statement).some((used) => objects.includes(used)));
  const loading = new Set<ts.Node>([...variables, ...reached.filter(ts.isEnumDeclaration), ...statements]);

  /** Adds the code of a function that may be called, and returns false if that code is not known. */
  const enter = (callee: ts.Expression): boolean => {
    const declaration = isCallee(callee) ? callee : graph.declarationOf(callee);
    if (isHarmlessLibrary(declaration)) return true;
    const code = declaration && !ts.isParameter(declaration) ? functionOf(declaration) : undefined;
    for (const part of code === undefined ? [] : [...code.parameters, code.body]) loading.add(part);
    return code !== undefined;
  };

  const isKnown = (node: ts.Node): boolean => {
    if (isVariable(node) || ts.isParameter(node)) return !isAssignedByClosure(graph, node);
    if (ts.isTaggedTemplateExpression(node) || ts.isMetaProperty(node)) return false;
    if (ts.isIdentifier(node) && isReference(node)) {
      const declaration = graph.declarationOf(node);
      if (declaration === undefined) return node.text === "undefined";
      return graph.isOwn(declaration) || isHarmlessLibrary(declaration);
    }
    if (!ts.isCallOrNewExpression(node)) return true;
    const callee = unwrapped(node.expression);
    // The library calls its callbacks at once, as in `Array.from(slots, () => nanoid())`.
    const args = isHarmlessLibrary(graph.declarationOf(callee)) ? (node.arguments ?? []) : [];
    const callbacks = args.map(unwrapped).filter((argument) => isCallable(graph, argument));
    return [callee, ...callbacks].every(enter);
  };

  const find = (node: ts.Node): ts.Node | undefined => {
    if (isCallee(node) || ts.isTypeNode(node)) return undefined;
    if (ts.isCallExpression(node) && graph.pure.has(node.parent)) {
      // The argument of `pure` may name a function of a package, for which the author has thereby vouched.
      const [wrapped] = node.arguments;
      return wrapped && contains(wrapped, ts.isCallOrNewExpression) ? find(wrapped) : undefined;
    }
    return isKnown(node) ? ts.forEachChild(node, find) : node;
  };

  for (const code of loading) {
    const found = find(code);
    if (found !== undefined) return found;
  }
  return undefined;
}

function isPlainStatement(statement: ts.Statement): boolean {
  const isExport = ts.isExportDeclaration(statement) || ts.isExportAssignment(statement);
  const declares = ts.isVariableStatement(statement) || ts.isFunctionLike(statement) || ts.isClassLike(statement);
  return !isExport && !declares && !ts.isImportDeclaration(statement);
}

/** Tests for `secret` in `let secret; return () => (secret ??= create())`. */
function isAssignedByClosure(graph: CallGraph, variable: ts.Declaration): boolean {
  const owner = ts.findAncestor(variable, isCallee);
  return graph.writesOf(variable).some((write) => isAssigned(write) && ts.findAncestor(write, isCallee) !== owner);
}

/** Finds code that contradicts `pure`, such as the reading of the clock in the test of a token's expiry. */
function findInput(graph: CallGraph, code: readonly ts.Node[]): ts.Node | undefined {
  const isProcess = (node: ts.Node): boolean => ts.isIdentifier(node) && foreignName(graph, node) === "process";
  return code
    .flatMap((node) => nodesIn(node))
    .find((node) => isDraw(graph, node) || readsClock(graph, node) || isProcess(node));
}

/**
 * Finds a draw on which a pure function depends, also through a plain constant. This list is of what is known to differ,
 * and `pure` vouches for the rest: a partitioned handler must remain free to use a package's schema.
 */
function findLoadingDraw(graph: CallGraph, declaration: ts.Node): ts.Node | undefined {
  const reached = new Set([declaration]);
  for (const code of reached) for (const used of declarationsUsedBy(graph, code)) reached.add(used);
  // The variable of `const { privateKey } = generateKeyPairSync("ed25519")` does not contain its initializer.
  const declarations = [...reached].map((node) =>
    ts.isBindingElement(node) ? ts.walkUpBindingElementsAndPatterns(node) : node,
  );
  // A class is reached as a whole, and its other methods may draw ids. The core sees the draws of a call.
  const runsOnlyInCalls = (node: ts.Node): boolean =>
    ts.isMethodDeclaration(node) || (isCallee(node) && graph.pure.has(node.parent.parent));
  const code = declarations.flatMap((node) => nodesIn(node, (part) => !runsOnlyInCalls(part)));
  return code.find((node) => isDraw(graph, node) || (readsClock(graph, node) && !ts.findAncestor(node, isCallee)));
}

function isDraw(graph: CallGraph, node: ts.Node): boolean {
  const name = ts.isCallExpression(node) ? foreignName(graph, node.expression) : "";
  return /^(?:random\w*|getRandomValues|generate(?:Key|Prime)\w*)$/.test(name);
}

function readsClock(graph: CallGraph, node: ts.Node): boolean {
  if (!ts.isCallOrNewExpression(node)) return false;
  const name = foreignName(graph, node.expression);
  return name === "now" || (name === "Date" && node.arguments?.[0] === undefined);
}

/** Returns the name under which a library or a package declares something, and otherwise the empty string. */
function foreignName(graph: CallGraph, node: ts.Node): string {
  const declaration = graph.declarationOf(node);
  return declaration === undefined || graph.isOwn(declaration) ? "" : nameOf(declaration);
}
