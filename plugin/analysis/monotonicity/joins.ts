/** The classification of a write, which decides whether its result is independent of order and repetition. */
import { comprehensionOf, sortOf } from "../../model/comprehension.ts";
import type { Exact } from "../../model/exact.ts";
import type { WriteEffect } from "../../model/effect.ts";
import { writesIn, type Role } from "../../model/protocol.ts";
import { cellsRead, sameTerm, subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { conjuncts, isAbsenceOf, type CellMeaning, type Formula } from "./terms/formula.ts";
import { isOutdated } from "./isOutdated.ts";
import { inheritsEntries } from "./terms/initialValues.ts";
import { initiallyPresent, isInside, locationOf, sameLocation, shapeAt, valuesAt } from "./terms/locations.ts";
import { defaultsIn, isStoredValue } from "./terms/storedValue.ts";
import { isSamePlace, isUndefined, nameTerm, simplify } from "./terms/normaliseTerms.ts";
import { isOfKey, nameAssumptions, nameBy } from "./keyDetermined.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { guardOf, impliedBy, isWrite, type GuardView, type WriteView } from "./views.ts";

export type LatticeUpdate =
  /** Adds an element to a set. */
  | { readonly kind: "element" }
  /** Creates an entry if it is absent. The value is a function of the key, or a set with these `elements`. */
  | { readonly kind: "create"; readonly value: Term; readonly elements?: readonly Term[] }
  /**
   * Stores the same function of the key every time. `replacesInitial` is set if the cell may start with another value.
   */
  | { readonly kind: "value"; readonly value: Term; readonly replacesInitial: boolean }
  /** Merges a candidate into a `MaxReg` or a `Counter`. `rises` is set if `>=` sees the cell only rise. */
  | { readonly kind: "max"; readonly rises: boolean }
  /** Increments a counter. `from` names the default that it starts from, if the write gives one. */
  | { readonly kind: "count"; readonly by: number; readonly from: string }
  /** Stores the current value again. */
  | { readonly kind: "nothing" }
  | { readonly kind: "delete" }
  | { readonly kind: "blocker"; readonly blocker: OrderBlocker };

export interface ClassifiedWrite extends WriteView {
  readonly update: LatticeUpdate;
  /** The guards that remain after removing the test that belongs to the join. */
  readonly guards: readonly GuardView[];
}

export function classifyWrite(role: Exact<Role>, view: WriteView, meaning: CellMeaning): ClassifiedWrite {
  const { effect, handler } = view;
  const { cell, operation, span } = effect;
  const own = view.guards.filter((guard) => !isAbsenceOf(guard.formula, cell));
  const isIfAbsent = operation === "putIfAbsent" || own.length < view.guards.length;
  const is = (update: LatticeUpdate, guards: readonly GuardView[] = own): ClassifiedWrite => ({
    ...view,
    update,
    guards,
  });
  const refuse = (blocker: OrderBlocker): ClassifiedWrite => is({ kind: "blocker", blocker });
  const place = { handler: handler.handler.name, span, cell } as const;
  const noJoin = (why: Extract<OrderBlocker, { kind: "not-a-join" }>["why"]): ClassifiedWrite =>
    refuse({ kind: "not-a-join", ...place, why, other: otherWrite(role, effect) });
  // A container whose keys may be objects has no shape. Each copy of a message would add another key to it.
  const object = cell.keys
    .filter((_, i) => shapeAt(role, { field: cell.field, keys: cell.keys.slice(0, i + 1) }) === undefined)
    .flatMap((key) => termsWithin(key))
    .find((term) => term.kind === "opaque");
  if (object !== undefined) return refuse({ kind: "opaque", ...place, why: object.why, other: undefined });
  switch (operation) {
    case "add":
      return is({ kind: "element" });
    case "max": {
      // A register ranks tuples, and values of different types, in another way than `>=` does.
      const shape = shapeAt(role, cell);
      return is({ kind: "max", rises: shape?.kind === "scalar" && shape.gives !== undefined });
    }
    case "append":
      return noJoin("appends");
    case "delete":
    case "clear":
      return is({ kind: "delete" }, view.guards);
    case "increment":
      return count(effect.value);
    case "set":
    case "putIfAbsent": {
      const written = set();
      return usesStaleRead(view, written.update) ? noJoin("overwrites") : written;
    }
  }

  function count(amount: Term | undefined, defaults: readonly Term[] = [], guards = own): ClassifiedWrite {
    const by = amount?.kind === "literal" ? amount.value : undefined;
    // Floating-point addition and string concatenation depend on order.
    const shape = shapeAt(role, cell);
    const isSum =
      typeof by === "number" && Number.isInteger(by) && shape?.kind === "scalar" && shape.gives === "number";
    const from = defaults.map((term) => nameTerm(term, [])).join();
    if (isSum && by > 0 && !handler.forwarded)
      return isIfAbsent ? noJoin("first-wins") : is({ kind: "count", by, from }, guards);
    return refuse({ kind: "counts", ...place, other: undefined });
  }

  function set(): ClassifiedWrite {
    // Writing back a cell that is absent creates it without a value.
    const shape = shapeAt(role, cell);
    const mayHoldNothing =
      cell.keys.length > 0 && (shape === undefined || shape.kind === "opaque" || shape.optional === true);
    const { value, tests, isWriteBack } = splitOwn(
      effect,
      locationOf(role, cell).at(-1) === "*" || mayHoldNothing,
      meaning,
    );
    const mayCreate = mayHoldNothing && !view.guards.some(({ formula }) => isPresenceOf(formula, cell));
    if (value === undefined) return mayCreate ? noJoin("overwrites") : is({ kind: "nothing" });
    const amount = addedTo(value, cell);
    // `n = ok ? n + 1 : n` is equivalent to `if (ok) n = n + 1`.
    const chosen = tests.map((formula) => guardOf(handler.handler, formula, span));
    if (amount !== undefined && !isWriteBack) return count(amount, defaultsIn(value, cell), [...own, ...chosen]);
    const foreign = cellsRead(value)[0];
    const copied = cellsRead(value).some((one) => isSamePlace(one, cell)) ? comprehensionOf(value) : undefined;
    if (copied !== undefined) return noJoin(copied.kind === "array" ? "appends" : "copies");
    if (foreign !== undefined) {
      const other = effect.reads.find((access) => access.cell === foreign)?.span ?? span;
      return refuse({ kind: "state-in-output", ...place, cell: foreign, in: "value", other });
    }
    const others = tests.filter((test) => !isAbsenceOf(test, cell));
    const ifAbsent = isIfAbsent || isWriteBack || others.length < tests.length;
    const guards = [...own, ...others.map((formula) => guardOf(handler.handler, formula, span))];
    const elements = elementsOf(value);
    if (elements !== undefined) {
      if (!ifAbsent) return noJoin("overwrites");
      const missing = elements.some((element) => !isAddedAnyway(view, element, guards));
      return missing ? noJoin("first-wins") : is({ kind: "create", value: EMPTY, elements }, guards);
    }
    if (!isOfKey(handler.handler, value, cell.keys, effect.iterations) || isUndefined(value))
      return noJoin(ifAbsent ? "first-wins" : "overwrites");
    const location = locationOf(role, cell);
    // For a property, "absent" may mean only that it does not have this value yet.
    const keepsInitial = operation === "putIfAbsent" || isWriteBack || (ifAbsent && location.at(-1) === "*");
    const replacesInitial =
      !keepsInitial &&
      (inheritsEntries(role, location) || initiallyPresent(role, location).some((one) => !sameTerm(one, value)));
    // A copy of a list has the term of the original, so only a write inside it reveals that it is a container.
    const isChangedInside = hasNestedWrites(role, cell);
    if (ifAbsent && (isContainerTerm(value) || isChangedInside)) return is({ kind: "create", value }, guards);
    // Replacing anything but a scalar discards its contents, so a threshold on them could become false.
    const mayHaveContents = replacesInitial || isChangedInside || isWrittenWithEnclosing(role, cell);
    if (shape?.kind !== "scalar" && !ifAbsent && mayHaveContents) return noJoin("overwrites");
    return is({ kind: "value", value, replacesInitial }, guards);
  }
}

/**
 * Tests whether a write depends on a stale read of its own cell. Stale guards are harmless if the write always stores
 * the same value.
 */
function usesStaleRead({ handler, effect }: WriteView, update: LatticeUpdate): boolean {
  const { field, keys } = effect.cell;
  if (update.kind === "blocker") return false;
  const tested = update.kind === "value" ? [] : effect.guard.map(({ term }) => term);
  return [...tested, ...(effect.value === undefined ? [] : [effect.value])]
    .flatMap(cellsRead)
    .filter((cell) => isSamePlace({ field: cell.field, keys: cell.keys.slice(0, keys.length) }, { field, keys }))
    .some((cell) => isOutdated(handler, cell, effect));
}

/** Tests whether a condition must hold while the cell is absent. */
function holdsWhileAbsent(formula: Formula, cell: Cell): boolean {
  if (formula.kind === "test") return isAbsenceOf(formula, cell);
  const holds = (part: Formula): boolean => holdsWhileAbsent(part, cell);
  return formula.kind === "and" ? formula.of.every(holds) : formula.of.some(holds);
}

/**
 * Removes from a written value the alternative that keeps the current value, as in `get(k) ?? new Set()` or a variable
 * that is reassigned on one branch. The resulting `value` is undefined if the write never changes the cell.
 */
function splitOwn(
  { cell, value: given, span }: WriteEffect,
  isEntry: boolean,
  meaning: CellMeaning,
): { readonly value: Term | undefined; readonly tests: readonly Formula[]; readonly isWriteBack: boolean } {
  const value = given === undefined ? undefined : simplify(given);
  const isOwn = (term: Term | undefined): boolean =>
    term?.kind === "read" && term.cell.aspect === "value" && isSamePlace(term.cell, cell);
  if (value === undefined || isOwn(value)) return { value: undefined, tests: [], isWriteBack: true };
  const [first, second, third] = value.kind === "pure" ? value.args : [];
  const name = value.kind === "pure" ? value.op : undefined;
  if (name === "??" && isOwn(first)) return { value: second, tests: [], isWriteBack: true };
  if (name === "?:" && first !== undefined && (isOwn(second) || isOwn(third))) {
    const tests = conjuncts({ term: first, negated: isOwn(second), span }, meaning);
    // Writing back an absent entry would create an entry without a value.
    if (!isEntry || tests.every((test) => holdsWhileAbsent(test, cell)))
      return { value: isOwn(second) ? third : second, tests, isWriteBack: false };
  }
  return { value, tests: [], isWriteBack: false };
}

/** Stands for any empty set or map when written values are compared. */
const EMPTY: Term = { kind: "literal", value: "a container" };

export function isContainerTerm(term: Term): boolean {
  return term.kind === "record" || (comprehensionOf(term) ?? sortOf(term)) !== undefined;
}

/** Returns the elements of a new set or empty map, or undefined for any other value. */
export function elementsOf(value: Term): readonly Term[] | undefined {
  const { kind, items = [] } = comprehensionOf(value) ?? {};
  // A conditional or repeated item stays whole, so it equals no element that is added.
  if (kind === "set") return subterms(value);
  return (kind === "map" || kind === "record") && items.length === 0 ? [] : undefined;
}

/** Tests whether an element of a new set is also added when the set already exists. */
function isAddedAnyway(view: WriteView, element: Term, guards: readonly GuardView[]): boolean {
  const { cell } = view.effect;
  return view.handler.effects.some(
    (other) =>
      isWrite(other) &&
      other.effect.operation === "add" &&
      isSamePlace(other.effect.cell, { field: cell.field, keys: [...cell.keys, element] }) &&
      impliedBy(
        other.guards.filter(({ formula }) => !isPresenceOf(formula, cell)),
        guards,
      ),
  );
}

export function isPresenceOf(formula: Formula, cell: Pick<Cell, "field" | "keys">): boolean {
  if (formula.kind !== "test" || formula.test.kind !== "present" || formula.test.negated) return false;
  return isSamePlace(formula.test.cell, cell);
}

/** Returns the amount that `value` adds to the cell's current value, as in `x + 1`. Any subtraction yields -1. */
function addedTo(value: Term, cell: Cell): Term | undefined {
  if (value.kind !== "pure" || (value.op !== "+" && value.op !== "-")) return undefined;
  const [first, second] = value.args;
  if (first === undefined || second === undefined) return undefined;
  const isOwn = (term: Term): boolean => isStoredValue(term, cell);
  if (value.op === "-") return isOwn(first) ? { kind: "literal", value: -1 } : undefined;
  return isOwn(first) ? second : isOwn(second) ? first : undefined;
}

function hasNestedWrites(role: Role, cell: Cell): boolean {
  const whole = locationOf(role, cell);
  return role.handlers.flatMap(writesIn).some((effect) => {
    const at = locationOf(role, effect.cell);
    return at.length > whole.length && isInside(at, whole);
  });
}

/** Tests whether the write of an enclosing object may give the cell a value. */
function isWrittenWithEnclosing(role: Role, cell: Cell): boolean {
  const here = locationOf(role, cell);
  return role.handlers.flatMap(writesIn).some((effect) => {
    const at = locationOf(role, effect.cell);
    if (at.length >= here.length || !isInside(here, at)) return false;
    return !valuesAt(effect.value && simplify(effect.value), here.slice(at.length)).every(isUndefined);
  });
}

function otherWrite(role: Role, effect: WriteEffect): OrderBlocker["other"] {
  const here = locationOf(role, effect.cell);
  const others = role.handlers.flatMap(writesIn).filter((one) => one !== effect);
  return others.find(({ cell }) => sameLocation(locationOf(role, cell), here))?.span;
}

/**
 * Finds writes to one location that are joins individually but do not commute, such as two constants, or a counter and
 * a constant.
 */
export function findConflicts(role: Role, writes: readonly ClassifiedWrite[]): readonly OrderBlocker[] {
  return writes.flatMap((write, i): readonly OrderBlocker[] => {
    const here = locationOf(role, write.effect.cell);
    const name = nameUpdate(write);
    if (name === undefined) return [];
    const other = writes.slice(0, i).find((one) => {
      const there = locationOf(role, one.effect.cell);
      if (sameLocation(there, here)) return (nameUpdate(one) ?? name) !== name;
      // A write inside the value of a register would change which candidates the register accepts.
      const [whole] = isInside(there, here) ? [write] : isInside(here, there) ? [one] : [];
      return whole?.update.kind === "max" && nameUpdate(one) !== undefined;
    });
    if (other === undefined) return [];
    const why = write.update.kind === "create" ? "first-wins" : "overwrites";
    const { span, cell } = write.effect;
    return [{ kind: "not-a-join", handler: write.handler.handler.name, span, cell, why, other: other.effect.span }];
  });
}

function nameUpdate({ update, effect, handler }: ClassifiedWrite): string | undefined {
  const { keys } = effect.cell;
  switch (update.kind) {
    case "create":
    case "value":
      return `value ${nameBy(handler.handler, update.value, keys)}${nameAssumptions(handler.handler, [update.value], keys)}`;
    case "count":
      return `count from ${update.from}`;
    case "element":
    case "max":
      return update.kind;
    case "nothing":
    case "delete":
    case "blocker":
      return undefined;
  }
}
