/**
 * Collects the handlers of a component with their writes classified, and decides which write may change the result of
 * which test. The proof that the order of messages does not matter requires every such write to be followed by that
 * test.
 *
 *     @On() vote(m: { voter: string }) {
 *       this.voters.add(m.voter);
 *       if (this.voters.size >= 2 && !this.told) { this.told = true; this.log.noted({ id: "quorum" }); }
 *     }
 *
 * This handler beside it is accepted, because its write cannot change `voters.size`:
 *
 *     @On() watch(m: { id: string }) { this.seen.add(m.id); }
 *
 * This one is refused, because its write may complete the quorum unnoticed:
 *
 *     @On() appoint(m: { id: string }) { this.voters.add(m.id); }
 */
import { lookUp } from "../../model/lookUp.ts";
import type { Effect } from "../../model/effect.ts";
import type { Exact } from "../../model/exact.ts";
import type { Role } from "../../model/protocol.ts";
import { cellsRead, mayOverlap, sameTerm, type Cell, type Term } from "../../model/term.ts";
import { classifyWrite, elementsOf, isContainerTerm, type ClassifiedWrite } from "./joins.ts";
import { monotoneStateOf } from "./monotoneState.ts";
import { isInside, isStrictlyInside, locationOf, meaningOf, sameLocation, shapeAt } from "./terms/locations.ts";
import type { ParkingKey } from "./orderBlocker.ts";
import { cellsTested, type MonotoneState, type TestedCell } from "./monotoneGuards.ts";
import { isWrite, viewHandler, type EffectView, type GuardView, type HandlerView, isAmong } from "./views.ts";
import { termsOf } from "../footprints/inferFootprints.ts";
import { isRanging } from "./terms/ranges.ts";
import { isSameCell } from "./terms/normaliseTerms.ts";

export interface ComponentView {
  readonly role: Role;
  readonly handlers: readonly HandlerView[];
  readonly writes: readonly ClassifiedWrite[];
  readonly monotoneState: MonotoneState;
}

export function viewComponent(role: Exact<Role>, parks: { readonly [handler: string]: ParkingKey }): ComponentView {
  const meaning = meaningOf(role);
  const handlers = role.handlers.map((handler) =>
    viewHandler(handler, { meaning, parking: lookUp(parks, handler.name) }),
  );
  const writes = handlers.flatMap(({ effects }) =>
    effects
      .filter(isWrite)
      .map((view) => classifyWrite(role, view, meaning))
      .map(withoutRepeatedCreation),
  );
  return { role, handlers, writes, monotoneState: monotoneStateOf(role, writes, meaning) };
}

/** Reclassifies a write that creates an entry if it is absent, when the activation has certainly done so already. */
function withoutRepeatedCreation(write: ClassifiedWrite, i: number, all: readonly ClassifiedWrite[]): ClassifiedWrite {
  if (write.effect.operation !== "putIfAbsent") return write;
  const earlier = all.slice(0, i).filter(({ effect }) => effect.cell.field === write.effect.cell.field);
  const mayRemoveEntry = earlier.some(({ update }) => update.kind === "delete" || update.kind === "blocker");
  if (mayRemoveEntry) return write;
  const isRepeated = earlier.some(({ effect, update }) => {
    const createsIfAbsent = update.kind === "create" && effect.operation === "putIfAbsent";
    return createsIfAbsent && isSameCell(effect.cell, write.effect.cell) && happensWhenever(effect, write.effect);
  });
  return isRepeated ? { ...write, update: { kind: "nothing" } } : write;
}

/** Tests whether every condition and loop around `effect` also encloses `other`. */
function happensWhenever({ guard, iterations = [] }: Effect, other: Effect): boolean {
  return (
    guard.every((condition) => isAmong(condition, other.guard)) &&
    iterations.every((loop) => other.iterations?.includes(loop) === true)
  );
}

