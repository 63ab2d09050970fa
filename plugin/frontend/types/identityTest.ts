/**
 * Lists by types what a node may test for identity: the operands of a comparison, or the keys of a collection. The
 * analysis knows more, but skips large roles, and loses the values that unanalysed code has received.
 *
 *     a === b;  list.indexOf(a);  new Set(list);  seen.add(a); // test objects, unless the types are primitive
 *     node === this.head;                                      // tests no copy, if the class of the nodes has methods
 */
import { ts } from "ts-morph";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { comparedTypes } from "./identityComparison.ts";
import { hasMethods, isData, mayBeObject, objectTypesOf } from "./operandSources.ts";
import { membersOf } from "./typeKinds.ts";

/** Lists the types of the tested objects, without those that no message can carry. */
export function testedTypes(node: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] {
  const tested = ts.isSwitchStatement(node)
    ? labelTypes(node, checker)
    : [...comparedTypes(node, checker), ...keyTypes(node, checker)];
  return tested.filter((type) => mayBeCarried(type, checker));
}

/** Tests whether a message may carry an object of a type, which excludes functions and instances with methods. */
export function mayBeCarried(type: ts.Type, checker: ts.TypeChecker): boolean {
  const isInstance = ((type.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) !== 0 && hasMethods(type, checker);
  return !isInstance && (isData(type) || (type.flags & ts.TypeFlags.Any) !== 0);
}

function labelTypes({ expression, caseBlock }: ts.SwitchStatement, checker: ts.TypeChecker): readonly ts.Type[] {
  if (objectTypesOf(expression, checker).length === 0) return [];
  return caseBlock.clauses.filter(ts.isCaseClause).flatMap((clause) => objectTypesOf(clause.expression, checker));
}

/** Returns the key types of the built-in collection that a call creates with content, or gives a key. */
function keyTypes(node: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] {
  if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return [];
  const [first] = node.arguments ?? [];
  const declaration = first && checker.getResolvedSignature(node)?.declaration;
  if (first === undefined || declaration === undefined || !isOfStandardLibrary(declaration)) return [];
  if (ts.isObjectLiteralExpression(first)) return []; // a new object equals no key
  const callee = node.expression;
  const receiver = ts.isPropertyAccessExpression(callee) ? keysOf(callee.expression, checker) : undefined;
  if (receiver !== undefined) return receiver.length > 0 ? objectTypesOf(first, checker) : [];
  return ts.isNewExpression(node) || ts.isPropertyAccessExpression(callee) ? (keysOf(node, checker) ?? []) : [];
}

/** Returns undefined for anything but a built-in map or set, which are the built-ins that have `has`. */
function keysOf(collection: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] | undefined {
  const has = checker.getTypeAtLocation(collection).getNonNullableType().getProperty("has");
  if (has?.valueDeclaration === undefined || !isOfStandardLibrary(has.valueDeclaration)) return undefined;
  if (!ts.isMethodSignature(has.valueDeclaration)) return undefined; // `Reflect.has`
  const key = checker.getTypeOfSymbol(has).getCallSignatures()[0]?.getParameters()[0];
  return key && membersOf(checker.getTypeOfSymbol(key)).filter((type) => mayBeObject(type, checker));
}
