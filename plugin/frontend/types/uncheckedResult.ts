/**
 * Decides whether the declared result type of a `pure` function is only a claim. Here the client chooses the shape, so
 * `open(ticket)?.user.name` may throw:
 *
 *     const open = pure((ticket: string): Voucher | undefined => {
 *       try { return JSON.parse(unseal(ticket)); } catch { return undefined; }
 *     });
 *
 * The types of packages are trusted. A result is checked in two cases:
 * - Each returned expression evidently has its type, as the result of a validator or a template does.
 * - The project's code that the function reaches has no untyped data, and claims no type. How such data flows is not
 *   examined, because TypeScript lets an `any` into any place.
 */
import { ts } from "ts-morph";
import { contains } from "../syntax/contains.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isMutated } from "../syntax/isMutated.ts";
import { isAssigned, isReference, referencedSymbol, unwrapped } from "../syntax/references.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import { isCallableType, valueTypesOf } from "./typeKinds.ts";

const Kind = ts.SyntaxKind;
const COMPARISONS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.EqualsEqualsEqualsToken, Kind.ExclamationEqualsEqualsToken, Kind.InstanceOfKeyword, Kind.InKeyword],
  ...[Kind.LessThanToken, Kind.LessThanEqualsToken, Kind.GreaterThanToken, Kind.GreaterThanEqualsToken],
]);
const EVIDENT_KINDS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.TrueKeyword, Kind.FalseKeyword, Kind.NullKeyword],
  ...[Kind.TemplateExpression, Kind.PrefixUnaryExpression, Kind.TypeOfExpression],
]);

/** @param wrapped The argument of `pure`. */
export function hasUncheckedResult(wrapped: ts.Expression, checker: ts.TypeChecker): boolean {
  const callee = unwrapped(wrapped);
  const isInline = ts.isArrowFunction(callee) || ts.isFunctionExpression(callee);
  const isEvident = isInline && returnedBy(callee).every((value) => hasEvidentType(value, checker));
  return !isEvident && reachesUnchecked(wrapped, checker);
}

/** Tests for a value that has its type whatever the arguments are, such as `Voucher.parse(json).user`. */
function hasEvidentType(value: ts.Expression, checker: ts.TypeChecker): boolean {
  const isEvident = (part: ts.Expression): boolean => hasEvidentType(part, checker);
  if (holdsUntyped(checker.getTypeAtLocation(value), checker)) return false;
  if (isNarrowedToPrimitive(value, checker)) return true;
  if (ts.isParenthesizedExpression(value) || ts.isPropertyAccessExpression(value))
    return !mayBeMissing(value, checker) && isEvident(value.expression);
  if (ts.isConditionalExpression(value)) return isEvident(value.whenTrue) && isEvident(value.whenFalse);
  if (ts.isBinaryExpression(value))
    return COMPARISONS.has(value.operatorToken.kind) || (isEvident(value.left) && isEvident(value.right));
  if (ts.isObjectLiteralExpression(value)) return value.properties.every((member) => isEvidentMember(member, checker));
  if (ts.isCallOrNewExpression(value)) {
    const isGeneric = checker.getResolvedSignature(value)?.declaration?.typeParameters !== undefined;
    return !isGeneric && isOfLibrary(declarationOf(value.expression, checker)) && isEvident(value.expression);
  }
  if (ts.isIdentifier(value)) return isEvidentName(value, checker);
  return ts.isLiteralExpression(value) || EVIDENT_KINDS.has(value.kind);
}

function isEvidentMember(member: ts.ObjectLiteralElementLike, checker: ts.TypeChecker): boolean {
  if (ts.isShorthandPropertyAssignment(member)) return hasEvidentType(member.name, checker);
  return ts.isPropertyAssignment(member) && hasEvidentType(member.initializer, checker);
}

function isEvidentName(name: ts.Identifier, checker: ts.TypeChecker): boolean {
  const declaration = declarationOf(name, checker);
  if (declaration === undefined || isOfLibrary(declaration)) return true;
  const variable = ts.isBindingElement(declaration) ? ts.walkUpBindingElementsAndPatterns(declaration) : declaration;
  if (!ts.isVariableDeclaration(variable) || variable.initializer === undefined) return false;
  if ((ts.getCombinedNodeFlags(variable) & ts.NodeFlags.Const) === 0) return false;
  const owner = ts.findAncestor(variable, ts.isFunctionLike);
  // A schema may hold the project's code, as in `z.string().transform((text) => JSON.parse(text) as Voucher)`.
  if (owner === undefined) return !reachesUnchecked(variable, checker);
  // The editor also analyses `const text: string = text`.
  if (name.pos < variable.end) return false;
  const uses = nodesIn(owner).filter((node) => ts.isIdentifier(node) && declarationOf(node, checker) === declaration);
  const isWhole = !nodesIn(variable.name).some((node) => mayBeMissing(node, checker) || hasDefault(node));
  return isWhole && !uses.some(isMutated) && hasEvidentType(variable.initializer, checker);
}

