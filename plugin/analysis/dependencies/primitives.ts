/**
 * Infers the primitive type of a term from the declared type of the message, ignoring casts. A key's type decides how
 * it prints, and so whether it can be parsed again, and whether computing it can throw. With the message
 * `m: { user: string; slot: number; note?: string }`:
 *
 * Known, as a string, a number and a string:
 *
 *     m.user.toLowerCase()      m.slot % 4      m.note ?? "none"
 *
 * Unknown, because the first may be missing, and the second has either of two types:
 *
 *     m.note      m.note ?? m.slot
 */
import { isOneOf, MATH_FUNCTIONS, type Operator } from "../../model/operator.ts";
import { findColumn, type Column, type Handler, mayBeMissing, type Shape } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import {
  mapSubterms,
  memoise,
  pure,
  type Primitive as KnownPrimitive,
  type PureTerm,
  type Term,
} from "../../model/term.ts";
import { lookUp } from "../../model/lookUp.ts";

export type InferredPrimitive = KnownPrimitive | "unknown";

/** Infers the primitive type of a term in a handler. Node ids and timer keys are strings. */
export function primitiveOfTerm(handler: Handler | undefined, term: Term): InferredPrimitive {
  switch (term.kind) {
    case "sender":
    case "timerKey":
    case "self":
      return "string";
    case "payload":
      return mayBeMissing(handler, term.path) ? "unknown" : primitiveIfPresent(handler, term);
    case "literal": {
      const type = typeof term.value;
      return type === "string" || type === "number" || type === "boolean" ? type : "unknown";
    }
    case "pure":
      return primitiveOfResult(handler, term);
    case "element":
      return primitiveOfElement(handler, term);
    case "opaque":
      return term.input?.gives ?? "unknown";
    default:
      return "unknown";
  }
}

/** Infers the type of a term, ignoring null and undefined. */
export function primitiveIfPresent(handler: Handler | undefined, term: Term): InferredPrimitive {
  switch (term.kind) {
    case "payload":
      return findColumn(handler, term.path)?.gives ?? "unknown";
    case "read":
      return term.gives ?? "unknown";
    default:
      return primitiveOfTerm(handler, term);
  }
}

/** Infers the type of an element of a list in the message, or of a property of such an element. */
function primitiveOfElement(handler: Handler | undefined, term: Term): InferredPrimitive {
  const shape = shapeInMessage(handler, term);
  return shape?.kind === "scalar" && shape.optional !== true ? (shape.gives ?? "unknown") : "unknown";
}

function shapeInMessage(handler: Handler | undefined, term: Term): Shape | undefined {
  if (term.kind === "payload") return findColumn(handler, term.path)?.collection;
  if (term.kind === "element") {
    const list = shapeInMessage(handler, term.of);
    return list?.kind === "array" ? list.value : undefined;
  }
  if (term.kind !== "pure" || term.args[0] === undefined) return undefined;
  const form = pureForm(term);
  const owner = shapeInMessage(handler, term.args[0]);
  const isRecord = owner?.kind === "record" && owner.optional !== true;
  return form?.kind === "property" && isRecord ? lookUp(owner.fields, form.name) : undefined;
}

const STRING_METHODS: ReadonlySet<Operator> = new Set([
  ".charAt",
  ".slice",
  ".substring",
  ".toLowerCase",
  ".toUpperCase",
  ".trim",
  ".trimEnd",
  ".trimStart",
  ".normalize",
  ".padEnd",
  ".padStart",
  ".repeat",
  ".replace",
  ".replaceAll",
  ".concat",
]);

const NUMBER_FORMATS: ReadonlySet<Operator> = new Set([".toString", ".toFixed", ".toPrecision", ".toExponential"]);

const COMPARISONS: ReadonlySet<Operator> = new Set(["===", "!==", "==", "!=", "<", ">", "<=", ">="]);
const ARITHMETIC: ReadonlySet<Operator> = new Set(["-", "*", "/", "%", "|", "&", "^", "<<", ">>", ">>>"]);

