/**
 * Recognises the integers that can be added in any order. The order of other sums is visible: `(0.1 + 0.2) + 0.3` is not
 * `0.1 + (0.2 + 0.3)`, and integers are rounded too above 2⁵³.
 *
 * Each partition can add up its own `rows`, because they only hold counts:
 *
 *     @On() hit(m: { id: string }) { this.rows.set(m.id, (this.rows.get(m.id) ?? 0) + 1); }
 *     @Ask() total(): number { return [...this.rows.values()].reduce((sum, n) => sum + n, 0); }
 *
 * With this handler, `total` is refused, because `m.n` may be a fraction:
 *
 *     @On() put(m: { id: string; n: number }) { this.rows.set(m.id, m.n); }
 */
import { comprehensionOf, tupleOf } from "../../model/comprehension.ts";
import type { WriteEffect } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import { isOneOf, type Operator } from "../../model/operator.ts";
import { findColumn, memberOfField, startsEmpty, writesTo } from "../../model/protocol.ts";
import type { Handler, Role } from "../../model/protocol.ts";
import { argumentsOf, mayOverlap, writtenKey, type Cell, type PureTerm, type Term } from "../../model/term.ts";
import { primitiveIfPresent } from "../dependencies/primitives.ts";
import { locationOf, shapeAt } from "../monotonicity/terms/locations.ts";
import { hasOnlyOwnWrites } from "./partitionedState.ts";

export function isSmallInteger(value: number): boolean {
  return Number.isInteger(value) && Math.abs(value) <= 2 ** 16 && !Object.is(value, -0);
}

/** Tests for an integer that is so small that no feasible number of additions loses precision. */
export function isCount(handler: Handler | undefined, term: Term): boolean {
  if (term.kind === "literal") return typeof term.value === "number" && isSmallInteger(term.value);
  if (term.kind !== "pure") return term.kind === "read" && term.cell.aspect === "size";
  const [subject] = term.args;
  if (subject === undefined) return false;
  switch (term.op) {
    case ".length":
    case ".size":
      return hasLength(handler, subject);
    case "Number":
      return primitiveIfPresent(handler, subject) === "boolean";
    case "Buffer.byteLength":
    case "sum of sizes":
    case "unknown length":
      return true;
    default:
      return isOneOf(term.op, ["+", "-", "?:"]) && term.args.slice(-2).every((arg) => isCount(handler, arg));
  }
}

/** The `length` of a record, such as that of a plank, may be any number. */
function hasLength(handler: Handler | undefined, term: Term): boolean {
  if (primitiveIfPresent(handler, term) === "string") return true;
  if (term.kind === "payload") return findColumn(handler, term.path)?.collection?.kind === "array";
  if (term.kind !== "pure") return false;
  return term.op === ".split" || ![undefined, "record"].includes(comprehensionOf(term)?.kind);
}

interface Scope {
  readonly role: Role;
  readonly handler: Handler | undefined;
  /** The locations whose stores are being checked. By induction over the writes, they hold integers already. */
  readonly assumed: ReadonlySet<string>;
}

/** Tests whether a `sum in order`, or its list, adds only counts, and stored integers such as `cart.quantity`. */
export function addsIntegers(role: Role, sum: Term): boolean {
  return isAddend({ role, handler: undefined, assumed: new Set() }, sum);
}

function isAddend(scope: Scope, term: Term): boolean {
  const list = comprehensionOf(term);
  if (list?.kind === "array") return list.items.every(({ element }) => isAddend(scope, element));
  const parts = argumentsOf(term, "+", "-", "sum in order");
  if (parts.length > 0) return parts.every((part) => isAddend(scope, part));
  return alternativesOf(term)?.every((part) => isAddend(scope, part)) ?? isStorable(scope, term);
}

/** Returns the terms of which one is the value. */
function alternativesOf(term: Term): readonly Term[] | undefined {
  const choices = [...argumentsOf(term, "?:").slice(1), ...argumentsOf(term, "??", "||", "Math.max", "Math.min")];
  return choices.length === 0 ? undefined : choices;
}

const GIVE_32_BITS: ReadonlySet<Operator> = new Set(["|", "&", "^", "~", "<<", ">>", ">>>"]);

