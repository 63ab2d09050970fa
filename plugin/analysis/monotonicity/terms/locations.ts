/** A location is the path of a cell with its keys abstracted, such as `votes[*][*]` or `entries[*].done`. */
import { lookUp } from "../../../model/lookUp.ts";
import type { Exact } from "../../../model/exact.ts";
import { comprehensionOf } from "../../../model/comprehension.ts";
import { primitiveOfTerm } from "../../dependencies/primitives.ts";
import { mayBeMissing, shapeOf, writesIn, type Handler, type Role, type Shape } from "../../../model/protocol.ts";
import { sameTerm, writtenKey, type Cell, type Term } from "../../../model/term.ts";
import { initialValuesAt } from "./initialValues.ts";
import type { CellMeaning } from "./formula.ts";
import { isUndefined, simplify } from "./normaliseTerms.ts";

/** Returns the shape of a cell's value, or undefined if the field's type does not determine it. */
export function shapeAt(role: Role, cell: Pick<Cell, "field" | "keys">): Shape | undefined {
  let shape = shapeOf(role, cell.field);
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
        shape = lookUp(shape.fields, writtenKey(key) ?? "");
        break;
      default:
        return undefined;
    }
  }
  return shape;
}

/** Tests whether a cell, or an object that encloses it, may be missing even though its entry exists. */
export function isOptional(role: Role, { field, keys }: Pick<Cell, "field" | "keys">): boolean {
  const around = [undefined, ...keys].map((_, i) => shapeAt(role, { field, keys: keys.slice(0, i) }));
  return around.some((shape) => shape !== undefined && shape.kind !== "opaque" && shape.optional === true);
}

/** Returns the location of a cell: `.name` for each record property and `*` for each collection key. */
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

/**
 * Tests whether `inner` equals `outer` or is nested in it. A computed key of a record may name any of its properties.
 */
export function isInside(inner: readonly string[], outer: readonly string[]): boolean {
  return (
    outer.length <= inner.length && outer.every((part, i) => part === inner[i] || part === "*" || inner[i] === "*")
  );
}

/**
 * Lists the initial values of a location that a presence test finds. A property that starts as null or undefined is
 * absent.
 */
export function initiallyPresent(role: Role, location: readonly string[]): readonly Term[] {
  return initialValuesAt(role, location).filter((value) => location.at(-1) === "*" || !isUndefined(value));
}

type Literal = Extract<Term, { kind: "literal" }>;

/**
 * Interprets the cells that are only ever set to one constant, their mark. Such a cell is either marked or unmarked,
 * and a truthiness or equality test may reveal which.
 */
