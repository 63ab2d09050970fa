/** How state steers an effect: what has to have grown, what makes it happen once, what has been skipped since. */
import type { Handler } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { sameTerm, type Cell } from "../../model/term.ts";
import { cellsTouched, writtenGuards, type ComponentView } from "./component.ts";
import { countOf, growsByOne } from "./counting.ts";
import { termsIn } from "./terms/formula.ts";
import { elementsOf, isPresenceOf, type ClassifiedWrite } from "./joins.ts";
import { isInside, isOptional, locationOf, sameLocation } from "./terms/locations.ts";
import { absentCell, findMark, isMarkFor, isMarking, withoutTestOf, type Once } from "./marks.ts";
import { isSamePlace } from "./terms/normaliseTerms.ts";
import { isOfKey, withoutAssumptions } from "./keyDetermined.ts";
import type { OrderBlocker } from "./orderBlocker.ts";
import { exactSize, isMonotoneGuard, type MonotoneState } from "./monotoneGuards.ts";
import { impliedBy, isWrite, type EffectView, type Guard } from "./views.ts";

export interface Steering {
  /** Tests that stay true. */
  readonly up: readonly Guard[];
  /** Tests that hold for one activation of each key, or as long as nothing else comes. */
  readonly exact: readonly Guard[];
  readonly once: Once | undefined;
  /** What else the activation has to be like. */
  readonly filters: readonly Guard[];
  readonly blocker: OrderBlocker | undefined;
}

export function steeringOf(component: ComponentView, item: EffectView): Steering {
  const growing: MonotoneState = {
    ...component.growing,
    missing: (cell) => (isCertain(component, item, cell) ? undefined : component.growing.missing(cell)),
  };
  const up: Guard[] = [];
  const exact: Guard[] = [];
  const skipped: { readonly guard: Guard; readonly cell: Cell; readonly mark: ClassifiedWrite }[] = [];
  const filters: Guard[] = [];
  let once: Once | undefined;
  const own = component.writes.find(({ effect }) => effect === item.effect);
  if (own !== undefined && isMarking(own)) once = { keys: own.effect.cell.keys, mark: own };
  const done = (blocker?: OrderBlocker): Steering => ({ up, exact, once, filters, blocker });
  const guards = item.guards.filter((guard) => !isEnsured(component, item, guard));
  for (const guard of guards) {
    const { formula } = guard;
    const absent = absentCell(formula);
    if (!guard.readsState) filters.push(guard);
    else if (isMonotoneGuard(formula, growing)) up.push(guard);
    else if (exactSize(formula, growing) !== undefined) exact.push(guard);
    else if (absent === undefined) return done(notMonotone(item, guard));
    else {
      const mark = findMark(component, item, absent);
      if (mark === undefined) {
        if (!isWrite(item) || !isDead(component, item, absent)) return done(notMonotone(item, guard));
        filters.push(guard);
      } else if (once === undefined && isMarkFor(mark, item, withoutTestOf(guards, absent), absent.keys)) {
        once = { keys: absent.keys, mark };
      } else skipped.push({ guard, cell: absent, mark });
    }
  }
  for (const { guard, cell, mark } of skipped) {
    // The activations that are skipped would ask again for what was asked when the element came.
    const isNew = mark.effect.operation === "add";
    if (!isNew) return done(notMonotone(item, guard));
    once ??= exact.length > 0 ? { keys: cell.keys.slice(0, -1), mark } : undefined;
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
    if (once === undefined || others.length > 0 || up.length > 0 || !growsByOne(component, item, first))
      return done(notMonotone(item, first));
  }
  return done();
}

function notMonotone(item: EffectView, { formula, span }: Guard): OrderBlocker {
  const [term] = termsIn(formula);
  const negated = absentCell(formula) !== undefined;
  return {
    kind: "not-monotone",
    handler: item.handler.handler.name,
    span,
    condition: term ?? { kind: "literal", value: true },
    negated,
    other: item.effect.span,
  };
}

