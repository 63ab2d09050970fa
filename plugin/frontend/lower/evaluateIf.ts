/** Expressions that are not always evaluated: the right sides of `&&`, `||` and `??`, and defaults. */
import type { Expression } from "ts-morph";
import type { Condition } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import type { Frame } from "./frames.ts";
import type { Interpreter } from "./interpreter.ts";
import { either, pure, termOf, UNDEFINED, type Value } from "./values.ts";

/** What the expression does happens under the condition, and variables have what it assigns only then. */
export function evaluateIf(interpreter: Interpreter, condition: Condition, node: Expression, frame: Frame): Value {
  const before = frame.save();
  const value = interpreter.context.under(condition, () => interpreter.evaluate(node, frame));
  if (condition.negated) frame.merge(condition.term, before, frame.save());
  else frame.merge(condition.term, frame.save(), before);
  return value;
}

/**
 * That a value is missing. A container is true if it is there; data may be there and false, like 0.
 *
 * @param operator `==` where null is missing too.
 */
export function whenMissing(value: Value, operator: "==" | "===", span: Span): Condition {
  return value.kind === "data"
    ? { term: pure(operator, [value.term, termOf(UNDEFINED)]), negated: false, span }
    : { term: termOf(value), negated: true, span };
}

/** The value of a parameter, or of a name in a pattern. */
export function withDefault(
  interpreter: Interpreter,
  value: Value,
  initializer: Expression | undefined,
  frame: Frame,
): Value {
  if (initializer === undefined) return value;
  const condition = whenMissing(value, "===", interpreter.context.span(initializer));
  const fallback = evaluateIf(interpreter, condition, initializer, frame);
  const type = initializer.getParentOrThrow().getType();
  const mayBeNull = value.kind === "data" && [type, ...type.getUnionTypes()].some((one) => one.isNull());
  return mayBeNull ? either(condition.term, [fallback, value]) : either(undefined, [value, fallback]);
}
