/**
 * Tells a setting from an operation by the signature of a call, because nothing declares which is which. If that
 * leaves both open, the package's code decides.
 *
 *     setDefaultOptions({ locale });             // a setting: the result is dropped
 *     const name = dayjs.locale("de");           // a setting: its code assigns a variable of the package
 *     merge(target, defaults);                   // an operation: the type of the result is that of an argument
 *     const name = dayjs.locale();               // an operation: a getter omits the setter's argument
 */
import { ts } from "ts-morph";
import { userOf } from "../desugar/nodes.ts";
import { contains } from "../syntax/contains.ts";
import { changesState } from "./changesState.ts";
import type { Origin } from "./origins.ts";

export function isSetting(checker: ts.TypeChecker, call: ts.CallExpression, called: Origin): boolean {
  // With `void`, the author vouches for a call.
  if (ts.isVoidExpression(userOf(call).parent)) return false;
  const signature = checker.getResolvedSignature(call);
  const declaration = signature?.declaration;
  if (signature === undefined || declaration === undefined || ts.isJSDocSignature(declaration))
    return isDropped(call) || changesState(called);
  if (checker.getTypePredicateOfSignature(signature) !== undefined || returnsArgument(checker, declaration))
    return false;
  if (reportsThroughCallback(checker, call)) return false;
  const result = checker.getReturnTypeOfSignature(signature);
  if (((checker.getAwaitedType(result) ?? result).flags & ts.TypeFlags.Void) !== 0) return true;
  if (isDropped(call)) return true;
  const overloads = checker.getTypeAtLocation(call.expression).getCallSignatures();
  if (call.arguments.length === 0 && overloads.some(({ parameters }) => parameters.length > 0)) return false;
  // A factory such as `moment.utc(text)`, or a generic function such as `_.sumBy(list, key)`, reaches its package's caches.
  const entersCallees =
    declaration.typeParameters === undefined && !hasMethods(checker.getAwaitedType(result) ?? result);
  return changesState(called, { entersCallees });
}

function hasMethods(type: ts.Type): boolean {
  const isObject = (type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
  return isObject && type.getProperties().some(({ flags }) => (flags & ts.SymbolFlags.Method) !== 0);
}

/** Tests for a last argument such as `(error, result) => …`, which receives the outcome of an operation. */
function reportsThroughCallback(checker: ts.TypeChecker, { arguments: passed }: ts.CallExpression): boolean {
  const last = passed.at(-1);
  const [callback] = (last && checker.getContextualType(last)?.getNonNullableType().getCallSignatures()) ?? [];
  const first = callback?.parameters[0];
  return first !== undefined && checker.getTypeOfSymbol(first).getNonNullableType().getProperty("stack") !== undefined;
}

export function isDropped(node: ts.Node): boolean {
  const user = userOf(node);
  const { parent } = user;
  if (ts.isConditionalExpression(parent)) return parent.condition !== user && isDropped(parent);
  if (ts.isBinaryExpression(parent))
    return parent.right === user && SEQUENCES.has(parent.operatorToken.kind) && isDropped(parent);
  return ts.isExpressionStatement(parent);
}

const SEQUENCES: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[ts.SyntaxKind.AmpersandAmpersandToken, ts.SyntaxKind.BarBarToken],
  ...[ts.SyntaxKind.QuestionQuestionToken, ts.SyntaxKind.CommaToken],
]);

function returnsArgument(checker: ts.TypeChecker, { type, typeParameters }: ts.SignatureDeclaration): boolean {
  const isParameter = (node: ts.Node): boolean => {
    const declaration = ts.isIdentifier(node) ? checker.getSymbolAtLocation(node)?.declarations?.[0] : undefined;
    return typeParameters?.some((parameter) => parameter === declaration) === true;
  };
  return type !== undefined && contains(type, isParameter);
}
