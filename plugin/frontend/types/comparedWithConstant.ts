/**
 * Finds comparisons by identity with a constant by their symbols and types. The analysis cannot, if the constant comes
 * from a package or from unanalysed code:
 *
 *     import { USD } from "currencies";
 *     account.currency === USD;           // compares an object
 *     account.currency.code === USD.code; // compares none
 */
import { ts, type Node } from "ts-morph";
import { isWrapper } from "../syntax/references.ts";
import { membersOf } from "./typeKinds.ts";

const EQUALITIES: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.EqualsEqualsEqualsToken,
  ts.SyntaxKind.ExclamationEqualsEqualsToken,
  ts.SyntaxKind.EqualsEqualsToken,
  ts.SyntaxKind.ExclamationEqualsToken,
]);

/** The built-in methods that compare their first argument with the content of their receiver, by their interfaces. */
const SEARCHES = /^(?:Readonly)?(?:Array\.(?:includes|indexOf|lastIndexOf)|(?:Set|Map)\.(?:has|get))$/;

/** The key under which `SearchedCode.find` caches {@link comparesWithConstant}. */
export const COMPARES_WITH_CONSTANT = "compares an object with a constant";

export function comparesWithConstant(node: Node, checker: ts.TypeChecker): boolean {
  return typesComparedWithConstant(node.compilerNode, checker).length > 0;
}

/** Lists the types of the objects that a node compares with a constant. */
export function typesComparedWithConstant(node: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] {
  const { operands = [], searched } = comparisonAt(node, checker) ?? {};
  if (![...operands, searched].some((side) => side !== undefined && isConstant(side, checker))) return [];
  const isObject = (type: ts.Type): boolean => checker.isTypeAssignableTo(type, checker.getNonPrimitiveType());
  const sides = operands.map((operand) => membersOf(checker.getTypeAtLocation(operand)).filter(isObject));
  return sides.every(({ length }) => length > 0) ? sides.flat() : [];
}

interface Comparison {
  readonly operands: readonly ts.Expression[];
  /** The collection that is searched for the operand. */
  readonly searched?: ts.Expression;
}

function comparisonAt(node: ts.Node, checker: ts.TypeChecker): Comparison | undefined {
  if (ts.isBinaryExpression(node) && EQUALITIES.has(node.operatorToken.kind))
    return { operands: [node.left, node.right] };
  if (ts.isSwitchStatement(node)) {
    const label = node.caseBlock.clauses
      .filter(ts.isCaseClause)
      .find((clause) => isConstant(clause.expression, checker));
    return label && { operands: [node.expression, label.expression] };
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const [declaration] = checker.getSymbolAtLocation(node.expression.name)?.declarations ?? [];
  const owner = declaration?.parent;
  if (owner === undefined || !ts.isInterfaceDeclaration(owner) || ts.isExternalModule(owner.getSourceFile()))
    return undefined;
  const method = `${owner.name.text}.${node.expression.name.text}`;
  if (method === "ObjectConstructor.is") return { operands: node.arguments };
  return SEARCHES.test(method)
    ? { operands: node.arguments.slice(0, 1), searched: node.expression.expression }
    : undefined;
}

/** Tests for an import or a top-level name, for a part of one, and for a list that holds one. */
function isConstant(node: ts.Expression, checker: ts.TypeChecker): boolean {
  if (isWrapper(node) || ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node))
    return isConstant(node.expression, checker);
  if (ts.isArrayLiteralExpression(node)) return node.elements.some((element) => isConstant(element, checker));
  const [declaration] = (ts.isIdentifier(node) && checker.getSymbolAtLocation(node)?.declarations) || [];
  return declaration !== undefined && ts.findAncestor(declaration.parent, ts.isFunctionLike) === undefined;
}
