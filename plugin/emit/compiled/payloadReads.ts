/** Finds the handlers that only send some of their payload on, so that the runtime need not decode that part. */
import { ts } from "ts-morph";
import type { Program, ReachedCode } from "./reachCode.ts";
import { isWritten, outermost, skipWrappers, thisOwnerOf, visitEvaluated } from "./syntax.ts";
import { isReferenceType } from "./types.ts";

type Context = Program & Pick<ReachedCode, "mayAssign">;

/** Equals `ENCLOSING_LITERALS` in runtime/wire/codec/unread.ts. */
const ENCLOSING_LITERALS = 3;

/** Lists, for each method that can leave an object of its payload encoded, the properties that must be decoded. */
export function payloadReads(node: ts.ClassDeclaration, program: Context): Record<string, readonly string[]> {
  const { checker } = program.sources;
  return Object.fromEntries(
    node.members.filter(ts.isMethodDeclaration).flatMap((method) => {
      const isInstance = (ts.getCombinedModifierFlags(method) & ts.ModifierFlags.Static) === 0;
      const [parameter] = method.parameters;
      if (!isInstance || !ts.isIdentifier(method.name) || method.body === undefined || parameter === undefined)
        return [];
      const reads = readsOf(parameter, method, program);
      const gains = checker
        .getTypeAtLocation(parameter)
        .getProperties()
        .some((one) => reads?.includes(one.name) === false && mayBeObject(checker.getTypeOfSymbol(one)));
      return reads !== undefined && gains ? [[method.name.text, reads]] : [];
    }),
  );
}

function mayBeObject(type: ts.Type): boolean {
  return type.isUnionOrIntersection() ? type.types.some(mayBeObject) : (type.flags & ts.TypeFlags.Object) !== 0;
}

/** Returns undefined if the method may read any property. */
function readsOf(
  { name, dotDotDotToken }: ts.ParameterDeclaration,
  method: ts.MethodDeclaration,
  program: Context,
): readonly string[] | undefined {
  const { checker } = program.sources;
  const isReference = (receiver: ts.Expression): boolean =>
    isReferenceType(checker.getTypeAtLocation(receiver)) && isFromRuntime(receiver, method, program);
  const readersOf = (variable: ts.Identifier): readonly ts.Node[] =>
    usesOf(variable, method, checker).filter((use) => !isOnlySent(use, isReference));
  if (dotDotDotToken !== undefined || ts.isArrayBindingPattern(name)) return undefined;
  if (ts.isIdentifier(name)) {
    const accesses = readersOf(name).map((use) => outermost(use).parent);
    if (name.text === "this" || !accesses.every(ts.isPropertyAccessExpression)) return undefined;
    const read = accesses.filter((access) => !isOnlySent(access, isReference, false)).map((access) => access.name.text);
    // A method of the payload, such as `valueOf`, receives all of it.
    return read.some((one) => one in Object.prototype) ? undefined : [...new Set(read)];
  }
  const reads: string[] = [];
  for (const element of name.elements) {
    const property = element.propertyName ?? element.name;
    if (element.dotDotDotToken !== undefined || !ts.isIdentifier(property)) return undefined;
    const uses = ts.isIdentifier(element.name) ? usesOf(element.name, method, checker) : undefined;
    if (uses?.every((use) => isOnlySent(use, isReference, false)) !== true) reads.push(property.text);
  }
  return reads;
}

function usesOf(variable: ts.Identifier, scope: ts.Node, checker: ts.TypeChecker): readonly ts.Identifier[] {
  const symbol = checker.getSymbolAtLocation(variable);
  const uses: ts.Identifier[] = [];
  visitEvaluated(scope, (node) => {
    if (!ts.isIdentifier(node) || node === variable || node.text !== variable.text) return true;
    const { parent } = node;
    const used =
      ts.isShorthandPropertyAssignment(parent) && parent.name === node
        ? checker.getShorthandAssignmentValueSymbol(parent)
        : checker.getSymbolAtLocation(node);
    if (used === symbol) uses.push(node);
    return true;
  });
  return uses;
}

/**
 * Tests whether the runtime has made a reference or a membership. An object of the author's can have the same type, and its
 * methods would read the payload.
 */
function isFromRuntime(
  expression: ts.Expression,
  method: ts.MethodDeclaration,
  program: Context,
  outer: readonly ts.Node[] = [],
): boolean {
  const { checker } = program.sources;
  const node = skipWrappers(expression);
  const recur = (inner: ts.Expression | undefined): boolean =>
    inner !== undefined && !outer.includes(inner) && isFromRuntime(inner, method, program, [...outer, inner]);
  if (ts.isCallExpression(node)) {
    const callee = node.expression;
    if (["peer", "peers", "component"].includes(program.rivenName(callee) ?? "")) return true;
    return ts.isPropertyAccessExpression(callee) && callee.name.text === "at" && recur(callee.expression);
  }
  // An inner function has a `this` of its own, whatever type it declares for it.
  const isField =
    ts.isPropertyAccessExpression(node) &&
    node.expression.kind === ts.SyntaxKind.ThisKeyword &&
    thisOwnerOf(node)?.parent.kind === ts.SyntaxKind.ClassDeclaration;
  if (ts.isPropertyAccessExpression(node) && !isField) return node.name.text === "others" && recur(node.expression);
  // A `var` can declare a parameter again, and `readonly` binds neither a constructor nor an alias.
  const [declaration, again] = checker.getSymbolAtLocation(node)?.declarations ?? [];
  if (declaration === undefined || again !== undefined || (!isField && !ts.isIdentifier(node))) return false;
  if (ts.isPropertyDeclaration(declaration)) {
    const isFixed = (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Readonly) !== 0;
    return isField && isFixed && !program.mayAssign(node.name.text) && recur(declaration.initializer);
  }
  if (ts.isParameter(declaration) && ts.isIdentifier(declaration.name))
    return declaration === method.parameters[1] && !usesOf(declaration.name, method, checker).some(isAssigned);
  if (!ts.isVariableDeclaration(declaration) || (declaration.parent.flags & ts.NodeFlags.Const) === 0) return false;
  const statement = declaration.parent.parent;
  return recur(ts.isForOfStatement(statement) ? statement.expression : declaration.initializer);
}

function isAssigned(use: ts.Node): boolean {
  return isWritten(ts.isShorthandPropertyAssignment(use.parent) ? use.parent.parent : use);
}

/**
 * Tests whether a value goes only into the payload of a send, directly or within literals.
 *
 * @param isRecord True if the value is known to be decoded, so that it may be spread or be the whole payload.
 */
function isOnlySent(
  inner: ts.Node,
  isReference: (receiver: ts.Expression) => boolean,
  isRecord = true,
  literals = 0,
): boolean {
  const node = outermost(inner);
  const { parent } = node;
  if (ts.isCallExpression(parent)) {
    const callee = parent.expression;
    const isSend = ts.isPropertyAccessExpression(callee) && isReference(callee.expression);
    return isSend && isRecord && parent.arguments[0] === node;
  }
  const isValue =
    ts.isShorthandPropertyAssignment(parent) || (ts.isPropertyAssignment(parent) && parent.initializer === node);
  if (!isValue && !(isRecord && ts.isSpreadAssignment(parent))) return false;
  return literals + 1 < ENCLOSING_LITERALS && isOnlySent(parent.parent, isReference, true, literals + 1);
}
