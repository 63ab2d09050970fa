/**
 * Decides which code a predictor may contain, and copies it. A front may share its process with the role, so a predictor
 * must change nothing that a handler can see:
 *
 *     (m) => verify(KEYS.get(m.signer), m.parts.sort().join())  // changes only the front's own copy of the message
 *     (m) => { SEEN.add(m.id); verify(m); }                     // refused
 *
 * It gets objects only from its parameters, from pure functions and from the harmless part of the library. It may look
 * into a constant of a module, but not hold a part of it.
 */
import { ts } from "ts-morph";
import type { Text, TopLevelName } from "../../model/predictor.ts";
import { isAccess, isThisOrSuper } from "../desugar/nodes.ts";
import { callOf, isAssigned, isReference, isWrapper, unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import { functionOf, isTopLevel, nameOf, type FunctionWithBody, type CallGraph } from "./callGraph.ts";
import { isCallable, isHarmlessLibrary } from "./harmless.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isDraw, isFixedDate } from "./knownInputs.ts";
import { topLevelName } from "./topLevelNames.ts";
import { hasLiteralValue, isConstant, isPlainConstant, isPrimitive } from "./topLevelValues.ts";

const Kind = ts.SyntaxKind;

export interface CopyScope {
  readonly graph: CallGraph;
  readonly root: string;
  /** The plan's file, which no process loads. */
  readonly plan: ts.SourceFile | undefined;
  /** Tests for a variable from outside the code that has a value on the front. */
  readonly isKnown: (variable: ts.Node) => boolean;
}

export interface CopyBlocker {
  readonly node: ts.Node;
  readonly kind: "state" | "syntax" | "call" | "variable" | "constant" | "plan" | "unexported";
}

export interface CopiedCode {
  readonly text: Text;
  /** The declarations of the pure functions that the code may call, also through its helpers. */
  readonly functions: readonly ts.Node[];
}

const UNSUPPORTED: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.AsyncKeyword, Kind.AwaitExpression, Kind.YieldExpression, Kind.ImportKeyword, Kind.MetaProperty],
  ...[Kind.ClassDeclaration, Kind.ClassExpression],
]);

/** The methods of a constant that change nothing, and pass no part of it to a callback. */
const LOOKUPS: ReadonlySet<string> = new Set(["get", "has", "at", "includes", "indexOf", "join"]);

export function copyCode(scope: CopyScope, code: ts.Node): CopiedCode | CopyBlocker {
  const functions = new Set<ts.Node>();
  const blocker = findBlocker(scope, code, functions, new Set());
  if (blocker !== undefined) return blocker;
  const source = code.getSourceFile().text;
  const text: (string | TopLevelName)[] = [];
  let end = code.getStart();
  for (const { node, declaration } of namesIn(scope.graph, code)) {
    if (declaration === undefined || isInside(declaration, code) || scope.isKnown(declaration)) continue;
    const piece = referenceTo(scope, declaration);
    if (piece === undefined) return { node, kind: "unexported" };
    const key = ts.isShorthandPropertyAssignment(node.parent) ? `${node.getText()}: ` : "";
    text.push(source.slice(end, node.getStart()) + key, piece);
    end = node.end;
  }
  return { text: [...text, source.slice(end, code.end)], functions: [...functions] };
}

interface Name {
  readonly node: ts.Expression;
  readonly declaration: ts.Declaration | undefined;
}

/** Lists the uses of variables. `crypto.createHash` and `Kind.Vote` each count as one. */
function namesIn(graph: CallGraph, code: ts.Node): readonly Name[] {
  const isQualified = (node: ts.Node): node is ts.PropertyAccessExpression => {
    const member = ts.isPropertyAccessExpression(node) ? graph.declarationOf(node) : undefined;
    if (member === undefined) return false;
    return isTopLevel(member) || ts.isFunctionDeclaration(member) || ts.isEnumMember(member);
  };
  return nodesIn(code, (node) => node === code || !isQualified(node.parent))
    .filter((node) => isQualified(node) || (ts.isIdentifier(node) && isReference(node)))
    .map((node) => ({ node: node as ts.Expression, declaration: graph.declarationOf(node) }));
}

/**
 * @param functions Receives the pure functions.
 * @param helpers The other functions that have been entered.
 */
function findBlocker(
  scope: CopyScope,
  code: ts.Node,
  functions: Set<ts.Node>,
  helpers: Set<FunctionWithBody>,
): CopyBlocker | undefined {
  const { graph } = scope;
  for (const node of nodesIn(code)) {
    if (isThisOrSuper(node)) return { node, kind: "state" };
    if (UNSUPPORTED.has(node.kind)) return { node, kind: "syntax" };
    if (isDraw(graph, node) || isUnknownMethod(graph, node, code)) return { node, kind: "call" };
  }
  for (const { node, declaration } of namesIn(graph, code)) {
    if (declaration === undefined) {
      if (node.getText() === "undefined") continue;
      return { node, kind: "variable" };
    }
    if (isInside(declaration, code) || scope.isKnown(declaration)) continue;
    if (declaration.getSourceFile() === scope.plan) return { node, kind: "plan" };
    const helper = helperOf(graph, declaration);
    if (graph.pure.has(declaration)) {
      functions.add(declaration);
    } else if (helper === undefined) {
      const kind = examineValue(graph, node, declaration);
      if (kind !== undefined) return { node, kind };
    } else if (!helpers.has(helper)) {
      if (findBlocker(scope, helper, functions, helpers.add(helper)) !== undefined) return { node, kind: "call" };
    }
  }
  return undefined;
}

