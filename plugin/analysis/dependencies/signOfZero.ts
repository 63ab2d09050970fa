/**
 * Decides whether a function of a key has one result for 0 and -0. Collections and routing treat these as the same key,
 * so routing by a function that tells them apart would put one entry on two partitions. Take
 *
 *     @On() put(m: { n: number }) { this.numbers.add(m.n); }
 *
 * The routing key `m.n % 3` is accepted, because it is 0 or -0, which are routed alike.
 *
 * The routing key `1 / m.n` is refused, because it is Infinity for 0, and -Infinity for -0.
 */
import { isOfKind, type InfixOperator, type Operator } from "../../model/operator.ts";
import { pureForm } from "../../model/pureForm.ts";
import { sameTerm, type Term } from "../../model/term.ts";

/** The effect on a term of replacing -0 by 0: none, at most the sign of a zero result, or unknown. */
type Change = "none" | "sign" | "unknown";

/** Tests whether `term` yields the same key when `variable` is 0 and when it is -0. */
export function ignoresSignOfZero(term: Term, variable: Term): boolean {
  return changeOf(term, variable) !== "unknown";
}

const TO_INTEGERS: ReadonlySet<Operator> = new Set(["|", "&", "^", "<<", ">>", ">>>"]);
const KEEPS_SIGN: ReadonlySet<Operator> = new Set([
  "Math.abs",
  "Math.ceil",
  "Math.floor",
  "Math.max",
  "Math.min",
  "Math.round",
  "Math.sign",
  "Math.trunc",
  "Number",
]);

function changeOf(term: Term, variable: Term): Change {
  if (sameTerm(term, variable)) return "sign";
  if (term.kind !== "pure") return "none";
  const changes = term.args.map((arg) => changeOf(arg, variable));
  if (changes.every((change) => change === "none")) return "none";
  if (changes.includes("unknown")) return "unknown";
  if (isOfKind(term.op, "declared")) return "none";
  const form = pureForm(term);
  switch (form?.kind) {
    case "template":
      return "none"; // both print as "0"
    case "tuple":
      return "sign";
    case "language":
      if (form.name === "String" || form.name === "JSON.stringify") return "none";
      return KEEPS_SIGN.has(form.name) ? "sign" : "unknown";
    case "prefix":
      return form.operator === "+" || form.operator === "-" ? "sign" : "none";
    case "binary":
      return changeOfOperation(form.operator, term.args, changes);
    case "pattern":
    case "method":
    case "property":
    case "element":
    case "conditional":
    case "module":
    case undefined:
      return "unknown";
  }
}

function changeOfOperation(operator: InfixOperator, args: readonly Term[], changes: readonly Change[]): Change {
  if (TO_INTEGERS.has(operator)) return "none";
  switch (operator) {
    case "+":
      // Adding anything other than -0 erases the sign of zero.
      return args.some((arg) => arg.kind === "literal" && !Object.is(arg.value, -0)) ? "none" : "sign";
    case "-":
    case "*":
    case "%":
      return "sign";
    case "??":
    case "||":
    case "&&":
      // Both zeros select the same operand.
      return "sign";
    case "/":
      return changes[1] === "none" ? "sign" : "unknown";
    default:
      return "unknown";
  }
}
