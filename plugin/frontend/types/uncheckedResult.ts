/**
 * Decides whether the declared result type of a `pure` function is only a claim. Here the client chooses the shape, so
 * `open(ticket)?.user.name` may throw:
 *
 *     const open = pure((ticket: string): Voucher | undefined => {
 *       try { return JSON.parse(unseal(ticket)); } catch { return undefined; }
 *     });
 *
 * The types of packages are trusted. The project's own code is trusted as far as TypeScript has checked it, which
 * excludes an `any` in a typed place, an assertion, a type argument that only names a result, and an index that may
 * miss.
 */
import { ts } from "ts-morph";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isAssigned, isReference, referencedSymbol, unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";

/** @param wrapped The argument of `pure`. */
export function hasUncheckedResult(wrapped: ts.Expression, checker: ts.TypeChecker): boolean {
  const returned = returnedBy(unwrapped(wrapped));
  if (returned?.every((value) => hasEvidentType(value, checker)) === true) return false;
  return codeReachedFrom(wrapped, checker).some((node) => isUnchecked(node, checker));
}

/** Returns undefined unless the expression is a function. */
function returnedBy(callee: ts.Expression): readonly ts.Expression[] | undefined {
  if (!ts.isArrowFunction(callee) && !ts.isFunctionExpression(callee)) return undefined;
  if (!ts.isBlock(callee.body)) return [callee.body];
  const statements = nodesIn(callee.body, (node) => !ts.isFunctionLike(node)).filter(ts.isReturnStatement);
  return statements.flatMap(({ expression }) => expression ?? []);
}

/** Tests for a value that has its type whatever its operands are, such as `Voucher.parse(json).user`. */
function hasEvidentType(value: ts.Expression, checker: ts.TypeChecker): boolean {
  const isEvident = (part: ts.Expression): boolean => hasEvidentType(part, checker);
  if (isAny(checker.getTypeAtLocation(value))) return false;
  if (ts.isParenthesizedExpression(value) || ts.isPropertyAccessExpression(value))
    return !isUnchecked(value, checker) && isEvident(value.expression);
  if (ts.isConditionalExpression(value)) return isEvident(value.whenTrue) && isEvident(value.whenFalse);
  if (ts.isBinaryExpression(value))
    return COMPARISONS.has(value.operatorToken.kind) || (isEvident(value.left) && isEvident(value.right));
  if (ts.isCallOrNewExpression(value)) {
    const isGeneric = checker.getResolvedSignature(value)?.declaration?.typeParameters !== undefined;
    return !isGeneric && isEvident(value.expression) && isOfLibrary(declarationOf(value.expression, checker));
  }
  if (!ts.isIdentifier(value)) return ts.isLiteralExpression(value) || EVIDENT_KINDS.has(value.kind);
  const declaration = declarationOf(value, checker);
  if (declaration === undefined || isOfLibrary(declaration)) return true;
  // A constant of an object type may have been given unchecked parts, so it counts only as the receiver of a call.
  const isReceiver = ts.isPropertyAccessExpression(value.parent) && ts.isCallExpression(value.parent.parent);
  const isTopLevel = ts.isVariableDeclaration(declaration) && ts.isSourceFile(declaration.parent.parent.parent);
  return isReceiver && isTopLevel;
}

const Kind = ts.SyntaxKind;
const COMPARISONS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.EqualsEqualsEqualsToken, Kind.ExclamationEqualsEqualsToken, Kind.InstanceOfKeyword, Kind.InKeyword],
  ...[Kind.LessThanToken, Kind.LessThanEqualsToken, Kind.GreaterThanToken, Kind.GreaterThanEqualsToken],
]);
const EVIDENT_KINDS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.TrueKeyword, Kind.FalseKeyword, Kind.NullKeyword],
  ...[Kind.TemplateExpression, Kind.PrefixUnaryExpression, Kind.TypeOfExpression],
]);

