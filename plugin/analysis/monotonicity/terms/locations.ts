/**
 * Abstracts cells to locations, and decides which tests of a value are tests of a mark. A location is the path of a
 * cell with its keys abstracted, such as `votes[*][*]` or `entries[*].done`. A mark is the only constant that handlers
 * ever write to a location, so the cell only changes from unmarked to marked.
 *
 * Accepted, because `phase` is only ever set to "closed", so the test says that it is not marked yet:
 *
 *     private phase = "open";
 *     @On() close(m: {}) { if (this.phase !== "closed") { this.phase = "closed"; this.log.noted({ id: "end" }); } }
 *
 * Refused with this handler beside it, because `phase` then has no mark, and the test may become true again:
 *
 *     @On() reopen(m: {}) { this.phase = "open"; }
 */
import { lookUp } from "../../../model/lookUp.ts";
import type { WriteEffect } from "../../../model/effect.ts";
import type { Exact } from "../../../model/exact.ts";
import { comprehensionOf } from "../../../model/comprehension.ts";
import { primitiveOfTerm } from "../../dependencies/primitives.ts";
import { mayBeMissing, shapeOf, writesIn, type Handler, type Role, type Shape } from "../../../model/protocol.ts";
import { sameTerm, writtenKey, type Cell, type Term } from "../../../model/term.ts";
import { initialValuesAt } from "./initialValues.ts";
import type { CellMeaning } from "./formula.ts";
import { isUndefined, simplify, type CellAddress } from "./normaliseTerms.ts";

