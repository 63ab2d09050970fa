/**
 * Decides which code a predictor may run besides pure functions. It may compute anything, and may change the front's
 * own copy of the message, but it must end and have no effect outside the front.
 */
import { ts } from "ts-morph";
import { contains, hasModifier, isAccess } from "../desugar/nodes.ts";
import { callOf, isAssigned, isReference, unwrapped } from "../syntax/references.ts";
import { functionOf, isTopLevel, nameOf, type Callee, type CallGraph, type Invocation } from "./callGraph.ts";

const Kind = ts.SyntaxKind;

/** The functions, classes and constants of the language and of Node, with their members. */
const LIBRARY: ReadonlySet<string> = new Set([
  ...["String", "Number", "BigInt", "Boolean", "JSON", "Math", "Object", "RegExp", "NaN", "Infinity"],
  ...["Array", "ReadonlyArray", "Map", "ReadonlyMap", "Set", "ReadonlySet", "Error", "TypeError", "RangeError"],
  ...["Uint8Array", "Buffer", "TextEncoder", "TextDecoder", "parseInt", "parseFloat", "atob", "btoa"],
  ...["encodeURIComponent", "decodeURIComponent", "structuredClone"],
  ...["createHash", "createHmac", "Hash", "Hmac", "createPublicKey", "timingSafeEqual"],
]);

/** The members of those that draw, or that change an argument. */
const EXCLUDED: ReadonlySet<string> = new Set([
  ...["random", "assign", "copy", "encodeInto", "defineProperty", "defineProperties", "setPrototypeOf"],
  ...["freeze", "seal", "preventExtensions"],
]);

const UNSUPPORTED: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.WhileStatement, Kind.DoStatement, Kind.AsyncKeyword, Kind.YieldExpression, Kind.Decorator],
  ...[Kind.TaggedTemplateExpression, Kind.ClassDeclaration, Kind.ClassExpression, Kind.MetaProperty],
]);

/** Tests whether the language or Node declares something. */
export function isOfStandardLibrary(declaration: ts.Node): boolean {
  return /\/lib\.[\w.]+\.d\.ts$|\/@types\/node\//.test(declaration.getSourceFile().fileName);
}

export function isHarmlessLibrary(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined || ts.isSourceFile(declaration) || !isOfStandardLibrary(declaration)) return false;
  const isMember = ts.isClassElement(declaration) || ts.isTypeElement(declaration);
  const owner = nameOf(isMember ? declaration.parent : declaration).replace(/Constructor$/, "");
  return LIBRARY.has(owner) && !EXCLUDED.has(nameOf(declaration));
}

/** Returns the counter and the list of `for (let i = 0; i < list.length; i++)`. */
export function countedLoop(
  graph: CallGraph,
  { initializer, condition, incrementor }: ts.ForStatement,
): { readonly counter: ts.VariableDeclaration; readonly start: string; readonly list: ts.Expression } | undefined {
  const counter = initializer && ts.isVariableDeclarationList(initializer) ? initializer.declarations[0] : undefined;
  if (!counter?.initializer || !ts.isNumericLiteral(counter.initializer) || !condition || !incrementor)
    return undefined;
  if (!ts.isBinaryExpression(condition) || condition.operatorToken.kind !== Kind.LessThanToken) return undefined;
  const { left, right } = condition;
  if (!ts.isPropertyAccessExpression(right) || graph.declarationOf(left) !== counter) return undefined;
  const isLength = right.name.text === "length" && isHarmlessLibrary(graph.declarationOf(right));
  const increments = ts.isBinaryExpression(incrementor)
    ? incrementor.operatorToken.kind === Kind.PlusEqualsToken && incrementor.right.getText() === "1"
    : "operator" in incrementor && incrementor.operator === Kind.PlusPlusToken;
  const [write, ...others] = graph.writesOf(counter);
  const counts = increments && write?.parent === incrementor && others.length === 0;
  return isLength && counts ? { counter, start: counter.initializer.text, list: right.expression } : undefined;
}

/**
 * Tests whether a predictor may make a call as it stands. The stack bounds a recursion.
 *
 * @param isState Tests for a field whose value the front does not have.
 */
export function isHarmlessCall(
  graph: CallGraph,
  root: Invocation,
  isState: (field: ts.Declaration) => boolean,
): boolean {
  const entered = new Set<Callee>();

  function allowsFunction(callee: Callee | undefined): boolean {
    if (callee === undefined || entered.has(callee)) return callee !== undefined;
    entered.add(callee);
    return allows(callee);
  }

  function allowsCall(call: Invocation): boolean {
    const declaration = graph.declarationOf(unwrapped(call.expression));
    if (declaration === undefined || !graph.isOwn(declaration)) return isHarmlessLibrary(declaration);
    if (graph.pure.has(declaration)) return true;
    // The application may implement an interface, or pass a callback, with code that the compiler has not seen.
    const isFixed = functionOf(declaration) && !ts.isParameter(declaration) && graph.writesOf(declaration).length === 0;
    return isFixed === true && graph.calleesOf(call).every(allowsFunction);
  }

  function allowsName(name: ts.Identifier): boolean {
    const declaration = graph.declarationOf(name);
    if (declaration === undefined) return name.text === "undefined";
    if (!graph.isOwn(declaration)) return isHarmlessLibrary(declaration);
    if (!isTopLevel(declaration) || graph.pure.has(declaration)) return true;
    if (hasModifier(declaration, Kind.DeclareKeyword) || graph.writesOf(declaration).length > 0) return false;
    return !isCallable(graph, name) || allowsFunction(functionOf(declaration));
  }

  function allowsAccess(access: ts.PropertyAccessExpression | ts.ElementAccessExpression): boolean {
    if (callOf(access)) return true;
    const declaration = graph.declarationOf(access);
    if (isCallable(graph, access) || (declaration && ts.isAccessor(declaration) && graph.isOwn(declaration)))
      return false;
    if (access.expression.kind !== Kind.ThisKeyword) return true;
    return declaration !== undefined && !isState(declaration) && !isAssigned(access);
  }

  function mayGrow(list: ts.Node): boolean {
    const declaration = ts.isIdentifier(list) ? graph.declarationOf(list) : undefined;
    return declaration !== undefined && graph.writesOf(declaration).length > 0;
  }

  function allowsItself(node: ts.Node): boolean {
    if (ts.isCallOrNewExpression(node)) return allowsCall(node);
    if (isAccess(node)) return allowsAccess(node);
    if (ts.isIdentifier(node)) return !isReference(node) || allowsName(node);
    if (ts.isForOfStatement(node)) return !contains(node.expression, mayGrow);
    if (!ts.isForStatement(node)) return !UNSUPPORTED.has(node.kind);
    const list = countedLoop(graph, node)?.list;
    return list !== undefined && !contains(list, mayGrow);
  }

  function allows(node: ts.Node): boolean {
    if (ts.isTypeNode(node) || ts.isTypeParameterDeclaration(node)) return true;
    return allowsItself(node) && ts.forEachChild(node, (child) => !allows(child)) !== true;
  }

  return allowsCall(root);
}

export function isCallable({ checker }: CallGraph, node: ts.Node): boolean {
  return checker.getTypeAtLocation(node).getNonNullableType().getCallSignatures().length > 0;
}
