/**
 * Decides whether a value from a message may be neither above nor below a stored maximum. A component may drop forwards
 * that do not exceed an earlier one, but only if all such values are ordered.
 *
 * Ordered, because the default replaces a missing element:
 *
 *     @On() raise(m: { list: number[] }) { const n = m.list[0] ?? 0; if (n > this.high) this.high = n; }
 *
 * May be incomparable, because an empty list yields undefined, whatever the type says:
 *
 *     @On() raise(m: { list: number[] }) { const n = m.list[0]!; if (n > this.high) this.high = n; }
 */
import { literal, pure, sameTerm, subterms, type Term } from "../../model/term.ts";
import { isFixed, isUndefined } from "./terms/normaliseTerms.ts";
import { payloadShapeOf, wholeOf } from "./terms/payloadPaths.ts";
import type { GuardView, WriteView } from "./views.ts";

/**
 * Tests whether message data may be missing where it is used, or may have several types. A missing value is neither
 * above nor below any other. The static type is not enough: casts override it, and the type of `list[0]` ignores empty
 * lists.
 *
 * @param covered The missing values that a default replaces. `m.n ?? 0` covers null and undefined; `{ n = 0 }` covers
 *   only undefined.
 */
export function mayBeIncomparable(view: WriteView, term: Term, covered?: "null" | "undefined"): boolean {
  const lacks = (part: Term, orNull: boolean): boolean =>
    (orNull ? covered !== "null" : covered === undefined) &&
    !view.guards.some((guard) => ensuresPresent(guard, part, orNull) || ensuresPresent(guard, term, orNull));
  if (term.kind === "literal") return isUndefined(term) && lacks(term, term.value === null);
  if (term.kind === "pure" && (term.op === "??" || term.op === "?:")) {
    const [first, ...others] = term.args;
    if (first === undefined) return true;
    if (term.op === "??" && mayBeIncomparable(view, first, "null")) return true;
    // The second branch of `x === undefined ? 0 : x` is not undefined.
    const isDefined = (part: Term, i: number): boolean =>
      i === 1 && sameTerm(first, pure("===", part, literal(undefined)));
    return others.some((part, i) =>
      mayBeIncomparable(view, part, covered ?? (isDefined(part, i) ? "undefined" : undefined)),
    );
  }
  if (term.kind === "opaque" || term.kind === "read") return term.kind === "opaque";
  if (wholeOf(term) === undefined || isFixed(term)) return subterms(term).some((part) => mayBeIncomparable(view, part));
  const columns = view.handler.handler.payload?.columns ?? [];
  const shape = payloadShapeOf(columns, term);
  if (shape.kind === "scalar" && shape.gives === undefined) return true;
  if (shape.kind !== "scalar") return lacks(term, true);
  return accessPath(term).some((part) => {
    const declared = payloadShapeOf(columns, part);
    return declared.kind !== "opaque" && declared.optional === true && lacks(part, declared.orNull === true);
  });
}

function accessPath(term: Term): readonly Term[] {
  const whole = wholeOf(term)?.whole;
  return whole === undefined ? [] : [...accessPath(whole), term];
}

/**
 * Tests whether a guard ensures that a column is present: `m.n != null`, `m.n`, `typeof m.n === "number"`, or `m.n !==
 * undefined` if it cannot be null.
 */
function ensuresPresent({ formula }: GuardView, column: Term, orNull: boolean): boolean {
  if (formula.kind !== "test") return false;
  const { test } = formula;
  if (test.kind === "truth") return !test.negated && sameTerm(test.term, column);
  if (test.kind !== "compare") return false;
  const { left, is, right } = test;
  if (right.kind !== "literal") return false;
  const equalsSomething = is === "===" && !isUndefined(right);
  if (left.kind === "pure" && left.op === "typeof") {
    const excludesMissing = right.value !== "undefined" && right.value !== "object";
    return equalsSomething && excludesMissing && left.args.some((arg) => sameTerm(arg, column));
  }
  if (!sameTerm(left, column)) return false;
  const excludesUndefined = is === "!==" && right.value === undefined;
  const excludesNull = test.loose === true || !orNull;
  return equalsSomething || (excludesUndefined && excludesNull);
}
