/** Expressions. A kind of expression that is not listed here is opaque. */
import { ts } from "ts-morph";
import type { BinaryOperator, Temp, UnaryOperator } from "../../core/ir/ir.ts";
import { unwrapped } from "../syntax/references.ts";
import { returnsCode } from "../types/typeKinds.ts";
import { describe, type Builder } from "./builder.ts";
import { accessOrCall, argumentsOf, deletion } from "./calls.ts";
import { arrayOf, isRawTemplate, objectLiteral, rawTemplate, regularExpression, template } from "./literals.ts";
import { bigintOf, isAccess, isAssignment, isUnused, isUpdate, presenceKey } from "./nodes.ts";
import { assign } from "./patterns.ts";
import { assignmentTarget, readBinding, readThis } from "./accesses.ts";

const Kind = ts.SyntaxKind;

const UNARY: readonly UnaryOperator[] = ["!", "-", "+", "~"];

const BINARY: readonly BinaryOperator[] = [
  ...(["+", "-", "*", "/", "%", "**", "&", "|", "^", "<<", ">>", ">>>"] as const),
  ...(["===", "!==", "==", "!=", "<", ">", "<=", ">=", "instanceof"] as const),
];

const KEYWORDS: ReadonlyMap<ts.SyntaxKind, boolean | null> = new Map([
  [Kind.TrueKeyword, true],
  [Kind.FalseKeyword, false],
  [Kind.NullKeyword, null],
]);

export function expression(b: Builder, wrapped: ts.Expression): Temp {
  const node = unwrapped(wrapped);
  if (ts.isIdentifier(node)) return readBinding(b, node, b.bindings.ofName(node));
  if (isAccess(node) || ts.isCallExpression(node)) return accessOrCall(b, node);
  if (node.kind === Kind.ThisKeyword) return readThis(b, node);
  const target = ts.isMetaProperty(node) ? b.bindings.targetAt(node) : undefined;
  if (target !== undefined) return b.get(node, target);
  if (KEYWORDS.has(node.kind)) return b.constant(node, KEYWORDS.get(node.kind));
  if (ts.isStringLiteralLike(node)) return b.constant(node, node.text);
  if (ts.isNumericLiteral(node)) return b.constant(node, Number(node.text));
  if (ts.isBigIntLiteral(node) && bigintOf(node) !== undefined) return b.constant(node, bigintOf(node));
  if (ts.isRegularExpressionLiteral(node)) return regularExpression(b, node);
  if (ts.isTemplateExpression(node)) return template(b, node);
  if (isRawTemplate(b, node)) return rawTemplate(b, node);
  if (ts.isArrayLiteralExpression(node)) return arrayOf(b, node, node.elements);
  if (ts.isObjectLiteralExpression(node)) return objectLiteral(b, node);
  if (ts.isArrowFunction(node)) return b.closure(node);
  if (ts.isFunctionExpression(node)) return functionExpression(b, node);
  if (ts.isClassExpression(node)) return b.unit.defineClass(b, node);
  if (ts.isNewExpression(node)) {
    return b.compute(node, {
      op: "construct",
      callee: b.value(node.expression),
      args: argumentsOf(b, node),
      returnsCode: () => returnsCode(b.bindings.checker, node),
    });
  }
  return operation(b, node) ?? b.opaque(node, describe(node));
}