/** Lists the cells that an effect depends on through parking, guards or operands. */
export function cellsTouched(component: ComponentView, { effect, guards, handler }: EffectView): readonly Cell[] {
  const { parking } = handler;
  const tested = guards.flatMap(({ formula }) => cellsTested(formula, component.monotoneState.meaning));
  const inOperands = termsOf({ ...effect, guard: [] }).flatMap(cellsRead);
  if (parking === undefined) return [...tested, ...inOperands];
  const awaited: Cell = { field: parking.field, keys: [parking.key], aspect: "has" };
  return [awaited, ...tested, ...inOperands];
}

/** Tests whether a write other than a deletion may change the result of reading a cell. */
export function mayChange(component: ComponentView, write: ClassifiedWrite, tested: Cell): boolean {
  const { update } = write;
  if (update.kind === "nothing" || update.kind === "delete") return false;
  const at = locationOf(component.role, write.effect.cell);
  const here = locationOf(component.role, tested);
  if (!mayOverlap(write.effect.cell, tested)) return false;
  const isCreatedWith = (path: readonly string[]): boolean => {
    if (update.kind !== "create" && update.kind !== "value") return false;
    return isStrictlyInside(path, at) && hasInside(update.value, path.slice(at.length));
  };
  switch (tested.aspect) {
    case "has":
      if (sameLocation(at, here) || isCreatedWith(here)) return true;
      // A `Tally` entry exists as soon as it has an element.
      return isTally(component.role, tested) && sameLocation(at, [...here, "*"]);
    case "size":
      return sameLocation(at, [...here, "*"]) || isCreatedWith([...here, "*"]);
    case "value":
      // Writing an enclosing object also sets the values inside it.
      return isInside(here, at);
    case "entries":
    case "order":
      return isInside(here, at) || isInside(at, here);
  }
}

/** Tests whether a written value may have a container, or an element of one, at the given path. */
function hasInside(value: Term, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined) return isContainerTerm(value);
  if (value.kind === "literal") return false;
  if (value.kind !== "record") return (elementsOf(value) ?? [value]).length > 0;
  const part = lookUp(value.fields, name.slice(1));
  return part === undefined ? value.spreads.length > 0 || name === "*" : hasInside(part, rest);
}

function isTally(role: Role, { field, keys }: Cell): boolean {
  const around = shapeAt(role, { field, keys: keys.slice(0, -1) });
  return around?.kind === "map" && around.lattice === "Tally";
}

/**
 * Tests whether the tested keys cover the written keys in this activation, up to the length of the shorter list.
 *
 * @param coversAll Tests whether a key takes every value that matters.
 */
export function isTestedAt(tested: readonly Term[], written: readonly Term[], coversAll = isRanging): boolean {
  return tested.every((key, i) => {
    const other = written[i];
    return other === undefined || sameTerm(key, other) || coversAll(key);
  });
}

/**
 * Tests whether a guard of a handler is one of `others`. The same test before and after a write that may change its
 * result is two guards.
 */
export function isSharedGuard(
  component: ComponentView,
  handler: HandlerView,
  guard: GuardView,
  others: readonly GuardView[],
): boolean {
  const countChangesBefore = (cell: TestedCell): number => {
    const effectsBeforeRead = handler.after(cell.observed ?? cell);
    const earlier = component.writes.filter(
      (write) => write.handler === handler && write.effect.id < effectsBeforeRead,
    );
    const ofField = earlier.filter(({ effect }) => effect.cell.field === cell.field);
    return ofField.filter((write) => write.update.kind === "delete" || mayChange(component, write, cell)).length;
  };
  const changesBefore = ({ formula }: GuardView): string =>
    cellsTested(formula, component.monotoneState.meaning).map(countChangesBefore).join();
  return others.some(
    (other) => other === guard || (other.name === guard.name && changesBefore(other) === changesBefore(guard)),
  );
}

/** Returns the guards of an effect as written, including those that write classification absorbs into a join. */
export function writtenGuards({ handler, effect }: EffectView): readonly GuardView[] {
  return handler.effects.find((view) => view.effect === effect)?.guards ?? [];
}
