/** The guards of an effect, classified by how they depend on state. */
import { findStateField, type Handler } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import { cellsRead, sameTerm, type Cell } from "../../model/term.ts";
import { cellsTouched, writtenGuards, type ComponentView, mayChange } from "./component.ts";
import { countOf, increasesByOne, mayMatchInitially, outlivesMark } from "./counting.ts";
import { absentCell, termsIn } from "./terms/formula.ts";
import { isPresenceOf, type ClassifiedWrite } from "./joins.ts";
import { isInside, isOptional, locationOf, sameLocation } from "./terms/locations.ts";
import { findMark, isMarkFor, isMarking, withoutTestOf, type Once } from "./marks.ts";
import { isSamePlace } from "./terms/normaliseTerms.ts";
import { isOfKey, nameBy, withoutAssumptions, withoutIdentity } from "./keyDetermined.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { exactSize, isMonotoneGuard, type MonotoneState, cellsTested } from "./monotoneGuards.ts";
import { impliedBy, isWrite, type EffectView, type GuardView } from "./views.ts";

export interface ControlDependence {
  /** Guards that stay true once they are true. */
  readonly monotone: readonly GuardView[];
  /** Exact thresholds, which hold for one activation per key or until the next element arrives. */
  readonly exact: readonly GuardView[];
  readonly once: Once | undefined;
  /** Guards that only select activations: conditions on the message, and absence tests that skip redundant work. */
  readonly filters: readonly GuardView[];
  readonly blocker: OrderBlocker | undefined;
}

export function controlDependenceOf(component: ComponentView, item: EffectView): ControlDependence {
  const monotoneState: MonotoneState = {
    ...component.monotoneState,
    missing: (cell, present) =>
      isDefinitelyPresent(component, item, cell) ? undefined : component.monotoneState.missing(cell, present),
  };
  const monotone: GuardView[] = [];
  const exact: GuardView[] = [];
  const skipped: { readonly guard: GuardView; readonly cell: Cell; readonly mark: ClassifiedWrite }[] = [];
  const filters: GuardView[] = [];
  let once: Once | undefined;
  const own = component.writes.find(({ effect }) => effect === item.effect);
  if (own !== undefined && isMarking(own)) once = { keys: own.effect.cell.keys, mark: own };
  const done = (blocker?: OrderBlocker): ControlDependence => ({ monotone, exact, once, filters, blocker });
  const guards = item.guards.filter((guard) => !isEnsured(component, item, guard));
  for (const guard of guards) {
    const { formula } = guard;
    const absent = absentCell(formula);
    if (!guard.readsState) filters.push(guard);
    else if (isMonotoneGuard(formula, monotoneState)) monotone.push(guard);
    else if (exactSize(formula, monotoneState) !== undefined) exact.push(guard);
    else if (absent === undefined) return done(notMonotone(item, guard));
    else {
      const mark = findMark(component, item, absent);
      if (mark === undefined) {
        if (!isWrite(item) || !isDead(component, item, absent)) return done(notMonotone(item, guard));
        filters.push(guard);
      } else if (once === undefined && isMarkFor(component, mark, item, withoutTestOf(guards, absent), absent.keys)) {
        once = { keys: absent.keys, mark };
      } else skipped.push({ guard, cell: absent, mark });
    }
  }
  for (const { guard, cell, mark } of skipped) {
    // Skipping a duplicate element is safe if it would only repeat the test that was made when the element first
    // arrived.
    const tested = [...monotone, ...exact].flatMap(({ formula }) => cellsTested(formula, monotoneState.meaning));
    const wasTested = (write: ClassifiedWrite): boolean =>
      write === mark || !mayChange(component, write, cell) || tested.some((one) => mayChange(component, write, one));
    const isOfElement = ({ formula, readsState }: GuardView): boolean =>
      (readsState ? cellsTested(formula, monotoneState.meaning).flatMap(({ keys }) => keys) : termsIn(formula)).every(
        (term) => isOfKey(item.handler.handler, term, cell.keys, mark.effect.iterations),
      );
    const isRepeated =
      mark.effect.operation === "add" &&
      component.writes.every(wasTested) &&
      !component.writes.some(
        (write) =>
          write.handler === item.handler &&
          write.effect.id < item.handler.after(cell) &&
          write.update.kind === "element" &&
          mayChange(component, write, cell),
      ) &&
      guards.every((one) => impliedBy([one], writtenGuards(mark)) || isOfElement(one));
    if (!isRepeated) return done(notMonotone(item, guard));
    // Each size of the element's own set is seen once after an addition. A new element need not change the size of any
    // other.
    const set = { field: cell.field, keys: cell.keys.slice(0, -1) };
    const isNewSize = (one: Cell): boolean => isSamePlace(one, set) && mark.effect.id < item.handler.after(one);
    once ??= exact.length > 0 && tested.every(isNewSize) ? { keys: set.keys, mark } : undefined;
    const keys = once?.keys;
    if (
      keys === undefined ||
      !keys.every((key) => isOfKey(item.handler.handler, key, cell.keys, mark.effect.iterations))
    )
      return done(notMonotone(item, guard));
    filters.push(guard);
  }
  const [first, ...others] = exact;
  if (first !== undefined) {
    once ??= countOf(component, item, guards, first);
    if (once === undefined || others.length > 0 || monotone.length > 0 || !increasesByOne(component, item, first))
      return done(notMonotone(item, first));
    const accompanies = (write: ClassifiedWrite): boolean =>
      impliedBy(
        write.guards.filter((guard) => !isEnsured(component, write, guard)),
        writtenGuards(item),
      );
    if (mayMatchInitially(component, item, first, accompanies) || outlivesMark(component, first, once))
      return done(notMonotone(item, first));
  }
  return done();
}