/** Returns the shape of a cell's value, or undefined if the field's type does not determine it. */
export function shapeAt(role: Role, cell: CellAddress): Shape | undefined {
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

/** Tests whether a cell of this shape may hold null or undefined. An unknown shape may. */
export function mayBeNullish(shape: Shape | undefined): boolean {
  return shape === undefined || shape.kind === "opaque" || shape.optional === true;
}

/** Tests whether a cell, or an object that encloses it, may be missing even though its entry exists. */
export function isOptional(role: Role, { field, keys }: CellAddress): boolean {
  const around = [undefined, ...keys].map((_, i) => shapeAt(role, { field, keys: keys.slice(0, i) }));
  return around.some((shape) => shape !== undefined && shape.kind !== "opaque" && shape.optional === true);
}

/** Returns the location of a cell: `.name` for each record property and `*` for each collection key. */
export function locationOf(role: Role, { field, keys }: CellAddress): readonly string[] {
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

export function isStrictlyInside(inner: readonly string[], outer: readonly string[]): boolean {
  return outer.length < inner.length && isInside(inner, outer);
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
  const writes: LocatedWrite[] = [];
  for (const handler of role.handlers) {
    for (const { operation, cell, value } of writesIn(handler)) {
      if (operation === "add") continue;
      writes.push({ handler, operation, at: locationOf(role, cell), value: value && simplify(value) });
    }
  }
  return {
    mayHoldNothing: (cell) => mayHoldNothing(role, writes, cell),
    truth: (cell) => meaningOfTruth(role, writes, cell),
    equality: (cell, value) => meaningOfEquality(role, writes, cell, value),
  };
}

interface LocatedWrite {
  readonly handler: Handler;
  readonly operation: WriteEffect["operation"];
  readonly at: readonly string[];
  readonly value: Term | undefined;
}

/** Returns the mark of a cell, if all writes store one constant, and every other value that it may hold is known. */
function markOf(role: Role, writes: readonly LocatedWrite[], cell: Cell): Mark | undefined {
  const here = locationOf(role, cell);
  const isEntry = here.at(-1) === "*";
  const own = writes.filter(({ at }) => sameLocation(at, here));
  // `??=` preserves the initial value of a field, which is unknown.
  const sets = isEntry ? ["set", "putIfAbsent"] : ["set"];
  const [mark, ...others] = own.map(({ operation, value }) => (sets.includes(operation) ? value : undefined));
  if (mark?.kind !== "literal" || isUndefined(mark)) return undefined;
  if (!others.every((other) => other !== undefined && sameTerm(mark, other))) return undefined;
  const enclosing = writes.filter(({ at }) => isStrictlyInside(here, at));
  const initial = here.includes("*") ? initialValuesAt(role, here).filter((start) => !sameTerm(start, mark)) : [];
  const before = [...initial, ...enclosing.flatMap(({ at, value }) => valuesAt(value, here.slice(at.length)))];
  // An entry that starts with another value is present without being marked.
  if (isEntry && before.length > 0) return undefined;
  const isOtherConstant = (value: Term | undefined): value is Literal =>
    value?.kind === "literal" && !sameTerm(value, mark);
  if (!before.every(isOtherConstant)) return undefined;
  const isAssignedWithField = here.length === 2 && enclosing.length > 0;
  return { mark, before, isOptional: isEntry || isAssignedWithField };
}

function mayHoldNothing(role: Role, writes: readonly LocatedWrite[], cell: Cell): boolean {
  if (!mayBeNullish(shapeAt(role, cell))) return false;
  const here = locationOf(role, cell);
  // A property that starts without a value is absent, whereas an entry is not.
  const isEntry = here.at(-1) === "*";
  if (isEntry && !initialValuesAt(role, here).every((value) => isSomething(undefined, value))) return true;
  return writes.some(({ handler, at, value }) => {
    const setsCell = isEntry ? isInside(here, at) : sameLocation(here, at);
    if (value === undefined || !setsCell) return false;
    return valuesAt(value, here.slice(at.length)).some((part) => part === undefined || !isSomething(handler, part));
  });
}

function meaningOfTruth(role: Role, writes: readonly LocatedWrite[], cell: Cell): ReturnType<CellMeaning["truth"]> {
  const shape = shapeAt(role, cell);
  if (shape === undefined || shape.kind === "opaque") return undefined;
  if (shape.kind !== "scalar") return cell.keys.length > 0 ? "present" : undefined;
  const found = markOf(role, writes, cell);
  if (found === undefined) return undefined;
  const isMarkTruthy = Boolean(found.mark.value);
  const starts = initialValuesAt(role, locationOf(role, cell));
  const knownStarts = starts.filter((start) => start.kind === "literal");
  // An unknown initial value may be as truthy as the mark without being the mark, unless there are only two values:
  //
  //     constructor(private leader: string) {}
  //     @On() resign() { if (!this.leader) …; this.leader = "none"; }
  const hasUnknownStart = knownStarts.length < starts.length;
  const truthIdentifiesMark = shape.gives === "boolean" && (isMarkTruthy || shape.optional !== true);
  if (hasUnknownStart && !truthIdentifiesMark) return undefined;
  const unmarked = [...found.before, ...knownStarts.filter((start) => !sameTerm(start, found.mark))];
  if (unmarked.some(({ value }) => Boolean(value) === isMarkTruthy)) return undefined;
  if (isMarkTruthy) return "present";
  // A missing cell is as falsy as this mark.
  return found.isOptional ? undefined : "absent";
}

function meaningOfEquality(
  role: Role,
  writes: readonly LocatedWrite[],
  cell: Cell,
  value: Term,
): ReturnType<CellMeaning["equality"]> {
  const shape = shapeAt(role, cell);
  if (shape?.kind !== "scalar") return undefined;
  const found = markOf(role, writes, cell);
  if (found === undefined || value.kind !== "literal") return undefined;
  const { mark, before } = found;
  if (sameTerm(mark, value)) return "present";
  if (found.isOptional) return undefined;
  if (before.length === 0) {
    // The field's initial value is unknown, but a boolean has only one other value.
    const isBoolean = shape.gives === "boolean" && shape.optional !== true;
    return isBoolean && typeof value.value === "boolean" ? "absent" : undefined;
  }
  const unmarked = [...before, ...initialValuesAt(role, locationOf(role, cell))];
  return unmarked.every((start) => sameTerm(start, value)) ? "absent" : undefined;
}

/** Tests whether the structure of a term proves that it is neither null nor undefined. */
function isSomething(handler: Handler | undefined, term: Term): boolean {
  if (term.kind === "record" || comprehensionOf(term) !== undefined) return true;
  if (term.kind === "payload" && !mayBeMissing(handler, term.path)) {
    // A column of type `unknown` is not optional either, but it has no known structure.
    const columns = handler?.payload?.columns ?? [];
    return columns.some(({ path, keyable, collection }) => {
      const showsStructure = path.length > term.path.length || keyable || collection !== undefined;
      return isInside(path, term.path) && showsStructure;
    });
  }
  if (term.kind === "pure" && term.op === "??") return term.args.some((operand) => isSomething(handler, operand));
  if (term.kind === "pure" && term.op === "?:")
    return term.args.slice(1).every((branch) => isSomething(handler, branch));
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
      return name === "*"
        ? parts.flatMap((property) => valuesAt(property, rest))
        : [{ kind: "literal", value: undefined }];
    }
    case "pure":
      if (value.op === "??" || value.op === "?:")
        return value.args.slice(-2).flatMap((choice) => valuesAt(choice, path));
      return value.args.length === 0 ? [] : [undefined];
    default:
      return [undefined];
  }
}