/** Lists the nodes of some code, and of the project's declarations that it names, directly or through others. */
function codeReachedFrom(root: ts.Node, checker: ts.TypeChecker): readonly ts.Node[] {
  const reached = new Set([root]);
  for (const code of reached) {
    for (const node of nodesIn(code)) {
      const isName = ts.isPropertyAccessExpression(node) || (ts.isIdentifier(node) && isReference(node));
      const declaration = isName ? declarationOf(node, checker) : undefined;
      if (declaration !== undefined && !isOfLibrary(declaration) && !ts.isSourceFile(declaration))
        reached.add(declaration);
    }
  }
  return [...reached].flatMap((code) => nodesIn(code));
}

function isUnchecked(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (ts.isNonNullExpression(node)) return true;
  if (ts.isAssertionExpression(node)) {
    const [given, claimed] = [checker.getTypeAtLocation(node.expression), checker.getTypeAtLocation(node)];
    return !isTop(claimed) && (isAny(given) || !checker.isTypeAssignableTo(given, claimed));
  }
  if (ts.isCallExpression(node) && infersResultFromClaim(node, checker)) return true;
  if (mayBeMissing(node, checker)) return true;
  if (!ts.isExpression(node) || !isAny(checker.getTypeAtLocation(node))) return false;
  const expected = checker.getContextualType(node);
  return expected !== undefined && !isTop(expected);
}

/** Tests for `decode<Claims>(token)`, where no argument has anything to do with the type parameter. */
function infersResultFromClaim(call: ts.CallExpression, checker: ts.TypeChecker): boolean {
  const declaration = checker.getResolvedSignature(call)?.declaration;
  if (declaration === undefined || ts.isJSDocSignature(declaration)) return false;
  const mentions = (node: ts.Node, name: string): boolean =>
    (ts.isIdentifier(node) && node.text === name) || ts.forEachChild(node, (child) => mentions(child, name)) === true;
  const { typeParameters = [], parameters } = declaration;
  return [...typeParameters].some(({ name }) => !parameters.some((parameter) => mentions(parameter, name.text)));
}

/** Tests for `parts[1]`, `const [, user] = parts` and `headers.user`, if their types omit `undefined`. */
function mayBeMissing(node: ts.Node, checker: ts.TypeChecker): boolean {
  const isElement = ts.isBindingElement(node) && node.initializer === undefined && node.dotDotDotToken === undefined;
  const isRead = (ts.isElementAccessExpression(node) || ts.isPropertyAccessExpression(node)) && !isAssigned(node);
  if (!isElement && !isRead) return false;
  const owner = checker.getApparentType(checker.getTypeAtLocation(isRead ? node.expression : node.parent));
  if (isTop(owner) || checker.isTupleType(owner) || checker.getIndexInfosOfType(owner).length === 0) return false;
  if (ts.isPropertyAccessExpression(node) && owner.getProperty(node.name.text) !== undefined) return false;
  // A missing receiver makes the function throw, and then it has no result.
  const isReceiver = ts.isPropertyAccessExpression(node.parent) && node.parent.questionDotToken === undefined;
  const hasDefault = ts.isBinaryExpression(node.parent) && node.parent.left === node;
  const admitsUndefined = checker.isTypeAssignableTo(checker.getUndefinedType(), checker.getTypeAtLocation(node));
  return !isReceiver && !hasDefault && !admitsUndefined;
}

function declarationOf(node: ts.Node, checker: ts.TypeChecker): ts.Declaration | undefined {
  const symbol = ts.isIdentifier(node) ? referencedSymbol(node, checker) : checker.getSymbolAtLocation(node);
  return resolveAlias(symbol, checker)?.valueDeclaration;
}

function isOfLibrary(declaration: ts.Declaration | undefined): boolean {
  if (declaration === undefined) return false;
  const isAmbient = (node: ts.Node): boolean =>
    ts.canHaveModifiers(node) && ts.getModifiers(node)?.some(({ kind }) => kind === Kind.DeclareKeyword) === true;
  return declaration.getSourceFile().isDeclarationFile || ts.findAncestor(declaration, isAmbient) !== undefined;
}

function isAny({ flags }: ts.Type): boolean {
  return (flags & ts.TypeFlags.Any) !== 0;
}

function isTop({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0;
}
