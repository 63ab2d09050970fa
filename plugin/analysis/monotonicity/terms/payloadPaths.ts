/**
 * Resolves terms to paths in a message and to their declared types, ignoring casts. Proofs that compare values need to
 * know what really arrives.
 *
 *     @On() put(m: { rows: { n: number }[]; extra?: { n: number } }) { … }
 *
 * `m.rows.length` is always a number, and so is `row.n` in a loop over `m.rows`. `m.extra?.n` and `m.rows[0]?.n` are
 * numbers that may be missing.
 */
import { lookUp } from "../../../model/lookUp.ts";
import { memberName } from "../../../model/operator.ts";
import type { Column, Shape } from "../../../model/protocol.ts";
import { sameTerm, type Primitive, type Term } from "../../../model/term.ts";

/** Returns the term that `term` is selected from, and the property name. An element has no name. */
export function wholeOf(term: Term): { readonly whole: Term; readonly name?: string } | undefined {
  if (term.kind === "element") return { whole: term.of };
  if (term.kind === "payload") {
    const name = term.path.at(-1);
    return name === undefined ? undefined : { whole: { ...term, path: term.path.slice(0, -1) }, name };
  }
  if (term.kind !== "pure") return undefined;
  const [whole] = term.args;
  if (whole === undefined) return undefined;
  if (term.op === "...") return { whole };
  const name = memberName(term.op);
  return name === undefined ? undefined : { whole, name };
}

const UNKNOWN: Shape = { kind: "opaque" };

/** Returns the shape that the message type declares for a term. */
export function payloadShapeOf(columns: readonly Column[], term: Term): Shape {
  const column = columns.find(({ path }) => sameTerm({ kind: "payload", path }, asPath(term)));
  if (column !== undefined) return shapeOfColumn(column);
  const part = wholeOf(term);
  if (part === undefined) return UNKNOWN;
  const around = payloadShapeOf(columns, part.whole);
  if (part.name === undefined) return around.kind === "array" ? around.value : UNKNOWN;
  if (part.name in Object.prototype) return UNKNOWN;
  if (around.kind === "record") return lookUp(around.fields, part.name) ?? UNKNOWN;
  if (around.kind === "map" || (around.kind === "array" && Number.isInteger(Number(part.name))))
    return around.value.kind === "opaque" ? UNKNOWN : { ...around.value, optional: true };
  const hasLength = around.kind === "array" || (around.kind === "scalar" && around.gives === "string");
  return hasLength && part.name === "length" ? { kind: "scalar", gives: "number" } : UNKNOWN;
}

/**
 * Tests whether every message has a primitive of some type at a term. Its enclosing objects must be present too,
 * because `a?.b` has the term of `a.b`.
 */
export function isAlwaysOfType(columns: readonly Column[], term: Term, type: Primitive): boolean {
  const isPresent = (part: Term): boolean => {
    const shape = payloadShapeOf(columns, part);
    if (shape.kind !== "opaque" && shape.optional === true) return false;
    const { whole, name } = wholeOf(part) ?? {};
    // The list of an element exists.
    return whole === undefined || name === undefined || isPresent(whole);
  };
  const shape = payloadShapeOf(columns, term);
  return shape.kind === "scalar" && shape.gives === type && isPresent(term);
}

/**
 * Rewrites a property access as a payload path. `m.size` is lowered like a collection's size even if it is an ordinary
 * property.
 */
function asPath(term: Term): Term {
  const { whole, name } = wholeOf(term) ?? {};
  return whole?.kind === "payload" && name !== undefined ? { ...whole, path: [...whole.path, name] } : term;
}

/** Returns a column's shape without its properties, which are columns themselves. */
function shapeOfColumn({ collection, keyable, gives, optional, orNull }: Column): Shape {
  const present: Shape = keyable ? { kind: "scalar", ...(gives && { gives }) } : { kind: "record", fields: {} };
  return { ...(collection ?? present), ...(optional && { optional }), ...(orNull && { orNull }) };
}
