/** What a message brings, and is no number or text for certain: nothing is above or below what is missing. */
import { sameTerm, subterms, type Term } from "../../model/term.ts";
import { isDefaultForUndefined, isFixed, isUndefined } from "./terms/normaliseTerms.ts";
import { shapeOfPart, wholeOf } from "./terms/payloadPaths.ts";
import type { Guard, WriteView } from "./views.ts";

/**
 * Whether a value may be missing where it is used, or is of several types after all: there are casts, and the type of `list[0]`
 * does not say that lists may be empty.
 *
 * @param covered What something else is taken for: `m.n ?? 0` does so for null, and `{ n = 0 }` for undefined only.
 */
export function mayBeIncomparable(view: WriteView, term: Term, covered?: "null" | "undefined"): boolean {
  const lacks = (part: Term, orNull: boolean): boolean =>
    (orNull ? covered !== "null" : covered === undefined) &&
    !view.guards.some((guard) => demands(guard, part, orNull) || demands(guard, term, orNull));
  if (term.kind === "literal") return isUndefined(term) && lacks(term, term.value === null);
  if (term.kind === "pure" && (term.name === "??" || term.name === "?:")) {
    const [first, ...others] = term.args;
    const isDefault = term.name === "??" && first !== undefined;
    return (
      (isDefault && mayBeIncomparable(view, first, isDefaultForUndefined(term) ? "undefined" : "null")) ||
      others.some((part) => mayBeIncomparable(view, part, covered))
    );
  }
  if (wholeOf(term) === undefined || isFixed(term)) return subterms(term).some((part) => mayBeIncomparable(view, part));
  const columns = view.handler.handler.payload?.columns ?? [];
  const shape = shapeOfPart(columns, term);
  if (shape.kind === "scalar" && shape.gives === undefined) return true;
  if (shape.kind !== "scalar") return lacks(term, true);
  return wayTo(term).some((part) => {
    const one = shapeOfPart(columns, part);
    return one.kind !== "opaque" && one.optional === true && lacks(part, one.orNull === true);
  });
}

function wayTo(term: Term): readonly Term[] {
  const whole = wholeOf(term)?.whole;
  return whole === undefined ? [] : [...wayTo(whole), term];
}

/** `if (m.n !== undefined)`, unless it may be null; `if (m.n != null)`, `if (m.n)`, `if (typeof m.n === "number")` */
function demands({ formula }: Guard, column: Term, orNull: boolean): boolean {
  if (formula.kind !== "test") return false;
  const { test } = formula;
  if (test.kind === "truth") return !test.negated && sameTerm(test.term, column);
  if (test.kind !== "compare") return false;
  const { left, is, right } = test;
  const isSomething = is === "===" && right.kind === "literal" && !isUndefined(right);
  if (left.kind === "pure" && left.name === "typeof")
    return (
      isSomething &&
      right.value !== "undefined" &&
      right.value !== "object" &&
      left.args.some((arg) => sameTerm(arg, column))
    );
  const isNotNothing =
    is === "!==" && right.kind === "literal" && right.value === undefined && (test.loose === true || !orNull);
  return sameTerm(left, column) && (isSomething || isNotNothing);
}
