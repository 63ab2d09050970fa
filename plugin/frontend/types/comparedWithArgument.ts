/** Classifies the comparisons by identity of a parameter, which may hold a received copy. */
import { ts } from "ts-morph";
import { comparedObjects, comparisonAt, sidesOf } from "./identityComparison.ts";
import { declarationOf, isArgument, isConstant, isData, isUnspecific, rootOf } from "./operandSources.ts";

/** Tests for `m.tier === GOLD` and `includes(TOP, m.tier)` in a method. */
export function comparesArgumentWithConstant(node: ts.Node, checker: ts.TypeChecker): boolean {
  const sides = sidesWithObjects(node, checker);
  const argument = sides.find((side) => isArgument(side, checker));
  const constant = sides.find((side) => isConstant(side, checker));
  if (argument === undefined || constant === undefined) return false;
  return !hasDefault(argument, checker) || isExported(constant, checker);
}

/** Tests for `m.from === m.to` and `m.members.includes(m.owner)` in a method. */
export function comparesArguments(node: ts.Node, checker: ts.TypeChecker): boolean {
  return sidesWithObjects(node, checker).filter((side) => isArgument(side, checker)).length > 1;
}

function sidesWithObjects(node: ts.Node, checker: ts.TypeChecker): readonly ts.Expression[] {
  const comparison = comparisonAt(node, checker);
  if (comparison === undefined) return [];
  const isObject = (type: ts.Type): boolean => isData(type) && !isUnspecific(type);
  return sidesOf(comparison).filter((side) => comparedObjects(side, comparison, checker).some(isObject));
}

function hasDefault(argument: ts.Expression, checker: ts.TypeChecker): boolean {
  const declaration = declarationOf(rootOf(argument), checker);
  if (declaration === undefined) return false;
  return (ts.isParameter(declaration) || ts.isBindingElement(declaration)) && declaration.initializer !== undefined;
}

function isExported(constant: ts.Expression, checker: ts.TypeChecker): boolean {
  const name = checker.getSymbolAtLocation(rootOf(constant));
  if (name?.valueDeclaration === undefined) return name !== undefined; // an import
  return (ts.getCombinedModifierFlags(name.valueDeclaration) & ts.ModifierFlags.Export) !== 0;
}

/**
 * Tests for a comparison of a parameter with its own default:
 *
 *     function complete(given = DEFAULTS) { return given === DEFAULTS ? given : { ...DEFAULTS, ...given }; }
 */
export function comparesWithDefault(node: ts.Node, checker: ts.TypeChecker): boolean {
  const [first] = parametersInCondition(node, checker);
  const fallback = first?.initializer && checker.getSymbolAtLocation(first.initializer);
  const sides = sidesOf(comparisonAt(node, checker));
  return fallback !== undefined && sides.some((side) => checker.getSymbolAtLocation(side) === fallback);
}

/** Lists the parameters that a node compares, unless the comparison is the result of its function. */
function parametersInCondition(node: ts.Node, checker: ts.TypeChecker): readonly ts.ParameterDeclaration[] {
  const { operands = [] } = comparisonAt(node, checker) ?? {};
  if (operands.length === 0 || ts.isReturnStatement(node.parent) || ts.isArrowFunction(node.parent)) return [];
  return operands.flatMap((operand) => declarationOf(operand, checker) ?? []).filter(ts.isParameter);
}