/** Tests for a method or an accessor of a class, of a package or of a reference. */
function isUnknownMethod(graph: CallGraph, node: ts.Node, code: ts.Node): boolean {
  if (!isAccess(node)) return false;
  const member = graph.declarationOf(node);
  if (member === undefined) return isCallable(graph, node);
  if (isOfStandardLibrary(member) || isTopLevel(member) || isInside(member, code)) return false;
  return ts.isAccessor(member) || isCallable(graph, node);
}

/** Returns the function that a top-level declaration of the project always denotes. */
function helperOf(graph: CallGraph, declaration: ts.Node): FunctionWithBody | undefined {
  const isFixed = ts.isFunctionDeclaration(declaration) || isConstant(declaration);
  return isFixed && graph.isOwn(declaration) && isTopLevel(declaration) ? functionOf(declaration) : undefined;
}

function examineValue(graph: CallGraph, use: ts.Node, declaration: ts.Declaration): CopyBlocker["kind"] | undefined {
  if (ts.isEnumMember(declaration) || isHarmlessLibrary(declaration)) return undefined;
  if (ts.isNewExpression(use.parent) && isFixedDate(graph, use.parent)) return undefined;
  if (isCallable(graph, use) || !graph.isOwn(declaration)) return "call";
  if (!isTopLevel(declaration) || !isPlainConstant(graph, declaration)) return "variable";
  return isOnlyRead(graph, use) ? undefined : "constant";
}

/** Tests whether a chain of lookups ends in a primitive, or in an operand of a pure function. */
function isOnlyRead(graph: CallGraph, value: ts.Node): boolean {
  const { parent } = value;
  if (isAssigned(value) || ts.isDeleteExpression(parent)) return false;
  if (isPrimitive(graph.checker.getTypeAtLocation(value))) return true;
  if (ts.isCallExpression(parent) && parent.expression !== value) {
    const callee = graph.declarationOf(unwrapped(parent.expression));
    return callee !== undefined && graph.pure.has(callee);
  }
  if (isWrapper(parent) || isDefaulted(parent)) return isOnlyRead(graph, parent);
  if (!isAccess(parent) || parent.expression !== value) return false;
  const call = callOf(parent);
  if (call === undefined) return isOnlyRead(graph, parent);
  return ts.isPropertyAccessExpression(parent) && LOOKUPS.has(parent.name.text) && isOnlyRead(graph, call);
}

function isDefaulted(node: ts.Node): boolean {
  return ts.isBinaryExpression(node) && node.operatorToken.kind === Kind.QuestionQuestionToken;
}

/** Returns the text by which another module gets the value of a declaration. */
function referenceTo({ graph, root }: CopyScope, declaration: ts.Declaration): string | TopLevelName | undefined {
  if (ts.isEnumMember(declaration)) {
    const value = graph.checker.getConstantValue(declaration);
    return value === undefined ? undefined : `(${JSON.stringify(value)})`;
  }
  const name = nameOf(declaration);
  if (!graph.isOwn(declaration)) {
    const module = ts.findAncestor(declaration, ts.isModuleDeclaration)?.name;
    if (module === undefined || !ts.isStringLiteral(module)) return name;
    return { name, file: module.text.replace(/^(node:)?/, "node:"), exportName: name, isExported: true };
  }
  const reached = topLevelName(graph, declaration, root);
  // The loader does not record a literal.
  if (reached?.isExported !== true && ts.isVariableDeclaration(declaration) && hasLiteralValue(declaration))
    return `(${declaration.initializer?.getText() ?? ""})`;
  return reached;
}

export function isInside(node: ts.Node, code: ts.Node): boolean {
  return ts.findAncestor(node, (ancestor) => ancestor === code) !== undefined;
}

/** Copies a list of parameters without their types, which the plan infers. */
export function copyParameters(scope: CopyScope, parameters: readonly ts.ParameterDeclaration[]): Text {
  const textOf = (node: ts.Node): Text => {
    const copied = copyCode(scope, node);
    return "text" in copied ? copied.text : [node.getText()];
  };
  return parameters.flatMap(({ dotDotDotToken, name, initializer }, i) => [
    i === 0 ? "" : ", ",
    dotDotDotToken === undefined ? "" : "...",
    ...textOf(name),
    ...(initializer === undefined ? [] : [" = ", ...textOf(initializer)]),
  ]);
}