function hasDefault(node: ts.Node): boolean {
  return ts.isBindingElement(node) && node.initializer !== undefined;
}

/** Tests for `sub` in `typeof sub === "string" ? sub : ""`, if it is declared as `any` or `unknown`. */
function isNarrowedToPrimitive(value: ts.Expression, checker: ts.TypeChecker): boolean {
  const symbol = ts.isIdentifier(value) ? referencedSymbol(value, checker) : checker.getSymbolAtLocation(value);
  if (symbol === undefined || !isTop(checker.getTypeOfSymbol(symbol))) return false;
  const primitives = ts.TypeFlags.StringLike | ts.TypeFlags.NumberLike | ts.TypeFlags.BooleanLike;
  return (checker.getTypeAtLocation(value).flags & primitives) !== 0;
}

/** Searches some code, and the project's declarations that it names, directly or through others. */
function reachesUnchecked(root: ts.Node, checker: ts.TypeChecker): boolean {
  const reached = new Set([root]);
  for (const code of reached) {
    for (const node of nodesIn(code)) {
      if (isUntypedData(node, checker) || isClaim(node, checker)) return true;
      const isName = ts.isPropertyAccessExpression(node) || (ts.isIdentifier(node) && isReference(node));
      const declaration = isName ? declarationOf(node, checker) : undefined;
      if (declaration !== undefined && !isOfLibrary(declaration) && !ts.isSourceFile(declaration))
        reached.add(declaration);
    }
  }
  return false;
}

function isUntypedData(node: ts.Node, checker: ts.TypeChecker): boolean {
  const isValue = ts.isCallOrNewExpression(node) || ts.isPropertyAccessExpression(node) || ts.isIdentifier(node);
  if (!isValue || (ts.isIdentifier(node) && !isReference(node))) return false;
  return holdsUntyped(checker.getTypeAtLocation(node), checker);
}

/** Tests for `any`, also in the elements or the properties of data. `unknown` reaches a typed place only by a claim. */
function holdsUntyped(root: ts.Type, checker: ts.TypeChecker): boolean {
  const types = new Set([root]);
  for (const type of types) {
    if (isAny(type)) return true;
    for (const part of dataPartsOf(type, checker)) types.add(part);
    // A generic type may expand forever.
    if (types.size > MAX_TYPES) return true;
  }
  return false;
}

const MAX_TYPES = 500;

function dataPartsOf(type: ts.Type, checker: ts.TypeChecker): readonly ts.Type[] {
  if (type.isUnionOrIntersection()) return type.types;
  if ((type.flags & ts.TypeFlags.Object) === 0) return [];
  if (checker.isArrayLikeType(type) || /^(?:Readonly)?(?:Map|Set)$/.test(type.getSymbol()?.name ?? ""))
    return checker.getTypeArguments(type as ts.TypeReference);
  if (hasCode(type, checker)) return [];
  return valueTypesOf(type, checker);
}

/** Tests for a function, or an object with methods, such as a schema. */
function hasCode(type: ts.Type, checker: ts.TypeChecker): boolean {
  return (
    isCallableType(type) || type.getProperties().some((property) => isCallableType(checker.getTypeOfSymbol(property)))
  );
}

function isClaim(node: ts.Node, checker: ts.TypeChecker): boolean {
  if (ts.isNonNullExpression(node)) return true;
  if (ts.isFunctionLike(node)) return node.type !== undefined && ts.isTypePredicateNode(node.type);
  if (ts.isCallExpression(node)) return infersResultFromClaim(node, checker);
  if (!ts.isAssertionExpression(node)) return mayBeMissing(node, checker);
  return !checker.isTypeAssignableTo(checker.getTypeAtLocation(node.expression), checker.getTypeAtLocation(node));
}

/** Tests for `decode<Claims>(token)`, where no argument has anything to do with the type parameter. */
function infersResultFromClaim(call: ts.CallExpression, checker: ts.TypeChecker): boolean {
  const declaration = checker.getResolvedSignature(call)?.declaration;
  if (declaration === undefined || ts.isJSDocSignature(declaration)) return false;
  const mentions = (root: ts.Node, name: string): boolean =>
    contains(root, (node) => ts.isIdentifier(node) && node.text === name);
  const { typeParameters = [], parameters } = declaration;
  const isFree = [...typeParameters].some(
    ({ name }) => !parameters.some((parameter) => mentions(parameter, name.text)),
  );
  // `z.coerce.number()` has such a parameter too, but gives a schema.
  const result = checker.getTypeAtLocation(call).getNonNullableType();
  const isSchema =
    (result.flags & ts.TypeFlags.Object) !== 0 && !checker.isArrayLikeType(result) && hasCode(result, checker);
  return isFree && !isSchema;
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
  const hasFallback = ts.isBinaryExpression(node.parent) && node.parent.left === node;
  const admitsUndefined = checker.isTypeAssignableTo(checker.getUndefinedType(), checker.getTypeAtLocation(node));
  return !isReceiver && !hasFallback && !admitsUndefined;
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
