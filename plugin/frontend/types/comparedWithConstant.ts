/**
 * Finds comparisons by identity with a constant by their symbols and types. The analysis cannot, if the constant comes
 * from a package or from unanalysed code:
 *
 *     import { USD } from "currencies";
 *     account.currency === USD;           // compares an object
 *     account.currency.code === USD.code; // compares none
 *     isSame(account.currency, USD);      // compares an object, if `isSame` compares two values of that type
 *     a.currency === b.currency;          // compares an object, if the role stores a `currencyOf(code)`
 */
import { ts, type Node } from "ts-morph";
import { comparedTypes, comparisonAt, searchOfPackage, sidesOf } from "./identityComparison.ts";
import { isConstant, isPassedImport, isPassedLookUp, isUnspecific, objectTypesOf } from "./operandSources.ts";

export interface ConstantComparison {
  readonly node: Node;
  /** The types of the objects that the node may compare with a constant. */
  readonly types: readonly ts.Type[];
}

/** Searches the code of a role, as `SearchedCode.find` does. */
type Find = (question: string, test: (node: Node) => boolean) => readonly Node[];

export function comparisonsWithConstants(find: Find, checker: ts.TypeChecker): readonly ConstantComparison[] {
  const passed = find("passes on an object of a package", (node) => isPassedImport(node.compilerNode, checker));
  const lookUps = find("passes on the result of a look-up", (node) => isPassedLookUp(node.compilerNode, checker));
  const constants = [...passed, ...lookUps].map((node) => node.compilerNode);
  return find("compares objects by identity", (node) => comparedTypes(node.compilerNode, checker).length > 0)
    .map((node) => ({ node, types: typesComparedWithConstant(node.compilerNode, constants, checker) }))
    .filter(({ types }) => types.length > 0);
}

/** Lists the calls in which a package may compare objects by identity. */
export function searchesOfPackages(find: Find, checker: ts.TypeChecker): readonly ConstantComparison[] {
  const searches = find("lets a package search", (node) => searchOfPackage(node.compilerNode, checker) !== undefined);
  return searches.map((node) => ({ node, types: comparedTypes(node.compilerNode, checker) }));
}

/** @param constants The constants of packages that the role passes on. Each may reach any operand of its type. */
function typesComparedWithConstant(
  node: ts.Node,
  constants: readonly ts.Node[],
  checker: ts.TypeChecker,
): readonly ts.Type[] {
  const types = comparedTypes(node, checker);
  if (sidesOf(comparisonAt(node, checker)).some((side) => isConstant(side, checker))) return types;
  const known = types.filter((type) => !isUnspecific(type));
  const reached = known.filter((type) =>
    constants.some((constant) => checker.isTypeAssignableTo(checker.getTypeAtLocation(constant), type)),
  );
  if (known.length === types.length) return reached;
  // Only the calls of a generic function tell which types it compares.
  const calls = constants.map(({ parent }) => parent).filter(ts.isCallExpression);
  const given = calls
    .filter((call) => ts.findAncestor(node, (outer) => outer === checker.getResolvedSignature(call)?.declaration))
    .flatMap((call) => call.arguments.flatMap((argument) => objectTypesOf(argument, checker)));
  return [...reached, ...given];
}
