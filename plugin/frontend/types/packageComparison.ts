/**
 * Recognises a call in which a package may compare two objects by identity. No signature tells lodash's `eq` from its
 * `isEqual`, so every test of two objects that could be one counts:
 *
 *     eq(m.tier, GOLD);              // may compare
 *     includes(TOP, m.tier);         // may compare; see packageSearch.ts
 *     matches(SCHEMA, m.tier);       // does not, because no schema is a tier
 *     merge(DEFAULTS, m.options);    // does not, because it returns no boolean
 */
import { ts } from "ts-morph";
import { comparedTypes, searchOfPackage } from "./identityComparison.ts";
import { hasMethods, isData, objectTypesOf } from "./operandSources.ts";
import { isOfPackage } from "./packageSearch.ts";
import { membersOf } from "./typeKinds.ts";

/** Lists the pairs of arguments that a call may compare, in both orders. */
export function pairsComparedByPackage(
  node: ts.Node,
  checker: ts.TypeChecker,
): readonly (readonly [ts.Expression, ts.Expression])[] {
  if (!ts.isCallExpression(node) || node.arguments.length < 2) return [];
  const search = searchOfPackage(node, checker);
  if (search !== undefined) return comparedTypes(node, checker).length > 0 ? pairsOf(search.operands) : [];
  if (!isOfPackage(checker.getResolvedSignature(node)?.declaration)) return [];
  if (!membersOf(checker.getTypeAtLocation(node)).some(({ flags }) => flags & ts.TypeFlags.BooleanLike)) return [];
  return pairsOf(node.arguments).filter(([a, b]) => mayBeOneObject(a, b, checker));
}

function pairsOf(operands: readonly ts.Expression[]): readonly (readonly [ts.Expression, ts.Expression])[] {
  return operands.flatMap((a) => operands.filter((b) => b !== a).map((b) => [a, b] as const));
}

/** Considers only records and lists: a test of dates or of bytes is about their content. */
function mayBeOneObject(a: ts.Expression, b: ts.Expression, checker: ts.TypeChecker): boolean {
  const isContainer = (type: ts.Type): boolean =>
    isData(type) && (checker.isArrayLikeType(type) || !hasMethods(type, checker));
  const fits = (given: ts.Expression, other: ts.Expression): boolean =>
    objectTypesOf(given, checker)
      .filter((type) => isContainer(type) && (type.flags & ts.TypeFlags.Unknown) === 0)
      .some((type) => checker.isTypeAssignableTo(type, checker.getTypeAtLocation(other)));
  return fits(a, b) || fits(b, a);
}
