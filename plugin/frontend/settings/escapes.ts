/**
 * The escape rule. The check sees a setting only where a name leads back to an import. So the application may call a
 * package, read its members, test it and name it, but not put it into an argument, a field or a result.
 */
import { ts } from "ts-morph";
import { isAccess, userOf } from "../desugar/nodes.ts";
import { callOf, isAssigned } from "../syntax/references.ts";
import { changesState } from "./changesState.ts";
import { isDropped } from "./isSetting.ts";
import type { Origin } from "./origins.ts";

const Kind = ts.SyntaxKind;

const TESTS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.InstanceOfKeyword, Kind.InKeyword, Kind.EqualsEqualsEqualsToken, Kind.ExclamationEqualsEqualsToken],
  ...[Kind.EqualsEqualsToken, Kind.ExclamationEqualsToken],
]);

const TESTERS: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.TypeOfExpression, Kind.VoidExpression, Kind.PrefixUnaryExpression, Kind.IfStatement],
]);

/** The parents that use a value up, or give it a name that `originOf` follows. */
const CONSUMERS: ReadonlySet<ts.SyntaxKind> = new Set([
  Kind.Decorator,
  ...[Kind.VariableDeclaration, Kind.ExportAssignment, Kind.ImportEqualsDeclaration, Kind.ExpressionWithTypeArguments],
  ...[Kind.JsxOpeningElement, Kind.JsxClosingElement, Kind.JsxSelfClosingElement],
]);

export function isTested({ parent }: ts.Node): boolean {
  return ts.isBinaryExpression(parent) ? TESTS.has(parent.operatorToken.kind) : TESTERS.has(parent.kind);
}

export function staysTraceable(node: ts.Node): boolean {
  const user = userOf(node);
  const { parent } = user;
  const isUsed = isAccess(parent) || callOf(user) !== undefined || isTested(user);
  if (isUsed || CONSUMERS.has(parent.kind) || isDropped(user)) return true;
  if (ts.isNewExpression(parent)) return parent.expression === user;
  if (ts.isBindingElement(parent)) return parent.initializer !== user;
  // An assignment to a member is a setting already.
  return ts.isBinaryExpression(parent) && parent.left === user && isAssigned(user);
}

/** Does not hold for `Big.DP`, which is a primitive, or for `format` in `dates.map(format)`, which only computes. */
export function canConfigure(checker: ts.TypeChecker, node: ts.Node, origin: Origin): boolean {
  const type = checker.getTypeAtLocation(node).getNonNullableType();
  const members = type.isUnion() ? type.types : [type];
  if (members.every(({ flags }) => (flags & PRIMITIVE) !== 0)) return false;
  const isPlainFunction = type.getCallSignatures().length > 0 && type.getProperties().length === 0;
  return !isPlainFunction || changesState(origin);
}

const { StringLike, NumberLike, BigIntLike, BooleanLike, ESSymbolLike, Never } = ts.TypeFlags;
const PRIMITIVE = StringLike | NumberLike | BigIntLike | BooleanLike | ESSymbolLike | Never;
