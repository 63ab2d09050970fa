/**
 * Decides whether a write is a join: an update that leaves the same state whatever the order of the messages.
 *
 * Accepted, because a set ends up with the same elements, and each id always gets the same name:
 *
 *     @On() put(m: { id: string }) { this.seen.add(m.id); this.names.set(m.id, m.id.toUpperCase()); }
 *
 * Refused, because the last name to arrive wins:
 *
 *     @On() put(m: { id: string; name: string }) { this.names.set(m.id, m.name); }
 */
import { comprehensionOf, sortOf } from "../../model/comprehension.ts";
import type { Exact } from "../../model/exact.ts";
import type { WriteEffect } from "../../model/effect.ts";
import { writesIn, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { cellsRead, sameTerm, subterms, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { conjuncts, isAbsenceOf, type CellMeaning, type Formula } from "./terms/formula.ts";
import { isOutdated } from "./isOutdated.ts";
import { inheritsEntries } from "./terms/initialValues.ts";
import {
  mayBeNullish,
  initiallyPresent,
  isInside,
  isStrictlyInside,
  locationOf,
  sameLocation,
  shapeAt,
  valuesAt,
} from "./terms/locations.ts";
import { defaultsIn, isStoredValue } from "./terms/storedValue.ts";
import { isSameCell, isUndefined, isWithinCell, nameTerm, simplify, type CellAddress } from "./terms/normaliseTerms.ts";
import { isDeterminedBy, nameAssumptions, nameBy } from "./keyDetermined.ts";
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

/** Tests whether an update leaves its cell present, so that it can serve as a mark. */
export function makesPresent({ kind }: LatticeUpdate): boolean {
  return kind === "element" || kind === "value" || kind === "create";
}

export function classifyWrite(role: Exact<Role>, view: WriteView, meaning: CellMeaning): ClassifiedWrite {
  const { cell, operation } = view.effect;
  const guards = view.guards.filter((guard) => !isAbsenceOf(guard.formula, cell));
  const isIfAbsent = operation === "putIfAbsent" || guards.length < view.guards.length;
  const write: PendingWrite = { role, view, guards, isIfAbsent };
  // A container whose keys may be objects has no shape. Each forward would bring a copy, which is another key.
  const untypedKeys = cell.keys.filter(
    (_, i) => shapeAt(role, { field: cell.field, keys: cell.keys.slice(0, i + 1) }) === undefined,
  );
  const object = untypedKeys.flatMap((key) => termsWithin(key)).find((term) => term.kind === "opaque");
  if (object !== undefined)
    return refuse(write, { kind: "opaque", ...siteOf(write), why: object.why, other: undefined });
  switch (operation) {
    case "add":
      return classify(write, { kind: "element" });
    case "max": {
      // A register ranks tuples, and values of different types, in another way than `>=` does.
      const shape = shapeAt(role, cell);
      return classify(write, { kind: "max", rises: shape?.kind === "scalar" && shape.gives !== undefined });
    }
    case "append":
      return refuseAsNoJoin(write, "appends");
    case "delete":
    case "clear":
      return classify(write, { kind: "delete" }, view.guards);
    case "increment":
      return classifyIncrement(write, view.effect.value, [], guards);
    case "set":
    case "putIfAbsent": {
      const classified = classifyAssignment(write, meaning);
      return usesStaleRead(view, classified.update) ? refuseAsNoJoin(write, "overwrites") : classified;
    }
  }
}

/** A write that is being classified. */
interface PendingWrite {
  readonly role: Role;
  readonly view: WriteView;
  /** The guards other than a test that the written cell is absent. */
  readonly guards: readonly GuardView[];
  /** The write happens only while its cell is absent. */
  readonly isIfAbsent: boolean;
}

function classify(write: PendingWrite, update: LatticeUpdate, guards = write.guards): ClassifiedWrite {
  return { ...write.view, update, guards };
}

function refuse(write: PendingWrite, blocker: OrderBlocker): ClassifiedWrite {
  return classify(write, { kind: "blocker", blocker });
}

function refuseAsNoJoin(
  write: PendingWrite,
  why: Extract<OrderBlocker, { kind: "not-a-join" }>["why"],
): ClassifiedWrite {
  const other = otherWrite(write.role, write.view.effect);
  return refuse(write, { kind: "not-a-join", ...siteOf(write), why, other });
}

function siteOf({ view: { handler, effect } }: PendingWrite): { handler: string; span: Span; cell: Cell } {
  return { handler: handler.handler.name, span: effect.span, cell: effect.cell };
}

/** @param defaults The values that stand in for the counter while it is missing. */
function classifyIncrement(
  write: PendingWrite,
  amount: Term | undefined,
  defaults: readonly Term[],
  guards: readonly GuardView[],
): ClassifiedWrite {
  const { role, view } = write;
  const by = amount?.kind === "literal" ? amount.value : undefined;
  // Floating-point addition and string concatenation depend on order.
  const isPositiveInteger = typeof by === "number" && Number.isInteger(by) && by > 0;
  const shape = shapeAt(role, view.effect.cell);
  const holdsNumber = shape?.kind === "scalar" && shape.gives === "number";
  if (!isPositiveInteger || !holdsNumber) return refuse(write, { kind: "counts", ...siteOf(write), other: undefined });
  if (write.isIfAbsent) return refuseAsNoJoin(write, "first-wins");
  const from = defaults.map((term) => nameTerm(term, [])).join();
  return classify(write, { kind: "count", by, from }, guards);
}

function classifyAssignment(write: PendingWrite, meaning: CellMeaning): ClassifiedWrite {
  const { role, view } = write;
  const { effect, handler } = view;
  const { cell, span } = effect;
  // Writing back a cell that is absent creates it without a value.
  const mayHoldNothing = cell.keys.length > 0 && mayBeNullish(shapeAt(role, cell));
  const isEntry = locationOf(role, cell).at(-1) === "*";
  const { value, tests, isWriteBack } = withoutCurrentValue(effect, isEntry || mayHoldNothing, meaning);
  if (value === undefined) {
    const mayCreate = mayHoldNothing && !view.guards.some(({ formula }) => isPresenceOf(formula, cell));
    return mayCreate ? refuseAsNoJoin(write, "overwrites") : classify(write, { kind: "nothing" });
  }
  // `n = ok ? n + 1 : n` is equivalent to `if (ok) n = n + 1`.
  const guardsWith = (formulas: readonly Formula[]): readonly GuardView[] => [
    ...write.guards,
    ...formulas.map((formula) => guardOf(handler.handler, formula, span)),
  ];
  const amount = addedTo(value, cell);
  if (amount !== undefined && !isWriteBack)
    return classifyIncrement(write, amount, defaultsIn(value, cell), guardsWith(tests));

  const reads = cellsRead(value);
  const copied = reads.some((read) => isSameCell(read, cell)) ? comprehensionOf(value) : undefined;
  if (copied !== undefined) return refuseAsNoJoin(write, copied.kind === "array" ? "appends" : "copies");
  const [source] = reads;
  if (source !== undefined) {
    const other = effect.reads.find((access) => access.cell === source)?.span ?? span;
    return refuse(write, { kind: "state-in-output", ...siteOf(write), cell: source, in: "value", other });
  }

  const otherTests = tests.filter((test) => !isAbsenceOf(test, cell));
  const ifAbsent = write.isIfAbsent || isWriteBack || otherTests.length < tests.length;
  return classifyStatelessValue(write, { value, ifAbsent, isWriteBack, guards: guardsWith(otherTests) });
}

/** An assignment of a value that reads no state. */
interface StatelessAssignment {
  readonly value: Term;
  /** A guard, or a choice in the written term, keeps the cell as it is unless it is absent. */
  readonly ifAbsent: boolean;
  /** The written term is `current ?? value`. */
  readonly isWriteBack: boolean;
  readonly guards: readonly GuardView[];
}

function classifyStatelessValue(write: PendingWrite, assignment: StatelessAssignment): ClassifiedWrite {
  const { role, view } = write;
  const { cell, operation, iterations } = view.effect;
  const { value, ifAbsent, isWriteBack, guards } = assignment;
  const elements = elementsOf(value);
  if (elements !== undefined) {
    if (!ifAbsent) return refuseAsNoJoin(write, "overwrites");
    if (!elements.every((element) => isAddedAnyway(view, element, guards))) return refuseAsNoJoin(write, "first-wins");
    return classify(write, { kind: "create", value: EMPTY, elements }, guards);
  }
  if (!isDeterminedBy(view.handler.handler, value, cell.keys, iterations) || isUndefined(value))
    return refuseAsNoJoin(write, ifAbsent ? "first-wins" : "overwrites");
  // A copy of a list has the term of the original, so only a write inside it reveals that it is a container.
  const isChangedInside = hasNestedWrites(role, cell);
  if (ifAbsent && (isContainerTerm(value) || isChangedInside))
    return classify(write, { kind: "create", value }, guards);

  const location = locationOf(role, cell);
  // For a property, "absent" may mean only that it does not have this value yet.
  const onlyCreatesEntry = ifAbsent && location.at(-1) === "*";
  const keepsInitial = operation === "putIfAbsent" || isWriteBack || onlyCreatesEntry;
  const mayStartOtherwise =
    inheritsEntries(role, location) || initiallyPresent(role, location).some((start) => !sameTerm(start, value));
  const replacesInitial = !keepsInitial && mayStartOtherwise;
  // Replacing anything but a scalar discards its contents, so a threshold on them could become false.
  const mayHaveContents = replacesInitial || isChangedInside || isWrittenWithEnclosing(role, cell);
  const isScalar = shapeAt(role, cell)?.kind === "scalar";
  if (!isScalar && !ifAbsent && mayHaveContents) return refuseAsNoJoin(write, "overwrites");
  return classify(write, { kind: "value", value, replacesInitial }, guards);
}

/**
 * Tests whether a write depends on a stale read of its own cell. Stale guards are harmless if the write always stores
 * the same value.
 */
function usesStaleRead({ handler, effect }: WriteView, update: LatticeUpdate): boolean {
  if (update.kind === "blocker") return false;
  const used = update.kind === "value" ? [] : effect.guard.map(({ term }) => term);
  if (effect.value !== undefined) used.push(effect.value);
  return used.flatMap(cellsRead).some((read) => isWithinCell(read, effect.cell) && isOutdated(handler, read, effect));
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
function withoutCurrentValue(
  { cell, value: given, span }: WriteEffect,
  isEntry: boolean,
  meaning: CellMeaning,
): { readonly value: Term | undefined; readonly tests: readonly Formula[]; readonly isWriteBack: boolean } {
  const value = given === undefined ? undefined : simplify(given);
  const isCurrent = (term: Term | undefined): boolean =>
    term?.kind === "read" && term.cell.aspect === "value" && isSameCell(term.cell, cell);
  if (value === undefined || isCurrent(value)) return { value: undefined, tests: [], isWriteBack: true };
  const [first, second, third] = value.kind === "pure" ? value.args : [];
  const name = value.kind === "pure" ? value.op : undefined;
  if (name === "??" && isCurrent(first)) return { value: second, tests: [], isWriteBack: true };
  const mayKeepCurrent = isCurrent(second) || isCurrent(third);
  if (name === "?:" && first !== undefined && mayKeepCurrent) {
    const tests = conjuncts({ term: first, negated: isCurrent(second), span }, meaning);
    // Writing back an absent entry would create an entry without a value.
    if (!isEntry || tests.every((test) => holdsWhileAbsent(test, cell)))
      return { value: isCurrent(second) ? third : second, tests, isWriteBack: false };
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
  const added = { field: cell.field, keys: [...cell.keys, element] };
  return view.handler.effects.filter(isWrite).some((other) => {
    if (other.effect.operation !== "add" || !isSameCell(other.effect.cell, added)) return false;
    const conditions = other.guards.filter(({ formula }) => !isPresenceOf(formula, cell));
    return impliedBy(conditions, guards);
  });
}

export function isPresenceOf(formula: Formula, cell: CellAddress): boolean {
  if (formula.kind !== "test" || formula.test.kind !== "present" || formula.test.negated) return false;
  return isSameCell(formula.test.cell, cell);
}

/** Returns the amount that `value` adds to the cell's current value, as in `x + 1`. Any subtraction yields -1. */
function addedTo(value: Term, cell: Cell): Term | undefined {
  if (value.kind !== "pure" || (value.op !== "+" && value.op !== "-")) return undefined;
  const [first, second] = value.args;
  if (first === undefined || second === undefined) return undefined;
  const isCurrent = (term: Term): boolean => isStoredValue(term, cell);
  if (value.op === "-") return isCurrent(first) ? { kind: "literal", value: -1 } : undefined;
  if (isCurrent(first)) return second;
  return isCurrent(second) ? first : undefined;
}

function hasNestedWrites(role: Role, cell: Cell): boolean {
  const whole = locationOf(role, cell);
  return role.handlers.flatMap(writesIn).some((effect) => isStrictlyInside(locationOf(role, effect.cell), whole));
}

/** Tests whether the write of an enclosing object may give the cell a value. */
function isWrittenWithEnclosing(role: Role, cell: Cell): boolean {
  const here = locationOf(role, cell);
  return role.handlers.flatMap(writesIn).some((effect) => {
    const at = locationOf(role, effect.cell);
    if (!isStrictlyInside(here, at)) return false;
    return !valuesAt(effect.value && simplify(effect.value), here.slice(at.length)).every(isUndefined);
  });
}

function otherWrite(role: Role, effect: WriteEffect): OrderBlocker["other"] {
  const here = locationOf(role, effect.cell);
  const others = role.handlers.flatMap(writesIn).filter((write) => write !== effect);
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
    const other = writes.slice(0, i).find((earlier) => {
      const there = locationOf(role, earlier.effect.cell);
      if (sameLocation(there, here)) return (nameUpdate(earlier) ?? name) !== name;
      // A write inside the value of a register would change which candidates the register accepts.
      if (isInside(there, here)) return write.update.kind === "max" && nameUpdate(earlier) !== undefined;
      return isInside(here, there) && earlier.update.kind === "max";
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
