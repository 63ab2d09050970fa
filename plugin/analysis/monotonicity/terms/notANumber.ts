/**
 * NaN is neither above nor below any number, so keeping the larger of two values is not a join if one may be NaN.
 * `Math.max` keeps NaN forever, and `!(a <= b)` accepts NaN and then any later value.
 */
import type { Term } from "../../../model/term.ts";

/**
 * Tests whether a value cannot be NaN: it is message data, which `decodeMessage` checks, or a constant, or is derived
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
      return cannotProduceNaN(term.name, term.args) && term.args.every(isNeverNaN);
    case "read":
    case "opaque":
      return false;
  }
}

/**
 * Accepts selections, equality tests, strings, and sums with a finite constant. An infinite number plus a finite one is infinite, not
 * NaN.
 */
function cannotProduceNaN(name: string, args: readonly Term[]): boolean {
  if (["array", "?:", "??", "===", "==", "!==", "!=", "String"].includes(name) || name.startsWith("`")) return true;
  if (name.startsWith(".")) return args.length === 1;
  return (
    (name === "+" || name === "-") &&
    args.length === 2 &&
    args.some((arg) => arg.kind === "literal" && arg.value !== Infinity && arg.value !== -Infinity)
  );
}
