/**
 * Decides whether senders may evaluate a function to choose a partition.
 *
 * Accepted as a routing key, because `slice` returns a string for any message:
 *
 *     @On() put(m: { name: string; n: number }) { this.seen.add(m.name.slice(m.n)); }
 *
 * Refused, because `repeat` throws for a negative count:
 *
 *     @On() put(m: { name: string; n: number }) { this.seen.add(m.name.repeat(m.n)); }
 *
 * The sender must compute the value that the receiver
 * would compute, and it should not fail, because all messages without a key share one partition. These functions are
 * therefore total and printable (printableKey.ts), and take only strings, numbers, bigints and booleans, or the text of
 * a list of those, which serialization preserves. The term of a module function says whether it may fail for any values
 * of its arguments, because the guards and the `try` of a handler do not protect a sender. Wrapping a function in
 * `pure` or `injective` declares that it ends, but it may throw. These checks also miss some failures that a guard
 * hides. Both are safe, because the runtime treats an exception as one more key (`partitionOfMessage`).
 */
import { tupleOf } from "../../model/comprehension.ts";
import { isOneOf, MATH_FUNCTIONS, type Operator } from "../../model/operator.ts";
import { pureForm } from "../../model/pureForm.ts";
import type { Handler } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { termsWithin, type Term } from "../../model/term.ts";
import { isPrintable } from "./printableKey.ts";
import { isTextOfList, primitiveOfTerm, type InferredPrimitive } from "./primitives.ts";

const TOTAL_METHODS: ReadonlySet<Operator> = new Set([
  ".at",
  ".charAt",
  ".charCodeAt",
  ".codePointAt",
  ".endsWith",
  ".includes",
  ".indexOf",
  ".lastIndexOf",
  ".slice",
  ".split",
  ".startsWith",
  ".substring",
  ".toLowerCase",
  ".toUpperCase",
  ".trim",
  ".trimEnd",
  ".trimStart",
]);

const TOTAL_FUNCTIONS: ReadonlySet<Operator> = new Set(["String", "Number", "Boolean", "Number.parseInt", "parseInt"]);

/** Operators that never convert their operands, and so never throw. */
const TOTAL_OPERATORS: ReadonlySet<Operator> = new Set(["===", "!==", "&&", "||", "??"]);

const ORDERINGS: ReadonlySet<Operator> = new Set(["<", "<=", ">", ">="]);

const TOTAL_ON_NUMBERS: ReadonlySet<Operator> = new Set(["-", "*", "/", "%", "|", "&", "^", "<<", ">>", ">>>"]);

/** Tests whether senders can evaluate a function of columns, the sender and constants. */
export function isRouteFunction(handler: Handler, term: Term): boolean {
  return isPrintable(term) && isTotal(handler, term);
}

function isTotal(handler: Handler, term: Term): boolean {
  if (term.kind === "literal") return term.value !== undefined;
  if (term.kind !== "pure" || isTextOfList(handler, term)) return true;
  const form = pureForm(term);
  if (form === undefined || !term.args.every((arg) => isTotal(handler, arg))) return false;
  const types = term.args.map((arg) => primitiveOfTerm(handler, arg));
  switch (form.kind) {
    case "template":
    case "tuple":
    case "pattern":
      return true;
    case "module":
      return term.args.every((arg) => hasOneType(handler, arg)); // `thrownByFunctions` checks their bodies
    case "method": {
      // With constant arguments, as in `replace(/\s/g, "")` or `toFixed(2)`, no message makes a method of a primitive
      // fail.
      const isOfPrimitives =
        types[0] !== "unknown" || (form.name === ".join" && holdsPrimitives(handler, term.args[0]));
      if (isOfPrimitives && term.args.slice(1).every(isConstant)) return true;
      return types[0] === "string" && TOTAL_METHODS.has(form.name);
    }
    case "property":
      if (form.name === "length") return types[0] === "string";
      return isList(term.args[0]) && /^\d+$/.test(form.name);
    case "element":
      return isList(term.args[0]) || types[0] === "string";
    case "language":
      if (form.name === "JSON.stringify") return term.args.length === 1 && isPlainTuple(handler, term.args[0]);
      return TOTAL_FUNCTIONS.has(form.name) || (isOneOf(form.name, MATH_FUNCTIONS) && isOf("number", types));
    case "binary":
      if (TOTAL_OPERATORS.has(form.operator)) return true;
      if (ORDERINGS.has(form.operator)) return isOf("string", types) || isOf("number", types);
      if (form.operator === "+") return types.includes("string") || isOf("number", types);
      return TOTAL_ON_NUMBERS.has(form.operator) && isOf("number", types);
    case "prefix":
      return form.operator === "!" || isOf("number", types);
    case "conditional":
      return true;
  }
}