export function meaningOf(role: Exact<Role>): CellMeaning {
  const writes = role.handlers.flatMap((handler) =>
    writesIn(handler)
      .filter(({ operation }) => operation !== "add")
      .map(({ operation, cell, value }) => ({
        handler,
        operation,
        at: locationOf(role, cell),
        value: value && simplify(value),
      })),
  );
  const markOf = (cell: Cell): Mark | undefined => {
    const here = locationOf(role, cell);
    const isEntry = here.at(-1) === "*";
    const own = writes.filter(({ at }) => sameLocation(at, here));
    // `??=` preserves the initial value of a field, which is unknown.
    const sets = isEntry ? ["set", "putIfAbsent"] : ["set"];
    const [mark, ...others] = own.map(({ operation, value }) => (sets.includes(operation) ? value : undefined));
    if (mark?.kind !== "literal" || isUndefined(mark)) return undefined;
    if (!others.every((other) => other !== undefined && sameTerm(mark, other))) return undefined;
    const around = writes.filter(({ at }) => at.length < here.length && isInside(here, at));
    const initial = here.includes("*") ? initialValuesAt(role, here).filter((one) => !sameTerm(one, mark)) : [];
    const before = [...initial, ...around.flatMap(({ at, value }) => valuesAt(value, here.slice(at.length)))];
    // An entry that starts with another value is present without being marked.
    if (isEntry && before.length > 0) return undefined;
    const isKnown = before.every((one) => one?.kind === "literal" && !sameTerm(one, mark));
    const isOptional = isEntry || (here.length === 2 && around.length > 0);
    return isKnown ? { mark, before: before as readonly Literal[], isOptional } : undefined;
  };
  return {
    mayHoldNothing(cell) {
      const shape = shapeAt(role, cell);
      if (shape !== undefined && shape.kind !== "opaque" && shape.optional !== true) return false;
      const here = locationOf(role, cell);
      // A property that starts without a value is absent, whereas an entry is not.
      const isEntry = here.at(-1) === "*";
      if (isEntry && !initialValuesAt(role, here).every((value) => isSomething(undefined, value))) return true;
      return writes.some(
        ({ handler, at, value }) =>
          value !== undefined &&
          (isEntry ? isInside(here, at) : sameLocation(here, at)) &&
          !valuesAt(value, here.slice(at.length)).every((part) => part !== undefined && isSomething(handler, part)),
      );
    },
    truth(cell) {
      const shape = shapeAt(role, cell);
      if (shape === undefined || shape.kind === "opaque") return undefined;
      if (shape.kind !== "scalar") return cell.keys.length > 0 ? "present" : undefined;
      const found = markOf(cell);
      if (found === undefined) return undefined;
      const isTrue = Boolean(found.mark.value);
      const starts = initialValuesAt(role, locationOf(role, cell));
      const initial = starts.filter((one) => one.kind === "literal");
      // An unknown initial value may be as truthy as the mark without being the mark, unless there are only two values.
      if (initial.length < starts.length && (shape.gives !== "boolean" || (shape.optional === true && !isTrue)))
        return undefined;
      const unmarked = [...found.before, ...initial.filter((one) => !sameTerm(one, found.mark))];
      if (unmarked.some(({ value }) => Boolean(value) === isTrue)) return undefined;
      return isTrue ? "present" : found.isOptional ? undefined : "absent";
    },
    equality(cell, value) {
      const shape = shapeAt(role, cell);
      if (shape?.kind !== "scalar") return undefined;
      const found = markOf(cell);
      if (found === undefined || value.kind !== "literal") return undefined;
      const { mark, before, isOptional } = found;
      if (sameTerm(mark, value)) return "present";
      if (isOptional) return undefined;
      // The field's initial value is unknown, but a boolean has only one other value.
      const isBoolean = shape.gives === "boolean" && shape.optional !== true;
      const isOther = before.length === 0 && isBoolean && typeof value.value === "boolean";
      const unmarked = [...before, ...initialValuesAt(role, locationOf(role, cell))];
      return isOther || (before.length > 0 && unmarked.every((one) => sameTerm(one, value))) ? "absent" : undefined;
    },
  };
}

/** Tests whether the structure of a term proves that it is neither null nor undefined. */
function isSomething(handler: Handler | undefined, term: Term): boolean {
  if (term.kind === "record" || comprehensionOf(term) !== undefined) return true;
  if (term.kind === "payload" && !mayBeMissing(handler, term.path)) {
    // A column of type `unknown` is not optional either, but it has no known structure.
    const columns = handler?.payload?.columns ?? [];
    return columns.some(
      ({ path, keyable, collection }) =>
        isInside(path, term.path) && (path.length > term.path.length || keyable || collection !== undefined),
    );
  }
  if (term.kind === "pure" && term.op === "??") return term.args.some((one) => isSomething(handler, one));
  if (term.kind === "pure" && term.op === "?:") return term.args.slice(1).every((one) => isSomething(handler, one));
  return primitiveOfTerm(handler, term) !== "unknown";
}

interface Mark {
  readonly mark: Literal;
  /** The values that the cell may hold before it is marked, from initial entries and writes of enclosing objects. */
  readonly before: readonly Literal[];
  /** The cell may be missing: it is a map entry, or its whole field is assigned later. */
  readonly isOptional: boolean;
}

/** Lists the possible values at `path` inside a written value. An undefined element denotes an unknown value. */
export function valuesAt(value: Term | undefined, path: readonly string[]): readonly (Term | undefined)[] {
  const [name, ...rest] = path;
  if (name === undefined) return [value];
  switch (value?.kind) {
    // A deletion or a write-back introduces no new value.
    case undefined:
    case "read":
      return [];
    case "record": {
      const part = lookUp(value.fields, name.slice(1));
      if (part !== undefined) return valuesAt(part, rest);
      if (value.spreads.length > 0) return [undefined];
      const parts = Object.values(value.fields);
      return name === "*" ? parts.flatMap((one) => valuesAt(one, rest)) : [{ kind: "literal", value: undefined }];
    }
    case "pure":
      if (value.op === "??" || value.op === "?:") return value.args.slice(-2).flatMap((one) => valuesAt(one, path));
      return value.args.length === 0 ? [] : [undefined];
    default:
      return [undefined];
  }
}
