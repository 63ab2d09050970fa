/**
 * Describes which fields of a component are partitioned, and answers simple questions about them: whether a value
 * depends on them, and which columns of an entry always equal its key.
 *
 * With partitions by `id`, `users` is partitioned, `id` is such a column, and each partition has a share of `hits`:
 *
 *     @On() add(m: { id: string; name: string }) { this.users.set(m.id, { id: m.id, name: m.name }); this.hits++; }
 *     @Ask() stats(): number { return this.hits; }
 */
import type { Merges } from "../../model/component.ts";
import { lookUp } from "../../model/lookUp.ts";
import { comprehensionOf, tupleOf } from "../../model/comprehension.ts";
import { propertyOperator } from "../../model/operator.ts";
import { findStateField, shapeOf, writesTo, type Role, type Shape } from "../../model/protocol.ts";
import {
  cellsRead,
  dependsOnAnything,
  pure,
  sameTerm,
  subterms,
  termsWithin,
  writtenKey,
  type Cell,
  isWallClock,
  type Term,
} from "../../model/term.ts";

export interface PartitionedState {
  readonly role: Role;
  /** The fields whose entries are on different partitions, including timers with keys. */
  readonly fields: ReadonlySet<string>;
  /** The fields with numbers of which each partition has a share. @defaultValue none */
  readonly shares?: ReadonlyMap<string, Merges>;
  /** The plan gives up the order of the entries. */
  readonly isAnyOrder?: boolean;
}

/** Tests whether each partition has only a part of a field. */
export function isDivided({ fields, shares }: PartitionedState, field: string): boolean {
  return fields.has(field) || shares?.has(field) === true;
}

/** Tests for a number that is the sum of its shares. */
export function isSumOfShares({ shares }: PartitionedState, { field, keys }: Cell): boolean {
  const path = [field, ...keys.map((key) => writtenKey(key) ?? "")].join(".");
  return keys.every((key) => key.kind === "literal") && lookUp(shares?.get(field), path) === "sum";
}

/**
 * Tests whether a value may depend on a partitioned entry, on the number of entries, or on a share.
 *
 * @param isKnown Selects the inputs that do not count as unknown values.
 */
export function dependsOnPartitioned(term: Term, state: PartitionedState, isKnown = isWallClock): boolean {
  const isUnknown = (part: Term): boolean =>
    part.kind === "opaque" && part.inputs === undefined && !isKnown(part.input);
  return (
    (dependsOnAnything(term) && termsWithin(term).some(isUnknown)) ||
    cellsRead(term).some(({ field }) => isDivided(state, field))
  );
}

export function isWhole({ keys }: Cell): boolean {
  return keys.length === 0;
}

/** Tests whether only the writes to a scalar's own path can change it, as an induction over those writes requires. */
export function hasOnlyOwnWrites(shape: Shape | undefined): boolean {
  return shape?.kind === "scalar" && shape.isAliased !== true;
}

/**
 * Returns the columns of a field's entries that always equal the entry's key: every insertion sets them to the key, and
 * no handler changes them in place.
 */
export function identifyingColumns(role: Role, field: string): readonly string[] {
  const shape = shapeOf(role, field);
  if (shape?.kind !== "map" || shape.value.kind !== "record") return [];
  const { is } = findStateField(role, field) ?? {};
  const known = (is?.kind === "state" ? is.keyColumns : undefined) ?? [];
  const alwaysHoldsKey = (column: string, part: Shape): boolean =>
    hasOnlyOwnWrites(part) && isIdentifying(role, field, column, !("optional" in part));
  return Object.entries(shape.value.fields)
    .filter(([column, part]) => known.includes(column) || alwaysHoldsKey(column, part))
    .map(([column]) => column);
}

/** Tests whether every value that a handler stores in a field has its key in `column`, and no handler changes that. */
function isIdentifying(role: Role, field: string, column: string, isAlwaysPresent: boolean): boolean {
  // By induction over the writes, the column of an existing entry is that entry's key.
  const resolve = (term: Term): Term => {
    if (!isAlwaysPresent || term.kind !== "read") return term;
    if (term.cell.field !== field || term.cell.aspect !== "value") return term;
    const [key, name, deeper] = term.cell.keys;
    const isColumn = name !== undefined && deeper === undefined && writtenKey(name) === column;
    return isColumn && key !== undefined ? key : term;
  };
  const writes = role.handlers.flatMap((handler) => writesTo(handler, field));
  return writes.every((effect) => {
    const [key, inside] = effect.cell.keys;
    if (inside !== undefined) return ![undefined, column].includes(writtenKey(inside));
    // A deletion has no value and stores nothing.
    if (effect.value === undefined) return true;
    const written = columnOf(effect.value, column);
    if (key === undefined) return isEmpty(effect.value);
    return written !== undefined && (isSameDraw(key, written) || sameTerm(key, resolve(written)));
  });
}

/** Tests whether two terms are one function of the same evaluation of an input. */
function isSameDraw(a: Term, b: Term): boolean {
  return (
    a === b &&
    termsWithin(a).every((part) => (part.kind === "opaque" ? part.input !== undefined : part.kind !== "read"))
  );
}

/** Recognises an empty collection, such as `new Map()` or `{}`. */
export function isEmpty(value: Term): boolean {
  const isMade = value.kind === "record" || comprehensionOf(value) !== undefined;
  return isMade && subterms(value).length === 0;
}

/** Tests for the properties that code assigns under conditions, if none of them is `column`. */
function lacks(spread: Term, column: string): boolean {
  const { kind, items = [] } = comprehensionOf(spread) ?? {};
  const names = items.map(({ element }) => tupleOf(element)?.[0]).map((key) => key && writtenKey(key));
  return kind === "record" && names.every((name) => name !== undefined && name !== column);
}

/** Returns a column of a stored value, if it is known. */
export function columnOf(value: Term, column: string): Term | undefined {
  switch (value.kind) {
    case "payload":
      return { kind: "payload", path: [...value.path, column] };
    case "record": {
      if (Object.hasOwn(value.fields, column)) return lookUp(value.fields, column);
      const [only, ...others] = value.spreads.filter((spread) => !lacks(spread, column));
      return only === undefined || others.length > 0 ? undefined : columnOf(only, column);
    }
    case "read": {
      const keys: readonly Term[] = [...value.cell.keys, { kind: "literal", value: column }];
      return { kind: "read", cell: { ...value.cell, keys } };
    }
    default:
      return pure(propertyOperator(column), value);
  }
}