/**
 * Tests whether an argument has the type for which its function was analysed, which a guard may have narrowed
 * otherwise.
 */
function hasOneType(handler: Handler, term: Term): boolean {
  if (termsWithin(term).some((part) => part.kind === "pure" && part.givesOthers === true)) return false;
  if (term.kind !== "pure" || term.args.length === 0 || primitiveOfTerm(handler, term) !== "unknown") return true;
  const form = pureForm(term);
  // A function is analysed again for all values of a column that is its argument, but not of a column inside an
  // argument.
  if (form?.kind === "tuple")
    return term.args.every((arg) =>
      arg.kind === "pure" ? hasOneType(handler, arg) : primitiveOfTerm(handler, arg) !== "unknown",
    );
  return form?.kind === "language" || (form?.kind === "method" && !isOneOf(form.name, [".at", ".codePointAt"]));
}

function isConstant(term: Term): boolean {
  return term.kind === "literal" || (term.kind === "pure" && pureForm(term)?.kind === "pattern");
}

function isOf(type: InferredPrimitive, types: readonly InferredPrimitive[]): boolean {
  return types.every((actual) => actual === type);
}

function isList(term: Term | undefined): boolean {
  return term?.kind === "pure" && (term.op === ".split" || term.op === "array");
}

function holdsPrimitives(handler: Handler, list: Term | undefined): boolean {
  return isPlainTuple(handler, list) || (list?.kind === "pure" && list.op === ".split");
}

function isPlainTuple(handler: Handler, term: Term | undefined): boolean {
  const elements = term === undefined ? undefined : tupleOf(term);
  return (
    elements?.every((element) => ["string", "number", "boolean"].includes(primitiveOfTerm(handler, element))) === true
  );
}

/** Returns the code at which a module function in a term may fail. */
export function thrownByFunctions(term: Term): Span | undefined {
  return termsWithin(term).flatMap((part) => (part.kind === "pure" ? (part.failsAt ?? []) : []))[0];
}

/** Returns a function as it applies to the messages of a handler that does not call it, which may have other values. */
export function inAnyHandler<T extends Term>(term: T): T {
  if (term.kind !== "pure") return term;
  const applied = { ...term, args: term.args.map(inAnyHandler) };
  return term.partialAt === undefined ? applied : { ...applied, failsAt: term.partialAt };
}

/** Records the types of the arguments that a handler passes to the module functions in a term. */
export function withArgumentTypes(handler: Handler | undefined, term: Term): Term {
  if (term.kind !== "pure") return term;
  const args = term.args.map((arg) => withArgumentTypes(handler, arg));
  if (pureForm(term)?.kind !== "module") return { ...term, args };
  return { ...term, args, takes: args.map((arg) => primitiveOfTerm(handler, arg)) };
}

/**
 * Marks the functions to which another handler would pass other types. Nothing is known about such a call, which may
 * not end.
 */
export function forOtherTypes(handler: Handler | undefined, term: Term, span: Span): Term {
  if (term.kind !== "pure") return term;
  const args = term.args.map((arg) => forOtherTypes(handler, arg, span));
  const types = args.map((arg) => primitiveOfTerm(handler, arg));
  const isKnown = term.takes?.every((type, i) => type !== "unknown" && type === types[i]) ?? true;
  return isKnown ? { ...term, args } : { ...term, args, failsAt: term.failsAt ?? span };
}