function primitiveOfResult(handler: Handler | undefined, term: PureTerm): InferredPrimitive {
  const { args } = term;
  const form = pureForm(term);
  const types = args.map((arg) => primitiveOfTerm(handler, arg));
  const areNumbers = types.every((type) => type === "number");
  switch (form?.kind) {
    case "template":
      return "string";
    case "method":
      if (form.name === ".join" && printsList(handler, term)) return "string";
      if (types[0] === "number" && NUMBER_FORMATS.has(form.name)) return "string";
      return types[0] === "string" && STRING_METHODS.has(form.name) ? "string" : "unknown";
    case "property":
      return types[0] === "string" && form.name === "length" ? "number" : primitiveOfElement(handler, term);
    case "language":
      if (form.name === "String") return "string";
      if (form.name === "JSON.stringify" && args.length === 1 && printsList(handler, term)) return "string";
      return isOneOf(form.name, MATH_FUNCTIONS) || form.name === "Number" ? "number" : "unknown";
    case "binary":
      if (COMPARISONS.has(form.operator)) return "boolean";
      if (form.operator === "??" || form.operator === "||") {
        const [value] = args.slice(0, 1).map((arg) => primitiveIfPresent(handler, arg));
        return common(value, types[1]);
      }
      if (form.operator === "+" && types.includes("string")) return "string";
      return areNumbers && (form.operator === "+" || ARITHMETIC.has(form.operator)) ? "number" : "unknown";
    case "prefix":
      if (form.operator === "!") return "boolean";
      return areNumbers && form.operator !== "typeof" ? "number" : "unknown";
    case "conditional":
      return common(types[1], types[2]);
    case "module":
      return term.gives ?? "unknown";
    case "element":
    case "tuple":
    case "pattern":
    case undefined:
      return "unknown";
  }
}

/**
 * Tests for `JSON.stringify(list)` or `list.join("/")`, if every message has that list of strings, numbers or booleans.
 * The result then depends only on values that serialization preserves.
 */
export function isTextOfList(handler: Handler | undefined, { op, args: [list, ...rest] }: PureTerm): boolean {
  const isConversion =
    op === ".join" ? rest.every(({ kind }) => kind === "literal") : op === "JSON.stringify" && rest.length === 0;
  if (!isConversion || list?.kind !== "payload" || mayBeMissing(handler, list.path)) return false;
  return elementShapesOf(findColumn(handler, list.path))?.every(isJsonPrimitive) === true;
}

/** Returns the shapes of the elements of a list or tuple, or undefined for any other column. */
function elementShapesOf(column: Column | undefined): readonly Shape[] | undefined {
  const { collection, isDictionary } = column ?? {};
  if (collection?.kind === "array") return [collection.value];
  // The shape of a tuple is a record.
  return collection?.kind === "record" && isDictionary !== true ? Object.values(collection.fields) : undefined;
}

function isJsonPrimitive(shape: Shape): boolean {
  return shape.kind === "scalar" && shape.gives !== undefined && shape.gives !== "bigint";
}

/** Tests whether a `join` or `JSON.stringify` certainly applies to a list. */
function printsList(handler: Handler | undefined, conversion: PureTerm): boolean {
  return isTuple(conversion.args[0]) || isTextOfList(handler, conversion);
}

function isTuple(term: Term | undefined): boolean {
  return term?.kind === "pure" && term.op === "array";
}

/** Returns the type of a value that may have either of two types. */
function common(first: InferredPrimitive | undefined, second: InferredPrimitive | undefined): InferredPrimitive {
  return first !== undefined && first === second ? first : "unknown";
}

/** Wraps each read of a number in `Number`, so that the term has a type. A missing value then counts as NaN. */
export const withNumericReads = memoise((term): Term => {
  if (term.kind === "pure") return mapSubterms(term, withNumericReads);
  const isNumber = term.kind === "read" && term.gives === "number";
  return isNumber ? pure("Number", term) : term;
});
