/**
 * Finds an operation at which a round of a sweep may throw. One instance would stop there, while the other threads would
 * go on with their entries. Types are trusted, except where the source overrides them. If a value of another type makes a
 * round throw anyway, the call rejects with an error that says so.
 */
import { ts } from "ts-morph";
import { isAccess } from "../../desugar/nodes.ts";
import { isWrapper, unwrapped } from "../../syntax/references.ts";
import { areAlike, nodesIn } from "../../syntax/walk.ts";
import { isCallableType, membersOf } from "../../types/typeKinds.ts";
import type { ServiceFacts } from "../facts.ts";
import { accessedName } from "../pointsTo/evaluate.ts";
import type { AbstractObject } from "../pointsTo/heap.ts";
import { encloses } from "./uses.ts";

/** The functions of the library that accept every argument of their types. */
const TOTAL =
  /^(?:Math\.\w+|console\.\w+|Number(?:\.\w+)?|String|Boolean|parse(?:Int|Float)|is(?:NaN|Finite)|Date(?:\.(?:now|parse|UTC))?|performance\.now|Map|Set|\w*Error|clear(?:Timeout|Interval|Immediate)|Object\.(?:keys|values|entries|fromEntries|hasOwn|is|freeze|assign)|Array\.(?:from|of|isArray)|Buffer\.(?:from|byteLength|concat)|structuredClone|crypto:\.randomUUID|riven:\.sink)$/;
/** The classes of the library whose methods do so too, except for those in the next list. */
const TOTAL_CLASSES =
  /^(?:(?:Readonly)?(?:Array|Map|Set)|String|Number|Boolean|Date|RegExp|Iterator\w*|Timeout|Object)$/;
const PARTIAL_METHODS = /^(?:repeat|with|toISOString)$/;
/** These check their arguments, so with constant ones they throw in every round or in none. */
const CHECKING_METHODS = /^(?:toFixed|toPrecision|toExponential|toString|toLocale\w+|normalize|take|drop)$/;

/** @param isPresent Tests for an expression that is known to find its entry. */
export function findThrow(
  root: ts.Node,
  facts: ServiceFacts,
  isPresent: (node: ts.Node) => boolean,
): ts.Node | undefined {
  const { callees, effects } = facts.pointsTo.heap;
  const isCaught = (node: ts.Node): boolean =>
    ts.isTryStatement(node.parent) && node.parent.tryBlock === node && node.parent.catchClause !== undefined;
  const reached = new Set([root]);
  for (const code of reached)
    for (const node of nodesIn(code, (inner) => !isCaught(inner) && !ts.isDecorator(inner))) {
      const own = (effects.get(node) ?? []).filter(({ phase }) => phase === "call");
      if (own.some(({ kind }) => kind === "throw")) return node;
      for (const callee of callees.get(node) ?? []) reached.add(callee);
      const isHandedOver = own.some(({ kind }) => kind === "send" || kind === "sink");
      const isCall = ts.isCallOrNewExpression(node);
      if (isCall ? !isHandedOver && !isTotalCall(node, facts) : mayFail(node, facts, isPresent)) return node;
    }
  return undefined;
}

function isTotalCall(call: ts.CallExpression | ts.NewExpression, facts: ServiceFacts): boolean {
  const { checker } = facts.service.open;
  const callee = unwrapped(call.expression);
  const [first, second] = call.arguments ?? [];
  const library = facts.libraryNameOf(callee);
  // The code of a `pure` function is not followed.
  const isUnread = ({ kind, name }: AbstractObject): boolean => kind === "foreign" || name === "pure";
  const isPartialCallback = (operand: ts.Expression): boolean =>
    isCallableType(checker.getTypeAtLocation(operand)) &&
    facts
      .valuesOf(operand)
      .some((value) => isUnread(value) || (value.kind === "library" && !TOTAL.test(value.name ?? "")));
  if (call.arguments?.some(isPartialCallback) === true) return false;
  if (library === "JSON.stringify")
    return first !== undefined && hasJson(checker.getTypeAtLocation(first), checker, []);
  if (library !== undefined) return TOTAL.test(library);
  if (facts.valuesOf(callee).some(isUnread)) return false;
  const declaration = checker.getSymbolAtLocation(callee)?.declarations?.[0];
  if (declaration?.getSourceFile().isDeclarationFile !== true) return !isAny(callee, checker);
  const owner = ts.getNameOfDeclaration(declaration.parent as ts.Declaration)?.getText() ?? "";
  const name = (isAccess(callee) && accessedName(callee)) || "";
  const isChecked = CHECKING_METHODS.test(name) && call.arguments?.every(isConstant) === false;
  const lacksStart = name.startsWith("reduce") && second === undefined;
  const isPartial = PARTIAL_METHODS.test(name) || isChecked || lacksStart;
  return TOTAL_CLASSES.test(owner) && !isPartial;
}

function isConstant(node: ts.Node): boolean {
  if (!ts.isObjectLiteralExpression(node)) return ts.isLiteralExpression(node);
  return node.properties.every((property) => ts.isPropertyAssignment(property) && isConstant(property.initializer));
}