/**
 * Tests for an integer that a write can make larger by no more than a count. `total + total` and `total + (m.n | 0)`
 * could reach 2⁵³. A missing value qualifies, because it makes a sum NaN in any order.
 */
function isStorable(scope: Scope, term: Term): boolean {
  if (isCount(scope.handler, term)) return true;
  if (term.kind === "literal") return term.value === undefined || term.value === null;
  if (term.kind === "read") return term.cell.aspect === "value" && holdsIntegers(scope, term.cell);
  if (term.kind !== "pure") return false;
  if (GIVE_32_BITS.has(term.op)) return isOfNumbers(term);
  const alternatives = alternativesOf(term);
  if (alternatives !== undefined) return alternatives.every((part) => isStorable(scope, part));
  const operands = argumentsOf(term, "+", "-");
  const [large, second] = operands.filter((operand) => !isCount(scope.handler, operand));
  return large !== undefined && second === undefined && isStorable(scope, large);
}

/** An operator that mixes a number with a bigint throws. */
function isOfNumbers({ args }: PureTerm): boolean {
  return args.some((arg) => arg.kind === "literal" && typeof arg.value === "number");
}

/** Tests whether handlers store only integers in the cells that have the path of this one, under any keys. */
function holdsIntegers({ role, assumed }: Scope, cell: Pick<Cell, "field" | "keys">): boolean {
  const location = JSON.stringify(locationOf(role, cell));
  if (assumed.has(location)) return true;
  if (!hasOnlyOwnWrites(shapeAt(role, cell)) || !startsEmpty(role, cell.field)) return false;
  // `shift` moves an element to another index.
  const anyEntry = { ...cell, keys: cell.keys.map((key, i) => (isName(role, cell, i) ? key : ANY_KEY)) };
  const inner = new Set([...assumed, location]);
  return role.handlers.every((handler) => {
    const { opaque = [], untracked = [] } = handler.body ?? {};
    if (opaque.length > 0 || untracked.some(({ member }) => member === memberOfField(cell.field))) return false;
    return writesTo(handler, cell.field)
      .filter((write) => mayOverlap(write.cell, { ...anyEntry, aspect: "value" }))
      .every((write) => writesIntegers({ role, handler, assumed: inner }, write, anyEntry.keys));
  });
}

const ANY_KEY: Term = { kind: "sender" };

function isName(role: Role, { field, keys }: Pick<Cell, "field" | "keys">, position: number): boolean {
  return shapeAt(role, { field, keys: keys.slice(0, position) })?.kind === "record";
}

function writesIntegers(scope: Scope, { operation, cell, value }: WriteEffect, keys: readonly Term[]): boolean {
  if (value === undefined) return operation === "delete" || operation === "clear";
  const below = keys.slice(cell.keys.length);
  switch (operation) {
    case "increment":
      return isCount(scope.handler, value);
    case "set":
    case "putIfAbsent":
    case "max":
      return hasIntegersAt(scope, value, below);
    case "append":
      return hasIntegersAt(scope, value, below.slice(1));
    case "add":
    case "delete":
    case "clear":
      return false;
  }
}

/** Tests the parts of a stored value at a path. */
function hasIntegersAt(scope: Scope, value: Term, path: readonly Term[]): boolean {
  const [key, ...rest] = path;
  if (key === undefined) return isStorable(scope, value);
  if (value.kind === "literal") return value.value === undefined || value.value === null;
  if (value.kind === "read") return holdsIntegers(scope, { ...value.cell, keys: [...value.cell.keys, ...path] });
  if (value.kind === "record") {
    const name = writtenKey(key);
    const own = name === undefined ? undefined : lookUp(value.fields, name);
    if (own !== undefined) return hasIntegersAt(scope, own, rest);
    const others = name === undefined ? Object.values(value.fields) : [];
    return (
      others.every((part) => hasIntegersAt(scope, part, rest)) &&
      value.spreads.every((spread) => hasIntegersAt(scope, spread, path))
    );
  }
  const collection = comprehensionOf(value);
  if (collection === undefined)
    return alternativesOf(value)?.every((part) => hasIntegersAt(scope, part, path)) === true;
  return collection.items.every(({ element }) => {
    const part = collection.kind === "array" ? element : tupleOf(element)?.[1];
    return part !== undefined && hasIntegersAt(scope, part, rest);
  });
}