function notMonotone(item: EffectView, { formula, span }: GuardView): OrderBlocker {
  const [term] = termsIn(formula);
  const negated = absentCell(formula) !== undefined;
  // The operands of `&&` share the span of their condition, and only one of them is at fault. A comparison has no span
  // of its own.
  const isOperand = item.guards.some((other) => other.span === span && other.formula !== formula);
  const cells = termsIn(formula).flatMap(cellsRead);
  const read = item.effect.reads.find(
    (one) => contains(span, one.span) && cells.some((cell) => isSamePlace(cell, one.cell)),
  );
  return {
    kind: "not-monotone",
    handler: item.handler.handler.name,
    span: negated && isOperand && read?.cell.aspect === "has" ? read.span : span,
    condition: term ?? { kind: "literal", value: true },
    negated,
    other: item.effect.span,
  };
}

/** Tests whether a presence guard is redundant, because this activation creates the entry if it is absent. */
function isEnsured(component: ComponentView, item: EffectView, { formula }: GuardView): boolean {
  if (formula.kind !== "test" || formula.test.kind !== "present" || formula.test.negated) return false;
  const tested = formula.test.observed ?? formula.test.cell;
  return component.writes.some(({ handler, effect, update, guards }) => {
    if (handler !== item.handler || update.kind !== "create" || !isPresenceOf(formula, effect.cell)) return false;
    if (!impliedBy(guards, item.guards)) return false;
    if (handler.after(tested) > effect.id) return true;
    // Otherwise the entry is created with this element in it, on another branch or by `get(k) ?? new Set([x])`.
    if (!isWrite(item) || item.effect.operation !== "add") return false;
    const { field, keys } = item.effect.cell;
    const element = keys.at(-1);
    const made = update.elements ?? [];
    return (
      isSamePlace({ field, keys: keys.slice(0, -1) }, effect.cell) &&
      made.some((one) => element !== undefined && sameTerm(one, element))
    );
  });
}

/**
 * Tests whether a cell must be present when it is read. This holds if the activation has tested for or written the
 * cell, or an entry that always contains it.
 */
