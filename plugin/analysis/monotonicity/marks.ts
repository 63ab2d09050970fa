/**
 * A mark is a write that is guarded by its own absence. It records that an effect has happened, so the effect fires
 * once.
 */
import { type Cell, type Term, termsWithin } from "../../model/term.ts";
import { isSharedGuard, writtenGuards, type ComponentView } from "./component.ts";
import { absentCell, isAbsenceOf, termsIn } from "./terms/formula.ts";
import { isOutdated } from "./isOutdated.ts";
import type { ClassifiedWrite } from "./joins.ts";
import { isSamePlace, readsState } from "./terms/normaliseTerms.ts";
import { isOfKey } from "./keyDetermined.ts";
import { type EffectView, type GuardView } from "./views.ts";
import { termsOf } from "../footprints/inferFootprints.ts";
import { isMember } from "./terms/ranges.ts";

/** Evidence that an effect happens once per key. */
export interface Once {
  readonly keys: Cell["keys"];
  /** The write that records that the effect has happened. */
  readonly mark: ClassifiedWrite;
}

/** Tests whether a write is its own mark: it is guarded by an up-to-date test that its cell is absent. */
export function isMarking(write: ClassifiedWrite): boolean {
  const { cell } = write.effect;
  return writtenGuards(write).some(({ formula }) => {
    const absent = absentCell(formula);
    return (
      absent !== undefined &&
      isSamePlace(absent, cell) &&
      ["element", "value"].includes(write.update.kind) &&
      !isOutdated(write.handler, absent, write.effect)
    );
  });
}

/** Finds another write of the same activation that makes `cell` present after its test, whenever the effect happens. */
export function findMark(component: ComponentView, item: EffectView, cell: Cell): ClassifiedWrite | undefined {
  return component.writes.find(
    ({ handler, effect, update, guards }) =>
      handler === item.handler &&
      effect !== item.effect &&
      ["element", "value", "create"].includes(update.kind) &&
      isSamePlace(effect.cell, cell) &&
      handler.after(cell) <= effect.id &&
      guards.every((guard) => isSharedGuard(component, handler, guard, item.guards)) &&
      !isOutdated(handler, cell, effect),
  );
}

/**
 * Tests whether the effect happens equally often in every activation that could set the mark for these keys. Any guard
 * or loop that the mark does not share must be a function of the keys.
 */
export function isMarkFor(
  component: ComponentView,
  mark: ClassifiedWrite,
  item: EffectView,
  others: readonly GuardView[],
  keys: Cell["keys"],
): boolean {
  const isOfMark = (term: Term): boolean => isOfKey(item.handler.handler, term, keys, mark.effect.iterations);
  const isInOtherLoop =
    item.effect.iterations?.some((loop) => mark.effect.iterations?.includes(loop) !== true) === true;
  // Two loops over one collection have the same guard, but their iterations are distinct.
  const loops = isInOtherLoop
    ? item.effect.guard.filter(
        ({ term, span }) => !readsState(term) && !mark.effect.guard.some((one) => one.span === span),
      )
    : [];
  const isPerMember = isInOtherLoop && termsOf(item.effect).some((term) => termsWithin(term).some(isMember));
  return (
    !isPerMember &&
    loops.every(({ term }) => isOfMark(term)) &&
    others
      .filter((guard) => !isSharedGuard(component, item.handler, guard, mark.guards))
      .every(({ formula, readsState: isState }) => !isState && termsIn(formula).every(isOfMark))
  );
}

/** Removes the tests that `absent` is absent. */
export function withoutTestOf(guards: readonly GuardView[], absent: Cell): readonly GuardView[] {
  return guards.filter(({ formula }) => !isAbsenceOf(formula, absent));
}
