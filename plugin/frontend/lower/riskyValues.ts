/** Values that their own type does not vouch for: asserted, indexed, or `any`. Using one as an object may throw. */
import { Node, type Expression } from "ts-morph";
import { usesOf } from "../syntax/usesOf.ts";
import type { Interpreter } from "./interpreter.ts";
import { termOf, type Value } from "./values.ts";

/** Notes that reading a property of such a value may throw. */
export function noteRiskyReceiver(interpreter: Interpreter, node: Expression, value: Value, optional: boolean): void {
  if (optional || (!Node.isPropertyAccessExpression(node) && !Node.isElementAccessExpression(node))) return;
  const receiver = node.getExpression();
  const asserted = Node.isNonNullExpression(receiver) || Node.isParenthesizedExpression(receiver);
  if (Node.isNonNullExpression(receiver)) {
    interpreter.context.mayThrow(`\`${receiver.getText()}\` throws if the value is missing`, receiver, termOf(value));
  } else if (Node.isElementAccessExpression(receiver) && !receiver.getType().isNullable()) {
    interpreter.context.mayThrow(
      `${receiver.getText()} may be undefined, and then this throws`,
      receiver,
      termOf(value),
    );
  } else if (asserted && receiver.getText().includes(" as ")) {
    interpreter.context.mayThrow(`\`${receiver.getText()}\` may throw if the type assertion is wrong`, receiver);
  } else if (interpreter.context.ask(receiver, "is any", () => receiver.getType().isAny())) {
    interpreter.context.mayThrow(`${receiver.getText()} has type any, so this may throw`, receiver);
  }
}

/** Notes that such a value is kept under a name, handed on, or gone through, where using it may throw later. */
export function noteRiskyValue(interpreter: Interpreter, node: Expression, value: Value): void {
  if (!isClaimed(node) || !isUsedAsObject(node) || interpreter.context.isThere(termOf(value))) return;
  interpreter.context.mayThrow(
    `\`${node.getText()}\` may be absent despite its type, and then the access throws`,
    node,
    termOf(value),
  );
}

/** Whether the type says that there is a value, and nothing has made sure. */
function isClaimed(node: Expression): boolean {
  if (!Node.isAsExpression(node) && !Node.isNonNullExpression(node) && !Node.isElementAccessExpression(node))
    return false;
  const type = node.getType();
  if (type.isNullable() || type.isNumber() || type.isBoolean() || type.isBigInt()) return false;
  return !Node.isAsExpression(node) || node.getExpression().getType().isNullable();
}

function isUsedAsObject(node: Expression): boolean {
  const parent = node.getParentOrThrow();
  if (Node.isParenthesizedExpression(parent)) return isUsedAsObject(parent);
  if (Node.isForOfStatement(parent)) return parent.getExpression() === node;
  if (Node.isCallExpression(parent)) return parent.getArguments().includes(node);
  if (Node.isVariableDeclaration(parent)) {
    const name = parent.getNameNode();
    return !Node.isIdentifier(name) || usesOf(name, []).some(isDereferenced);
  }
  return (
    Node.isReturnStatement(parent) ||
    Node.isArrowFunction(parent) ||
    Node.isSpreadElement(parent) ||
    (Node.isBinaryExpression(parent) &&
      parent.getOperatorToken().getText() === "=" &&
      Node.isIdentifier(parent.getLeft()))
  );
}

/** Whether something is done with the value for which there has to be one. */
function isDereferenced(use: Node): boolean {
  const parent = use.getParentOrThrow();
  if (Node.isPropertyAccessExpression(parent) || Node.isElementAccessExpression(parent))
    return parent.getExpression() === use && !parent.hasQuestionDotToken();
  if (Node.isForOfStatement(parent)) return parent.getExpression() === use;
  return (
    Node.isCallExpression(parent) ||
    Node.isSpreadElement(parent) ||
    Node.isReturnStatement(parent) ||
    Node.isVariableDeclaration(parent) ||
    Node.isNonNullExpression(parent)
  );
}