function isDefinitelyPresent(component: ComponentView, item: EffectView, cell: Cell): boolean {
  const { handler } = item;
  const { parking } = handler;
  const guards = writtenGuards(item);
  const isPresent = (place: Pick<Cell, "field" | "keys">): boolean =>
    (parking !== undefined && isSamePlace({ field: parking.field, keys: [parking.key] }, place)) ||
    guards.some(({ formula }) => isPresenceOf(formula, place)) ||
    component.writes.some((write) => {
      const { field, keys } = write.effect.cell;
      return (
        write.handler === handler &&
        write.update.kind !== "delete" &&
        isSamePlace({ field, keys: keys.slice(0, place.keys.length) }, place) &&
        handler.after(cell) > write.effect.id &&
        impliedBy(write.guards, guards)
      );
    });
  const entry = locationOf(component.role, cell).lastIndexOf("*");
  return (
    isPresent(cell) ||
    (entry > 0 &&
      !isOptional(component.role, cell) &&
      isPresent({ field: cell.field, keys: cell.keys.slice(0, entry) }))
  );
}

/**
 * Tests whether the location that `item` writes is dead once the tombstone `cell` is present, because every access to
 * it is guarded by the tombstone's absence. Skipping later writes to it, or deleting it, is then unobservable.
 */
export function isDead(component: ComponentView, item: EffectView, cell: Cell): boolean {
  if (!isWrite(item)) return false;
  const { role } = component;
  const written = item.effect.cell;
  const isDurable = ({ field }: Cell): boolean => findStateField(role, field)?.durable === true;
  // A restart would lose the tombstone, and expose the writes that happened to precede it.
  if (isDurable(written) && !isDurable(cell)) return false;
  const here = locationOf(role, written);
  const isDeletion = item.effect.operation === "delete";
  const positionsIn = (handler: Handler): readonly number[] =>
    cell.keys.map((key) => written.keys.findIndex((other) => isOfKey(handler, key, [other], item.effect.iterations)));
  if (positionsIn(item.handler.handler).includes(-1)) return false;
  const touches = (one: Pick<Cell, "field" | "keys">, size: boolean): boolean => {
    const at = size ? [...locationOf(role, one), "*"] : locationOf(role, one);
    return isDeletion ? isInside(at, here) || isInside(here, at) : sameLocation(at, here);
  };
  const write = component.writes.find(({ effect }) => effect === item.effect);
  return component.handlers.every(({ effects }) =>
    effects.every((view) => {
      const own = isWrite(view) ? [view.effect.cell] : [];
      const tested = cellsTouched(component, view);
      const found = [
        ...own.filter((one) => touches(one, false)),
        ...tested.filter(
          (one) => touches(one, one.aspect === "size") || (write !== undefined && mayChange(component, write, one)),
        ),
        ...tested.filter(
          (one) => (one.aspect === "order" || one.aspect === "entries") && isInside(here, locationOf(role, one)),
        ),
      ];
      // `@Determines` relates the two keys only in the messages of one handler.
      const isOwn = view.handler.handler.nameSpan === item.handler.handler.nameSpan;
      const known = (handler: Handler): Handler => (isOwn ? withoutIdentity : withoutAssumptions)(handler);
      const positions = positionsIn(known(item.handler.handler));
      return found.every((one) =>
        view.guards.some(({ formula }) => {
          const absent = absentCell(formula);
          return (
            absent !== undefined &&
            sameLocation(locationOf(role, absent), locationOf(role, cell)) &&
            absent.keys.every((key, i) => {
              const other = one.keys[positions[i] ?? -1];
              const [marked, at] = [cell.keys[i], written.keys[positions[i] ?? -1]];
              // Both accesses must derive the tombstone from their key in the same way.
              return (
                other !== undefined &&
                marked !== undefined &&
                at !== undefined &&
                isOfKey(known(view.handler.handler), key, [other], view.effect.iterations) &&
                nameBy(view.handler.handler, key, [other]) === nameBy(item.handler.handler, marked, [at])
              );
            })
          );
        }),
      );
    }),
  );
}

/** Returns the span of the first guard that reads state, for diagnostics. */
export function placeOf(guards: readonly GuardView[], otherwise: Span): Span {
  return guards.find(({ readsState }) => readsState)?.span ?? otherwise;
}
