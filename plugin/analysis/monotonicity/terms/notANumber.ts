/**
 * Decides whether a value cannot be NaN. NaN is neither above nor below any number, so keeping the larger of two values
 * is not a join if one may be NaN. `Math.max` keeps NaN forever, and `!(a <= b)` accepts NaN and then any later value.
 *
 * Never NaN, because the runtime checks the column, and adding a finite number keeps it a number:
 *
 *     @On() raise(m: { n: number }) { const n = m.n + 1; if (n <= this.high) return; this.high = n; }
 *
 * May be NaN, because Infinity - Infinity is:
 *
 *     @On() raise(m: { a: number; b: number }) { const n = m.a - m.b; if (n <= this.high) return; this.high = n; }
 */
import { lookUp } from "../../../model/lookUp.ts";
import { isOfKind, isOneOf, memberName, propertyOperator, type Operator } from "../../../model/operator.ts";
import type { Handler, Shape } from "../../../model/protocol.ts";
import { pure, type Term } from "../../../model/term.ts";
import { isAlwaysOfType, payloadShapeOf } from "./payloadPaths.ts";

/**
 * Tests whether a value cannot be NaN: it is message data, which the runtime checks, or a constant, or is derived
 * from these by operations that cannot produce NaN.
 */
export function isNeverNaN(term: Term): boolean {
  switch (term.kind) {
    case "literal":
      return !Number.isNaN(term.value);
    case "payload":
      return term.forwarded !== true;
    case "sender":
    case "timerKey":
    case "self":
    case "configuration":
      return true;
    case "element":
      return isNeverNaN(term.of);
    case "record":
      return [...term.spreads, ...Object.values(term.fields)].every(isNeverNaN);
    case "pure":
      return cannotProduceNaN(term.op, term.args) && term.args.every(isNeverNaN);
    case "read":
    case "opaque":
      return false;
  }
}

/**
 * Accepts selections, comparisons, signs, strings, and sums with a finite operand. An infinite number plus a finite one
 * is infinite, not NaN.
 */
function cannotProduceNaN(op: Operator, args: readonly Term[]): boolean {
  if (NEVER_NAN.has(op) || isOfKind(op, "template")) return true;
  if (op === "..." || memberName(op) !== undefined) return args.length === 1;
  const isSumOrDifference = (op === "+" || op === "-") && args.length === 2;
  return isSumOrDifference && args.some(isNeverInfinite);
}

const NEVER_NAN: ReadonlySet<Operator> = new Set([
  "array",
  "?:",
  "??",
  "===",
  "==",
  "!==",
  "!=",
  "<",
  "<=",
  ">",
  ">=",
  "String",
  "Math.sign",
]);

function isNeverInfinite(term: Term): boolean {
  if (term.kind === "literal") return term.value !== Infinity && term.value !== -Infinity;
  if (term.kind !== "pure") return false;
  return term.op === "Math.sign" || (term.op === "?:" && term.args.slice(1).every(isNeverInfinite));
}

/**
 * Tests whether a value that passes `isNeverNaN` has a number at a path, according to the message type and regardless
 * of casts. A missing number behaves like NaN in sums and comparisons.
 */
export function holdsNumber(handler: Handler, term: Term, path: readonly Term[] = []): boolean {
  const holds = (operand: Term): boolean => holdsNumber(handler, operand, path);
  const columns = handler.payload?.columns ?? [];
  const [key, ...rest] = path;
  const isNumberIfPresent = (operand: Term): boolean =>
    key === undefined && isNumeric(payloadShapeOf(columns, operand));
  // An initialiser may compute NaN for any setting but a size.
  if (term.kind === "configuration") return term.isCount === true && key === undefined;
  if (term.kind === "pure" && term.op === "?:") return term.args.slice(1).every(holds);
  if (term.kind === "pure" && term.op === "??")
    return term.args.every((operand, i) => holds(operand) || (i === 0 && isNumberIfPresent(operand)));
  if (key === undefined) {
    if (term.kind === "literal") return typeof term.value === "number";
    if (term.kind === "pure" && isOneOf(term.op, ["+", "-", "Math.sign"])) return term.args.every(holds);
    return isAlwaysOfType(columns, term, "number");
  }
  if (key.kind !== "literal" || typeof key.value === "object") return false;
  const name = String(key.value);
  if (term.kind !== "record") return holdsNumber(handler, pure(propertyOperator(name), term), rest);
  const field = lookUp(term.fields, name);
  return field === undefined ? term.spreads.length > 0 && term.spreads.every(holds) : holdsNumber(handler, field, rest);
}

function isNumeric(shape: Shape): shape is Extract<Shape, { kind: "scalar" }> {
  return shape.kind === "scalar" && shape.gives === "number";
}
