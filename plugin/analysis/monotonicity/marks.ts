/**
 * Decides whether an effect fires once per key because of a mark: a write that is guarded by its own absence, and so
 * records that the effect has happened.
 *
 * Accepted, because the activation that adds an id to `done` is the one that sends:
 *
 *     @On() put(m: { id: string; size: number }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); this.log.noted({ id: m.id }); }
 *     }
 *
 * Refused, because a small message sets the mark without sending, and so suppresses a later large one:
 *
 *     @On() put(m: { id: string; size: number }) {
 *       if (!this.done.has(m.id)) { this.done.add(m.id); if (m.size > 3) this.log.noted({ id: m.id }); }
 *     }
 */
import { type Cell, type Term, termsWithin } from "../../model/term.ts";
import { isSharedGuard, writtenGuards, type ComponentView } from "./component.ts";
import { absentCell, isAbsenceOf, termsIn } from "./terms/formula.ts";
import { isOutdated } from "./isOutdated.ts";
import { makesPresent, type ClassifiedWrite } from "./joins.ts";
import { isSameCell, readsState } from "./terms/normaliseTerms.ts";
import { isDeterminedBy } from "./keyDetermined.ts";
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
  const { handler, effect, update } = write;
  if (update.kind !== "element" && update.kind !== "value") return false;
  return writtenGuards(write).some(({ formula }) => {
    const absent = absentCell(formula);
    return absent !== undefined && isSameCell(absent, effect.cell) && !isOutdated(handler, absent, effect);
  });
}

/** Finds another write of the same activation that makes `cell` present after its test, whenever the effect happens. */
export function findMark(component: ComponentView, guarded: EffectView, cell: Cell): ClassifiedWrite | undefined {
  const { handler } = guarded;
  const otherWrites = component.writes.filter((write) => write.handler === handler && write.effect !== guarded.effect);
  return otherWrites.find(({ effect, update, guards }) => {
    if (!makesPresent(update) || !isSameCell(effect.cell, cell)) return false;
    const followsCurrentTest = handler.after(cell) <= effect.id && !isOutdated(handler, cell, effect);
    return followsCurrentTest && guards.every((guard) => isSharedGuard(component, handler, guard, guarded.guards));
  });
}

/**
 * Tests whether the effect happens equally often in every activation that could set the mark for these keys. Any guard
 * or loop that the mark does not share must be a function of the keys.
 */
export function isMarkFor(
  component: ComponentView,
  mark: ClassifiedWrite,
  guarded: EffectView,
  others: readonly GuardView[],
  keys: Cell["keys"],
): boolean {
  const followsFromKeys = (term: Term): boolean =>
    isDeterminedBy(guarded.handler.handler, term, keys, mark.effect.iterations);
  const isInOtherLoop =
    guarded.effect.iterations?.some((loop) => mark.effect.iterations?.includes(loop) !== true) === true;
  if (isInOtherLoop) {
    const isPerMember = termsOf(guarded.effect).some((term) => termsWithin(term).some(isMember));
    if (isPerMember) return false;
    // Two loops over one collection have the same guard, but their iterations are distinct.
    const unshared = guarded.effect.guard.filter(
      ({ span }) => !mark.effect.guard.some((shared) => shared.span === span),
    );
    if (!unshared.every(({ term }) => readsState(term) || followsFromKeys(term))) return false;
  }
  const further = others.filter((guard) => !isSharedGuard(component, guarded.handler, guard, mark.guards));
  return further.every((guard) => !guard.readsState && termsIn(guard.formula).every(followsFromKeys));
}

/** Removes the tests that `absent` is absent. */
export function withoutTestOf(guards: readonly GuardView[], absent: Cell): readonly GuardView[] {
  return guards.filter(({ formula }) => !isAbsenceOf(formula, absent));
}
