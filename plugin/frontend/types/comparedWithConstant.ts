/**
 * Finds comparisons by identity with a constant by their symbols and types. The analysis cannot, if the constant comes
 * from a package or from unanalysed code:
 *
 *     import { USD } from "currencies";
 *     account.currency === USD;           // compares an object
 *     account.currency.code === USD.code; // compares none
 *     isSame(account.currency, USD);      // compares an object, if `isSame` compares two values of that type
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

export interface ConstantComparison {
  readonly node: Node;
  /** The types of the objects that the node may compare with a constant. */
  readonly types: readonly ts.Type[];
}

/** @param find Searches the code of a role, as `SearchedCode.find` does. */
export function comparisonsWithConstants(
  find: (question: string, test: (node: Node) => boolean) => readonly Node[],
  checker: ts.TypeChecker,
): readonly ConstantComparison[] {
  const passed = find("passes on an object of a package", (node) => isPassedImport(node.compilerNode, checker));
  const constants = passed.map(({ compilerNode }) => compilerNode);
  return find("compares objects by identity", (node) => comparedTypes(node.compilerNode, checker).length > 0)
    .map((node) => ({ node, types: typesComparedWithConstant(node.compilerNode, constants, checker) }))
    .filter(({ types }) => types.length > 0);
}

/**
 * Tests for a comparison with which a general function may only save work, so that its result need not depend on it:
 *
 *     function isEqual(a: Tier, b: Tier) { return a === b || a.name === b.name; }
 *     function complete(given = DEFAULTS) { return given === DEFAULTS ? given : { ...DEFAULTS, ...given }; }
 */
export function mayBeShortcut(node: ts.Node, checker: ts.TypeChecker): boolean {
  const { operands = [] } = comparisonAt(node, checker) ?? {};
  const parameters = operands
    .filter(ts.isIdentifier)
    .flatMap((name) => checker.getSymbolAtLocation(name)?.valueDeclaration ?? [])
    .filter(ts.isParameter);
  const [first, second] = parameters;
  if (first === undefined || ts.isReturnStatement(node.parent) || ts.isArrowFunction(node.parent)) return false;
  const fallback = first.initializer && checker.getSymbolAtLocation(first.initializer);
  const isFallback = (operand: ts.Node): boolean => checker.getSymbolAtLocation(operand) === fallback;
  return first.parent === second?.parent || (fallback !== undefined && operands.some(isFallback));
}

/** @param constants The constants of packages that the role passes on. Each may reach any operand of its type. */
function typesComparedWithConstant(
  node: ts.Node,
  constants: readonly ts.Node[],
  checker: ts.TypeChecker,
): readonly ts.Type[] {
  const { operands = [], searched } = comparisonAt(node, checker) ?? {};
  const types = comparedTypes(node, checker);
  if ([...operands, searched].some((side) => side !== undefined && isConstant(side, checker))) return types;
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

/** Lists the types of the operands, if a node compares values that may all be objects. */
function comparedTypes(node: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] {
  const sides = (comparisonAt(node, checker)?.operands ?? []).map((operand) => objectTypesOf(operand, checker));
  return sides.every(({ length }) => length > 0) ? sides.flat() : [];
}

function objectTypesOf(node: ts.Node, checker: ts.TypeChecker): readonly ts.Type[] {
  return membersOf(checker.getTypeAtLocation(node)).filter(
    (type) => isUnspecific(type) || checker.isTypeAssignableTo(type, checker.getNonPrimitiveType()),
  );
}

function isUnspecific({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.TypeParameter | ts.TypeFlags.Unknown | ts.TypeFlags.NonPrimitive)) !== 0;
}

/** Tests for a data object that a package exports, or for a part of one, unless the code only reads or copies it. */
function isPassedImport(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (!ts.isIdentifier(node) && !isAccess(node)) return false;
  const { parent } = node;
  if (isAccess(parent) || ts.isSpreadAssignment(parent) || ts.isSpreadElement(parent)) return false;
  let root: ts.Node = node;
  while (isAccess(root)) root = root.expression;
  const name = ts.isShorthandPropertyAssignment(parent)
    ? checker.getShorthandAssignmentValueSymbol(parent)
    : checker.getSymbolAtLocation(root);
  if (name === undefined || (name.flags & ts.SymbolFlags.Alias) === 0) return false;
  const file = checker.getAliasedSymbol(name).valueDeclaration?.getSourceFile();
  const isData = (type: ts.Type): boolean =>
    type.getCallSignatures().length + type.getConstructSignatures().length === 0 && !isAny(type);
  return file?.isDeclarationFile === true && objectTypesOf(node, checker).some(isData);
}

function isAny({ flags }: ts.Type): boolean {
  return (flags & ts.TypeFlags.Any) !== 0;
}

function isAccess(node: ts.Node): node is ts.AccessExpression {
  return ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node);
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

/**
 * Tests for an import or a top-level name, for a part of one, and for a list that holds one. A look-up such as
 * `tierOf("gold")` counts too: without an object among its arguments, it returns a constant, or else matches nothing.
 */
function isConstant(node: ts.Expression, checker: ts.TypeChecker): boolean {
  if (isWrapper(node) || isAccess(node)) return isConstant(node.expression, checker);
  if (ts.isArrayLiteralExpression(node)) return node.elements.some((element) => isConstant(element, checker));
  if (ts.isCallExpression(node)) return isLookUp(node, checker);
  const [declaration] = (ts.isIdentifier(node) && checker.getSymbolAtLocation(node)?.declarations) || [];
  if (declaration === undefined) return false;
  if (ts.findAncestor(declaration.parent, ts.isFunctionLike) === undefined) return true;
  const value = ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  const isFixed = (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) !== 0;
  // An initialiser that does not precede the use may be circular.
  if (value === undefined || value.end > node.pos) return false;
  return isFixed && isConstant(value, checker);
}

function isLookUp({ expression, arguments: given }: ts.CallExpression, checker: ts.TypeChecker): boolean {
  const takesObject = given.some((argument) => objectTypesOf(argument, checker).length > 0);
  return ts.isIdentifier(expression) && !takesObject && isConstant(expression, checker);
}
