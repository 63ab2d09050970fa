/** Compares the bounds of forwards, which the receiver tests against a maximum. See `HandlerRoute.above`. */
import { isTuple } from "../../../wire/routing/copyBound.ts";
import type { Bound } from "../../../wire/routing/routingTable.ts";

/** Tests whether `bound` may be larger than `other`. Incomparable bounds conservatively count as larger. */
export function exceeds(bound: Bound, other: Bound): boolean {
  const comparison = compare(bound, other);
  return comparison === "above" || comparison === "incomparable";
}

type Comparison = "above" | "equal" | "below" | "incomparable";

function compare(bound: Bound, other: Bound): Comparison {
  if (!isTuple(bound) && !isTuple(other)) return compareScalars(bound, other);
  if (!isTuple(bound) || !isTuple(other) || bound.length !== other.length) return "incomparable";
  for (const [index, element] of bound.entries()) {
    const counterpart = other[index];
    if (counterpart === undefined) return "incomparable";
    const comparison = compare(element, counterpart);
    if (comparison !== "equal") return comparison;
  }
  return "equal";
}

/** Compares numbers with numbers or bigints, and strings with strings. NaN is incomparable. */
function compareScalars(bound: Bound, other: Bound): Comparison {
  if ((typeof bound === "string") !== (typeof other === "string")) return "incomparable";
  if (bound > other) return "above";
  if (bound < other) return "below";
  return bound >= other ? "equal" : "incomparable";
}
