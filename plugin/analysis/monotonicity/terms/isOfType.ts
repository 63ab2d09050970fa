/**
 * Decides whether a value has a primitive type, from the declared type of the message alone. Casts cannot be trusted. A
 * string cast to a number is still a string: `Math.max` may turn it into NaN, and `>` compares two strings
 * lexicographically.
 *
 * A number, because both alternatives are:
 *
 *     @On() raise(m: { n?: number }) { const n = m.n ?? 0; if (n > this.high) this.high = n; }
 *
 * Not a number, whatever the cast says:
 *
 *     @On() raise(m: { text: string }) { const n = m.text as any as number; if (n > this.high) this.high = n; }
 */
import { comprehensionOf } from "../../../model/comprehension.ts";
import { isOfKind } from "../../../model/operator.ts";
import type { Column } from "../../../model/protocol.ts";
import type { Primitive, Term } from "../../../model/term.ts";
import { isUndefined } from "./normaliseTerms.ts";
import { payloadShapeOf } from "./payloadPaths.ts";

/** Tests whether the structure of a term proves that its value, if present, has `type`. */
export function isOfType(columns: readonly Column[], term: Term, type: Primitive): boolean {
  const fits = (part: Term): boolean => isOfType(columns, part, type);
  if (term.kind === "literal")
    return isUndefined(term) || type === (typeof term.value === "object" ? "bigint" : typeof term.value);
  if (isText(term)) return type === "string";
  if (term.kind === "pure") {
    if (term.op === "?:") return term.args.slice(1).every(fits);
    if (term.op === "??") return term.args.every(fits);
    if (term.op === "+") return type === "string" ? term.args.some(fits) : term.args.every(fits);
    if (term.op === "-") return type !== "string" && term.args.every(fits);
  }
  const source = term.kind === "element" ? comprehensionOf(term.of) : undefined;
  if (source !== undefined) return source.items.every(({ element }) => fits(element));
  if (term.kind === "configuration") return term.gives === type;
  const shape = payloadShapeOf(columns, term);
  return shape.kind === "scalar" && shape.gives === type;
}

function isText(term: Term): boolean {
  if (term.kind === "pure") return term.op === "String" || isOfKind(term.op, "template");
  return term.kind === "sender" || term.kind === "self" || term.kind === "timerKey";
}
