/**
 * The functions that senders may evaluate to choose a partition. The sender must compute the value that the receiver
 * would compute, and it must not fail: an exception would roll back the sender's activation, which the original
 * protocol never does. These functions are therefore total and printable (printableKey.ts), and take only strings,
 * numbers, bigints and booleans, which serialization preserves. Lowering records where a module function may throw.
 * Wrapping a function in `pure` or `injective` declares that it does not.
 */
import { tupleOf } from "../../model/comprehension.ts";
import { pureForm } from "../../model/pureForm.ts";
import type { Handler, Role } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { isPrintable } from "./printableKey.ts";
import { primitiveOfTerm, type Primitive } from "./primitives.ts";

type Applied = Extract<Term, { readonly kind: "pure" }>;

const TOTAL_METHODS: ReadonlySet<string> = new Set([
  "at",
  "charAt",
  "charCodeAt",
  "codePointAt",
  "endsWith",
  "includes",
  "indexOf",
  "lastIndexOf",
  "slice",
  "split",
  "startsWith",
  "substring",
  "toLowerCase",
  "toUpperCase",
  "trim",
  "trimEnd",
  "trimStart",
]);

const TOTAL_FUNCTIONS: ReadonlySet<string> = new Set(["String", "Number", "Boolean", "Number.parseInt", "parseInt"]);

/** Operators that never convert their operands, and so never throw. */
const TOTAL_OPERATORS: ReadonlySet<string> = new Set(["===", "!==", "&&", "||", "??"]);

const TOTAL_ON_NUMBERS: ReadonlySet<string> = new Set(["-", "*", "/", "%", "|", "&", "^", "<<", ">>", ">>>"]);

/** Tests whether senders can evaluate a function of columns, the sender and constants. */
export function isRouteFunction(handler: Handler, term: Applied): boolean {
  return isPrintable(term) && isTotal(handler, term);
}

function isTotal(handler: Handler, term: Term): boolean {
  if (term.kind !== "pure") return true;
  const form = pureForm(term.name, term.args.length);
  if (form === undefined || !term.args.every((arg) => isTotal(handler, arg))) return false;
  const types = term.args.map((arg) => primitiveOfTerm(handler, arg));
  switch (form.kind) {
    case "template":
    case "tuple":
      return true;
    case "module":
      return true; // `thrownByFunctions` checks these
    case "method":
      return types[0] === "string" && TOTAL_METHODS.has(form.name);
    case "property":
      return (types[0] === "string" && form.name === "length") || (isList(term.args[0]) && /^\d+$/.test(form.name));
    case "element":
      return isList(term.args[0]) || types[0] === "string";
    case "language":
      if (form.name === "JSON.stringify") return term.args.length === 1 && isPlainTuple(handler, term.args[0]);
      return TOTAL_FUNCTIONS.has(form.name) || (form.name.startsWith("Math.") && isOf("number", types));
    case "binary":
      if (TOTAL_OPERATORS.has(form.operator)) return true;
      if (form.operator === "+") return types.includes("string") || isOf("number", types);
      return TOTAL_ON_NUMBERS.has(form.operator) && isOf("number", types);
    case "prefix":
      return form.operator === "!" || isOf("number", types);
    case "conditional":
      return true;
  }
}

function isOf(type: Primitive, types: readonly Primitive[]): boolean {
  return types.every((one) => one === type);
}

function isList(term: Term | undefined): boolean {
  return term?.kind === "pure" && (term.name === ".split" || term.name === "array");
}

function isPlainTuple(handler: Handler, term: Term | undefined): boolean {
  const elements = term === undefined ? undefined : tupleOf(term);
  return elements?.every((one) => ["string", "number", "boolean"].includes(primitiveOfTerm(handler, one))) === true;
}

/**
 * Returns a place outside the class where a module function that the handler calls may throw, if the term uses any
 * module function.
 */
export function thrownByFunctions(role: Role, handler: Handler, term: Applied): Span | undefined {
  if (!usesModules(term)) return undefined;
  return handler.body?.throws.find(({ span }) => !contains(role.span, span))?.span;
}

function usesModules(term: Term): boolean {
  if (term.kind !== "pure") return false;
  return pureForm(term.name, term.args.length)?.kind === "module" || term.args.some(usesModules);
}
