/** Pieces of state by their path, whatever the key: `votes[*][*]`, `entries[*].done`; and what is ever written there. */
import { findStateField, type Role, type Shape } from "../../../model/protocol.ts";
import { sameTerm, writtenKey, type Cell, type Term } from "../../../model/term.ts";
import { initialValuesAt } from "../../footprints/startingEntries.ts";
import type { CellMeaning } from "./formula.ts";
import { isUndefined, simplify } from "./normaliseTerms.ts";

/** The shape of what stands at a cell; undefined for what the type does not say. */
export function shapeAt(role: Role, cell: Pick<Cell, "field" | "keys">): Shape | undefined {
  const field = findStateField(role, cell.field);
  let shape: Shape | undefined = field?.is.kind === "state" ? field.is.shape : undefined;
  for (const key of cell.keys) {
    switch (shape?.kind) {
      case "map":
      case "array":
        shape = shape.value;
        break;
      case "set":
        shape = { kind: "scalar" };
        break;
      case "record":
        shape = shape.fields[writtenKey(key) ?? ""];
        break;
      default:
        return undefined;
    }
  }
  return shape;
}

/** Whether something may be missing though the entry that it belongs to is there: it, or what it is a part of. */
export function isOptional(role: Role, { field, keys }: Pick<Cell, "field" | "keys">): boolean {
  const around = [undefined, ...keys].map((_, i) => shapeAt(role, { field, keys: keys.slice(0, i) }));
  return around.some((shape) => shape !== undefined && shape.kind !== "opaque" && shape.optional === true);
}

/** The path of a cell: names where its objects have named parts, `*` where they have entries. */
export function locationOf(role: Role, { field, keys }: Pick<Cell, "field" | "keys">): readonly string[] {
  return [
    field,
    ...keys.map((key, i) => {
      const around = shapeAt(role, { field, keys: keys.slice(0, i) });
      const name = around?.kind === "record" ? writtenKey(key) : undefined;
      return name === undefined ? "*" : `.${name}`;
    }),
  ];
}

export function sameLocation(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && isInside(a, b);
}

/** Whether `inner` is `outer`, or a part of it. */
export function isInside(inner: readonly string[], outer: readonly string[]): boolean {
  return outer.length <= inner.length && outer.every((part, i) => part === inner[i]);
}

/** Lists the initial values of a location that a presence test finds. A property that starts as null or undefined is absent. */
export function initiallyPresent(role: Role, location: readonly string[]): readonly Term[] {
  return initialValuesAt(role, location).filter((value) => location.at(-1) === "*" || !isUndefined(value));
}

type Literal = Extract<Term, { kind: "literal" }>;

/**
 * A value that is only ever set to one constant is a mark: a cell without it, and with it. Reading it true, or equal to
 * something, says which.
 */
export function meaningOf(role: Role): CellMeaning {
  const writes = role.handlers.flatMap(({ body }) =>
    (body?.effects ?? []).flatMap((effect) => {
      if (effect.kind !== "write" || effect.operation === "add") return [];
      const { operation, cell, value } = effect;
      return [{ operation, at: locationOf(role, cell), value: value === undefined ? undefined : simplify(value) }];
    }),
  );
  const markOf = (cell: Cell): Mark | undefined => {
    const here = locationOf(role, cell);
    const isEntry = here.at(-1) === "*";
    const own = writes.filter(({ at }) => sameLocation(at, here));
    // `??=` leaves what a field starts with, which is not known.
    const sets = isEntry ? ["set", "putIfAbsent"] : ["set"];
    const [mark, ...others] = own.map(({ operation, value }) => (sets.includes(operation) ? value : undefined));
    if (mark?.kind !== "literal" || isUndefined(mark)) return undefined;
    if (!others.every((other) => other !== undefined && sameTerm(mark, other))) return undefined;
    const around = writes.filter(({ at }) => at.length < here.length && isInside(here, at));
    // An initial entry with another value is present without being marked.
    const initial = here.includes("*") ? initialValuesAt(role, here).filter((one) => !sameTerm(one, mark)) : [];
    if (isEntry && initial.length > 0) return undefined;
    const before = [...initial, ...around.flatMap(({ at, value }) => partsAt(value, here.slice(at.length)))];
    const isKnown = before.every((one) => one?.kind === "literal" && !sameTerm(one, mark));
    const isOptional = isEntry || (here.length === 2 && around.length > 0);
    return isKnown ? { mark, before: before as readonly Literal[], isOptional } : undefined;
  };
  return {
    truth(cell) {
      const shape = shapeAt(role, cell);
      if (shape === undefined || shape.kind === "opaque") return undefined;
      if (shape.kind !== "scalar") return cell.keys.length > 0 ? "present" : undefined;
      const found = markOf(cell);
      if (found === undefined) return undefined;
      const isTrue = Boolean(found.mark.value);
      const initial = initialValuesAt(role, locationOf(role, cell)).filter((one) => one.kind === "literal");
      const unmarked = [...found.before, ...initial.filter((one) => !sameTerm(one, found.mark))];
      if (unmarked.some(({ value }) => Boolean(value) === isTrue)) return undefined;
      return isTrue ? "present" : found.isOptional ? undefined : "absent";
    },
    equality(cell, value) {
      const found = shapeAt(role, cell)?.kind === "scalar" ? markOf(cell) : undefined;
      if (found === undefined || value.kind !== "literal") return undefined;
      const { mark, before, isOptional } = found;
      if (sameTerm(mark, value)) return "present";
      if (isOptional) return undefined;
      // What a field starts with is not known, but there are only two truth values.
      const isOther = before.length === 0 && typeof mark.value === "boolean" && typeof value.value === "boolean";
      return isOther || (before.length > 0 && before.every((one) => sameTerm(one, value))) ? "absent" : undefined;
    },
  };
}

interface Mark {
  readonly mark: Literal;
  /** With what it is made, as a part of something. */
  readonly before: readonly Literal[];
  /** There may be nothing at all: it is a piece of a map, or the whole field comes later. */
  readonly isOptional: boolean;
}

/** What stands at this path inside a value that is put somewhere; undefined: nobody knows. */
export function partsAt(value: Term | undefined, path: readonly string[]): readonly (Term | undefined)[] {
  const [name, ...rest] = path;
  if (name === undefined) return [value];
  switch (value?.kind) {
    // Deleted, or put back.
    case undefined:
    case "read":
      return [];
    case "record": {
      const part = value.fields[name.slice(1)];
      if (part !== undefined) return partsAt(part, rest);
      if (value.spreads.length > 0) return [undefined];
      const parts = Object.values(value.fields);
      return name === "*" ? parts.flatMap((one) => partsAt(one, rest)) : [{ kind: "literal", value: undefined }];
    }
    case "pure":
      if (value.name === "??" || value.name === "?:") return value.args.slice(-2).flatMap((one) => partsAt(one, path));
      return value.args.length === 0 ? [] : [undefined];
    default:
      return [undefined];
  }
}
