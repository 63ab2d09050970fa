/** Finds the handlers that only send some of their payload on, so that the runtime need not decode that part. */
import { ts } from "ts-morph";
import { isReferenceType } from "./reachCode.ts";
import { outermost, visitEvaluated } from "./syntax.ts";

/** Equals `ENCLOSING_LITERALS` in runtime/wire/codec/unread.ts. */
const ENCLOSING_LITERALS = 3;

/** Lists, for each method that can leave an object of its payload encoded, the properties that must be decoded. */
export function payloadReads(node: ts.ClassDeclaration, checker: ts.TypeChecker): Record<string, readonly string[]> {
  return Object.fromEntries(
    node.members.filter(ts.isMethodDeclaration).flatMap((method) => {
      const isInstance = (ts.getCombinedModifierFlags(method) & ts.ModifierFlags.Static) === 0;
      const [parameter] = method.parameters;
      if (!isInstance || !ts.isIdentifier(method.name) || method.body === undefined || parameter === undefined)
        return [];
      const reads = readsOf(parameter, method, checker);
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
  method: ts.Node,
  checker: ts.TypeChecker,
): readonly string[] | undefined {
  const readersOf = (variable: ts.Identifier): readonly ts.Node[] =>
    usesOf(variable, method, checker).filter((use) => !isOnlySent(use, checker));
  if (dotDotDotToken !== undefined || ts.isArrayBindingPattern(name)) return undefined;
  if (ts.isIdentifier(name)) {
    const accesses = readersOf(name).map((use) => outermost(use).parent);
    if (name.text === "this" || !accesses.every(ts.isPropertyAccessExpression)) return undefined;
    const read = accesses.filter((access) => !isOnlySent(access, checker, false)).map((access) => access.name.text);
    // A method of the payload, such as `valueOf`, receives all of it.
    return read.some((one) => one in Object.prototype) ? undefined : [...new Set(read)];
  }
  const reads: string[] = [];
  for (const element of name.elements) {
    const property = element.propertyName ?? element.name;
    if (element.dotDotDotToken !== undefined || !ts.isIdentifier(property)) return undefined;
    const uses = ts.isIdentifier(element.name) ? usesOf(element.name, method, checker) : undefined;
    if (uses?.every((use) => isOnlySent(use, checker, false)) !== true) reads.push(property.text);
  }
  return reads;
}

function usesOf(variable: ts.Identifier, scope: ts.Node, checker: ts.TypeChecker): readonly ts.Identifier[] {
  const symbol = checker.getSymbolAtLocation(variable);
  const uses: ts.Identifier[] = [];
  visitEvaluated(scope, (node) => {
    if (!ts.isIdentifier(node) || node === variable || node.text !== variable.text) return true;
    const { parent } = node;
    const used = ts.isShorthandPropertyAssignment(parent)
      ? checker.getShorthandAssignmentValueSymbol(parent)
      : checker.getSymbolAtLocation(node);
    if (used === symbol) uses.push(node);
    return true;
  });
  return uses;
}

/**
 * Tests whether a value goes only into the payload of a send, directly or within literals.
 *
 * @param isRecord True if the value is known to be decoded, so that it may be spread or be the whole payload.
 */
function isOnlySent(inner: ts.Node, checker: ts.TypeChecker, isRecord = true, literals = 0): boolean {
  const node = outermost(inner);
  const { parent } = node;
  if (ts.isCallExpression(parent)) {
    const callee = parent.expression;
    const isSend =
      ts.isPropertyAccessExpression(callee) && isReferenceType(checker.getTypeAtLocation(callee.expression));
    return isSend && isRecord && parent.arguments[0] === node;
  }
  const isValue =
    ts.isShorthandPropertyAssignment(parent) || (ts.isPropertyAssignment(parent) && parent.initializer === node);
  if (!isValue && !(isRecord && ts.isSpreadAssignment(parent))) return false;
  return literals + 1 < ENCLOSING_LITERALS && isOnlySent(parent.parent, checker, true, literals + 1);
}