/** `JSON.stringify` refuses a bigint and a cycle. */
function hasJson(type: ts.Type, checker: ts.TypeChecker, outer: readonly ts.Type[]): boolean {
  if (type.flags & ts.TypeFlags.BigIntLike || outer.includes(type) || outer.length > 8) return false;
  const next = (part: ts.Type): boolean => hasJson(part, checker, [...outer, type]);
  if (type.isUnionOrIntersection()) return type.types.every(next);
  if ((type.flags & ts.TypeFlags.Object) === 0 || type.getCallSignatures().length > 0) return true;
  const indexed = checker.getIndexInfosOfType(type).map((index) => index.type);
  const properties = type.getProperties().filter(({ flags }) => flags & ts.SymbolFlags.Property);
  const isList = checker.isArrayLikeType(type);
  return [...indexed, ...(isList ? [] : properties.map((symbol) => checker.getTypeOfSymbol(symbol)))].every(next);
}

function isAny(node: ts.Node, checker: ts.TypeChecker): boolean {
  return (checker.getTypeAtLocation(node).flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) !== 0;
}

/** Tests for a division of bigints, and for code that takes a value apart which may be missing. */
function mayFail(node: ts.Node, facts: ServiceFacts, isPresent: (node: ts.Node) => boolean): boolean {
  const { checker } = facts.service.open;
  if (ts.isBinaryExpression(node) && /^(?:[/%]|\*\*)=?$/.test(node.operatorToken.getText()))
    return (
      (checker.getTypeAtLocation(node).flags & ts.TypeFlags.BigIntLike) !== 0 && !ts.isLiteralExpression(node.right)
    );
  const isPattern = ts.isVariableDeclaration(node) && !ts.isIdentifier(node.name);
  const isIterated = ts.isForOfStatement(node) || ts.isSpreadElement(node);
  const isOpened = isIterated || (isAccess(node) && !node.questionDotToken);
  const whole = isPattern ? node.initializer : isOpened && node.expression;
  return whole !== undefined && whole !== false && mayBeMissing(whole, node, facts, isPresent);
}

function mayBeMissing(
  written: ts.Expression,
  use: ts.Node,
  facts: ServiceFacts,
  isPresent: (node: ts.Node) => boolean,
  depth = 0,
): boolean {
  const { checker } = facts.service.open;
  const node = unwrapped(written);
  if (isPresent(node) || isTested(node, use, checker)) return false;
  const isNullable = membersOf(checker.getTypeAtLocation(node)).some(
    ({ flags }) => flags & (ts.TypeFlags.Undefined | ts.TypeFlags.Null),
  );
  const isAsserted = isWrapper(written) && isNullable && !ts.isOptionalChain(written);
  if (isAsserted || isAny(node, checker)) return true;
  // Without `noUncheckedIndexedAccess`, the type of an element does not say that it may be absent.
  if (ts.isElementAccessExpression(node)) return isUnchecked(node, checker) && !isTested(node.expression, use, checker);
  const variable = ts.isIdentifier(node) ? facts.pointsTo.variables.meaningOf(node) : undefined;
  if (typeof variable === "object" && ts.isBindingElement(variable) && ts.isArrayBindingPattern(variable.parent)) {
    const { parent } = variable.parent;
    const isLongEnough = parent.initializer !== undefined && isTested(parent.initializer, use, checker);
    const isCertain = (variable.initializer ?? variable.dotDotDotToken) !== undefined || isLongEnough;
    return !isCertain && !checker.isTupleType(checker.getTypeAtLocation(variable.parent));
  }
  const initial = typeof variable === "object" && ts.isVariableDeclaration(variable) ? variable.initializer : undefined;
  return initial !== undefined && depth < 4 && mayBeMissing(initial, use, facts, isPresent, depth + 1);
}

function isUnchecked({ expression, argumentExpression }: ts.ElementAccessExpression, checker: ts.TypeChecker): boolean {
  const type = checker.getTypeAtLocation(expression);
  const index = checker.getTypeAtLocation(argumentExpression);
  const isDeclared = (name: ts.Type): boolean =>
    (name.isStringLiteral() || name.isNumberLiteral()) && type.getProperty(String(name.value)) !== undefined;
  return !membersOf(index).every(isDeclared);
}

/** Tests whether an earlier condition of the same function looks at a value, at its `length`, or for a key in it. */
function isTested(value: ts.Node, use: ts.Node, checker: ts.TypeChecker): boolean {
  const code = ts.findAncestor(use, ts.isFunctionLike) ?? use;
  const source = ts.isCallExpression(value) && isAccess(value.expression) ? value.expression.expression : value;
  const isTest = (node: ts.Node): boolean => {
    const { parent } = node;
    if (isAccess(parent)) return /^(?:length|size|has)$/.test(accessedName(parent) ?? "") && !encloses(node, use);
    if (ts.isIfStatement(parent) || ts.isWhileStatement(parent)) return parent.expression === node;
    if (ts.isBinaryExpression(parent)) return /^(?:&&|[=!]==?|in)$/.test(parent.operatorToken.getText());
    if (ts.isConditionalExpression(parent)) return parent.condition === node;
    return ts.isPrefixUnaryExpression(parent) || ts.isTypeOfExpression(parent);
  };
  return nodesIn(code).some((node) => node.end <= use.pos && isTest(node) && areAlike(node, source, checker));
}