/** Whether an entry is certainly there, because this activation has made it if it was not. */
function isEnsured(component: ComponentView, item: EffectView, { formula }: Guard): boolean {
  return component.writes.some(({ handler, effect, growth, guards }) => {
    if (handler !== item.handler || growth.kind !== "create" || !isPresenceOf(formula, effect.cell)) return false;
    if (!impliedBy(guards, item.guards)) return false;
    if (formula.kind !== "test" || formula.test.kind !== "present") return false;
    if (handler.after(formula.test.observed ?? formula.test.cell) > effect.id) return true;
    // The other branch makes the entry, with this element in it.
    if (!isWrite(item) || item.effect.operation !== "add") return false;
    const { field, keys } = item.effect.cell;
    const element = keys.at(-1);
    const made = effect.value === undefined ? [] : (elementsOf(effect.value) ?? []);
    return (
      isSamePlace({ field, keys: keys.slice(0, -1) }, effect.cell) &&
      made.some((one) => element !== undefined && sameTerm(one, element))
    );
  });
}

/**
 * Whether there is something at a cell when it is read: this activation has asked for it, or has put it there, or for the entry
 * that it always is a part of.
 */
function isCertain(component: ComponentView, item: EffectView, cell: Cell): boolean {
  const { handler } = item;
  const { parking } = handler;
  const guards = writtenGuards(item);
  const isThere = (place: Pick<Cell, "field" | "keys">): boolean =>
    (parking !== undefined && isSamePlace({ field: parking.field, keys: [parking.key] }, place)) ||
    guards.some(({ formula }) => isPresenceOf(formula, place)) ||
    component.writes.some((write) => {
      const { field, keys } = write.effect.cell;
      return (
        write.handler === handler &&
        write.growth.kind !== "delete" &&
        isSamePlace({ field, keys: keys.slice(0, place.keys.length) }, place) &&
        handler.after(cell) > write.effect.id &&
        // Nothing may have become the maximum.
        impliedBy(write.growth.kind === "max" ? [...writtenGuards(write), ...write.guards] : write.guards, guards)
      );
    });
  const entry = locationOf(component.role, cell).lastIndexOf("*");
  return (
    isThere(cell) ||
    (entry > 0 && !isOptional(component.role, cell) && isThere({ field: cell.field, keys: cell.keys.slice(0, entry) }))
  );
}

/**
 * Whether nothing looks at what this effect writes once the cell is there: everything that touches it does so only while the
 * cell is not. Then it does not matter that it is no longer written, nor that it is deleted.
 */
export function isDead(component: ComponentView, item: EffectView, cell: Cell): boolean {
  if (!isWrite(item)) return false;
  const { role } = component;
  const written = item.effect.cell;
  const here = locationOf(role, written);
  const isDeletion = item.effect.operation === "delete";
  const positionsIn = (handler: Handler): readonly number[] =>
    cell.keys.map((key) => written.keys.findIndex((other) => isOfKey(handler, key, [other], item.effect.iterations)));
  if (positionsIn(item.handler.handler).includes(-1)) return false;
  const touches = (one: Pick<Cell, "field" | "keys">, size: boolean): boolean => {
    const at = size ? [...locationOf(role, one), "*"] : locationOf(role, one);
    return isDeletion ? isInside(at, here) || isInside(here, at) : sameLocation(at, here);
  };
  return component.handlers.every(({ effects }) =>
    effects.every((view) => {
      const own = isWrite(view) ? [view.effect.cell] : [];
      const asked = cellsTouched(component, view);
      const found = [
        ...own.filter((one) => touches(one, false)),
        ...asked.filter((one) => touches(one, one.aspect === "size")),
        ...asked.filter(
          (one) => (one.aspect === "order" || one.aspect === "entries") && isInside(here, locationOf(role, one)),
        ),
      ];
      // `@Determines` relates the two keys in the messages of one handler only.
      const isOwn = view.handler.handler.nameSpan === item.handler.handler.nameSpan;
      const known = (handler: Handler): Handler => (isOwn ? handler : withoutAssumptions(handler));
      const positions = positionsIn(known(item.handler.handler));
      return found.every((one) =>
        view.guards.some(({ formula }) => {
          const absent = absentCell(formula);
          return (
            absent !== undefined &&
            sameLocation(locationOf(role, absent), locationOf(role, cell)) &&
            absent.keys.every((key, i) => {
              const other = one.keys[positions[i] ?? -1];
              return other !== undefined && isOfKey(known(view.handler.handler), key, [other], view.effect.iterations);
            })
          );
        }),
      );
    }),
  );
}

/** The place of a test on the state, for messages. */
export function placeOf(guards: readonly Guard[], otherwise: Span): Span {
  return guards.find(({ readsState }) => readsState)?.span ?? otherwise;
}