function operation(b: Builder, node: ts.Expression): Temp | undefined {
  if (isUpdate(node)) return update(b, node);
  if (ts.isBinaryExpression(node)) return isAssignment(node) ? assignment(b, node) : binary(b, node);
  if (ts.isDeleteExpression(node)) return deletion(b, node);
  if (ts.isAwaitExpression(node)) return b.compute(node, { op: "await", value: b.value(node.expression) });
  if (ts.isYieldExpression(node)) return yielding(b, node);
  if (ts.isTypeOfExpression(node)) return b.unary(node, "typeof", b.value(node.expression));
  if (ts.isPrefixUnaryExpression(node)) {
    const operator = UNARY.find((text) => text === ts.tokenToString(node.operator));
    return operator && b.unary(node, operator, b.value(node.operand));
  }
  if (ts.isVoidExpression(node)) {
    b.value(node.expression);
    return b.constant(node, undefined);
  }
  if (!ts.isConditionalExpression(node)) return undefined;
  return b.branch(
    node.condition,
    b.value(node.condition),
    () => b.value(node.whenTrue),
    () => b.value(node.whenFalse),
  );
}

function yielding(b: Builder, node: ts.YieldExpression): Temp | undefined {
  // The value of `yield*` is what the other generator returns, which a loop does not see.
  if (node.asteriskToken !== undefined && !isUnused(node)) return undefined;
  const value = node.expression === undefined ? b.constant(node, undefined) : b.value(node.expression);
  if (node.asteriskToken === undefined) b.emit(node, { op: "yield", value });
  else b.each(node, value, (item) => b.emit(node, { op: "yield", value: item }));
  return b.constant(node, undefined);
}

function functionExpression(b: Builder, node: ts.FunctionExpression): Temp {
  if (node.name === undefined) return b.closure(node);
  const slot = b.bindings.declaredBy(node);
  b.declare(node.name, slot);
  const closure = b.closure(node);
  b.initialize(node.name, slot, closure);
  return closure;
}

function binary(b: Builder, node: ts.BinaryExpression): Temp | undefined {
  const text = ts.tokenToString(node.operatorToken.kind);
  if (text === "in") {
    const key = ts.isPrivateIdentifier(node.left) ? b.constant(node.left, presenceKey(node.left)) : b.value(node.left);
    return b.compute(node, { op: "has", key, object: b.value(node.right) });
  }
  if (text === ",") {
    b.value(node.left);
    return b.value(node.right);
  }
  if (isLogical(text)) return shortCircuit(b, node.left, text, b.value(node.left), () => b.value(node.right));
  const operator = BINARY.find((known) => known === text);
  return operator && b.binary(node, operator, b.value(node.left), b.value(node.right));
}

function isLogical(text: string | undefined): text is "&&" | "||" | "??" {
  return text === "&&" || text === "||" || text === "??";
}

function shortCircuit(b: Builder, node: ts.Node, operator: "&&" | "||" | "??", left: Temp, right: () => Temp): Temp {
  if (operator === "||") return b.branch(node, left, () => left, right);
  return b.branch(node, operator === "&&" ? left : b.isNullish(node, left), right, () => left);
}

function assignment(b: Builder, node: ts.BinaryExpression): Temp | undefined {
  const text = ts.tokenToString(node.operatorToken.kind)?.slice(0, -1);
  if (text === "") return assign(b, node, node.left, () => b.value(node.right));
  if (isLogical(text)) {
    const { read, write } = assignmentTarget(b, node.left);
    return shortCircuit(b, node.left, text, read(), () => {
      const value = b.value(node.right);
      write(node, value, text === "??" ? "default" : undefined);
      return value;
    });
  }
  const operator = BINARY.find((known) => known === text);
  if (operator === undefined) return undefined;
  const { read, write } = assignmentTarget(b, node.left);
  const value = b.binary(node, operator, read(), b.value(node.right));
  write(node, value, (operator === "+" || operator === "-") && isUnused(node) ? "update" : undefined);
  return value;
}

function update(b: Builder, node: ts.PrefixUnaryExpression | ts.PostfixUnaryExpression): Temp {
  const { read, write } = assignmentTarget(b, node.operand);
  const before = b.unary(node, "numeric", read());
  const after = b.unary(node, node.operator === Kind.PlusPlusToken ? "++" : "--", before);
  write(node, after, isUnused(node) ? "update" : undefined);
  return ts.isPrefixUnaryExpression(node) ? after : before;
}
