/**
 * Finds the handlers that only send some of their payload on, so that the runtime need not decode that part. An object of the
 * author's can have the type of a reference, so compiled code checks the receiver of each such send at run time.
 */
import { ts } from "ts-morph";
import { outermost, visitEvaluated } from "./syntax.ts";
import { isReferenceType } from "./types.ts";

export interface PayloadUse {
  readonly handler: string;
  /** The properties that must be decoded. */
  readonly reads: readonly string[];
  /** The calls that may receive the other properties. */
  readonly sends: ReadonlySet<ts.CallExpression>;
}

/** Equals `ENCLOSING_LITERALS` in runtime/wire/codec/unread.ts. */
const ENCLOSING_LITERALS = 3;

/** Lists the methods that can leave an object of their payload encoded. */
export function payloadReads(node: ts.ClassDeclaration, checker: ts.TypeChecker): readonly PayloadUse[] {
  return node.members.filter(ts.isMethodDeclaration).flatMap((method) => {
    const isInstance = (ts.getCombinedModifierFlags(method) & ts.ModifierFlags.Static) === 0;
    const [parameter] = method.parameters;
    if (!isInstance || !ts.isIdentifier(method.name) || method.body === undefined || parameter === undefined) return [];
    const sends = new Set<ts.CallExpression>();
    const reads = readsOf(parameter, method, checker, sends);
    const gains = checker
      .getTypeAtLocation(parameter)
      .getProperties()
      .some((one) => reads?.includes(one.name) === false && mayBeObject(checker.getTypeOfSymbol(one)));
    return reads !== undefined && gains ? [{ handler: method.name.text, reads, sends }] : [];
  });
}

function mayBeObject(type: ts.Type): boolean {
  return type.isUnionOrIntersection() ? type.types.some(mayBeObject) : (type.flags & ts.TypeFlags.Object) !== 0;
}

/** Returns undefined if the method may read any property. */
function readsOf(
  { name, dotDotDotToken }: ts.ParameterDeclaration,
  method: ts.MethodDeclaration,
  checker: ts.TypeChecker,
  sends: Set<ts.CallExpression>,
): readonly string[] | undefined {
  const isOnlySent = (use: ts.Node, isRecord: boolean): boolean => {
    const send = sendOf(use, checker, isRecord);
    // An inner function may outlive the activation, and with it the bytes and the check of the receiver.
    if (send === undefined || ts.findAncestor(send, ts.isFunctionLike) !== method) return false;
    sends.add(send);
    return true;
  };
  const readersOf = (variable: ts.Identifier): readonly ts.Node[] =>
    usesOf(variable, method, checker).filter((use) => !isOnlySent(use, true));
  if (dotDotDotToken !== undefined || ts.isArrayBindingPattern(name)) return undefined;
  if (ts.isIdentifier(name)) {
    const accesses = readersOf(name).map((use) => outermost(use).parent);
    if (name.text === "this" || !accesses.every(ts.isPropertyAccessExpression)) return undefined;
    const read = accesses.filter((access) => !isOnlySent(access, false)).map((access) => access.name.text);
    // A method of the payload, such as `valueOf`, receives all of it.
    return read.some((one) => one in Object.prototype) ? undefined : [...new Set(read)];
  }
  const reads: string[] = [];
  for (const element of name.elements) {
    const property = element.propertyName ?? element.name;
    if (element.dotDotDotToken !== undefined || !ts.isIdentifier(property)) return undefined;
    const uses = ts.isIdentifier(element.name) ? usesOf(element.name, method, checker) : undefined;
    if (uses?.every((use) => isOnlySent(use, false)) !== true) reads.push(property.text);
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
 * Finds the send into whose payload a value goes, directly or within literals.
 *
 * @param isRecord True if the value is known to be decoded, so that it may be spread or be the whole payload.
 */
function sendOf(
  inner: ts.Node,
  checker: ts.TypeChecker,
  isRecord: boolean,
  literals = 0,
): ts.CallExpression | undefined {
  const node = outermost(inner);
  const { parent } = node;
  if (ts.isCallExpression(parent)) {
    const callee = parent.expression;
    const isSend =
      ts.isPropertyAccessExpression(callee) &&
      !ts.isOptionalChain(parent) &&
      isReferenceType(checker.getTypeAtLocation(callee.expression));
    return isSend && isRecord && parent.arguments[0] === node ? parent : undefined;
  }
  const isValue =
    ts.isShorthandPropertyAssignment(parent) || (ts.isPropertyAssignment(parent) && parent.initializer === node);
  if (!isValue && !(isRecord && ts.isSpreadAssignment(parent))) return undefined;
  return literals + 1 < ENCLOSING_LITERALS ? sendOf(parent.parent, checker, true, literals + 1) : undefined;
}
