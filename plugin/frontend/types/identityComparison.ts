/** Recognises the code that compares objects by identity: `a === b`, a `switch`, and a search of a collection. */
import { ts } from "ts-morph";
import { isConstant, mayBeObject, objectTypesOf } from "./operandSources.ts";
import { elementsOf, operandsOfSearch } from "./packageSearch.ts";

export const EQUALITIES: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.EqualsEqualsEqualsToken,
  ts.SyntaxKind.ExclamationEqualsEqualsToken,
  ts.SyntaxKind.EqualsEqualsToken,
  ts.SyntaxKind.ExclamationEqualsToken,
]);

/** The built-in methods that compare their first argument with the content of their receiver, by their interfaces. */
const SEARCHES = /^(?:Readonly)?(?:Array\.(?:includes|indexOf|lastIndexOf)|(?:Set|Map)\.(?:has|get))$/;

export interface IdentityComparison {
  readonly operands: readonly ts.Expression[];
  /** The collection that is searched for the operand. */
  readonly searched?: ts.Expression;
  /** The sides whose elements are compared. */
  readonly collections?: readonly ts.Expression[];
}

export function comparisonAt(node: ts.Node, checker: ts.TypeChecker): IdentityComparison | undefined {
  if (ts.isBinaryExpression(node) && EQUALITIES.has(node.operatorToken.kind))
    return { operands: [node.left, node.right] };
  if (ts.isSwitchStatement(node)) {
    const label = node.caseBlock.clauses
      .filter(ts.isCaseClause)
      .find((clause) => isConstant(clause.expression, checker));
    return label && { operands: [node.expression, label.expression] };
  }
  return searchOfPackage(node, checker) ?? searchOfLibrary(node, checker);
}

export function searchOfPackage(node: ts.Node, checker: ts.TypeChecker): IdentityComparison | undefined {
  const operands = ts.isCallExpression(node) ? operandsOfSearch(node, checker) : [];
  if (operands.every(({ argument }) => isConstant(argument, checker))) return undefined;
  return {
    operands: operands.map(({ argument }) => argument),
    collections: operands.filter(({ isCollection }) => isCollection).map(({ argument }) => argument),
  };
}

function searchOfLibrary(node: ts.Node, checker: ts.TypeChecker): IdentityComparison | undefined {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const [declaration] = checker.getSymbolAtLocation(node.expression.name)?.declarations ?? [];
  const owner = declaration?.parent;
  if (owner === undefined || !ts.isInterfaceDeclaration(owner) || ts.isExternalModule(owner.getSourceFile()))
    return undefined;
  const method = `${owner.name.text}.${node.expression.name.text}`;
  if (method === "ObjectConstructor.is") return { operands: node.arguments };
  if (!SEARCHES.test(method)) return undefined;
  const searched = node.expression.expression;
  return { operands: node.arguments.slice(0, 1), searched, collections: [searched] };
}

export function sidesOf({ operands, searched }: IdentityComparison = { operands: [] }): readonly ts.Expression[] {
  return searched === undefined ? operands : [...operands, searched];
}

/** Lists the types of the operands, if a node compares values that may all be objects. */
export function comparedTypes(node: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] {
  const comparison = comparisonAt(node, checker);
  const sides = comparison?.operands.map((operand) => comparedObjects(operand, comparison, checker)) ?? [];
  return sides.every(({ length }) => length > 0) ? sides.flat() : [];
}

/** Lists the types of the objects that one side of a comparison supplies. */
export function comparedObjects(
  side: ts.Expression,
  { collections }: IdentityComparison,
  checker: ts.TypeChecker,
): readonly ts.Type[] {
  const types = objectTypesOf(side, checker);
  if (collections?.includes(side) !== true) return types;
  return types.flatMap((type) => elementsOf(type, checker)).filter((type) => mayBeObject(type, checker));
}
