/** What says that something has happened, so that it happens once: a write under the condition that it has not been made. */
import type { Cell, Term } from "../../model/term.ts";
import { writtenGuards, type ComponentView } from "./component.ts";
import { termsIn, type Formula } from "./terms/formula.ts";
import { isOutdated } from "./isOutdated.ts";
import type { ClassifiedWrite } from "./joins.ts";
import { isSamePlace, readsState } from "./terms/normaliseTerms.ts";
import { isOfKey } from "./keyDetermined.ts";
import { impliedBy, type EffectView, type Guard } from "./views.ts";

/** What makes an effect happen once for each key. */
export interface Once {
  readonly keys: Cell["keys"];
  /** What says that it has happened. */
  readonly mark: ClassifiedWrite;
}

/** The cell of a test that something is not there; undefined for any other test. */
export function absentCell(formula: Formula): Cell | undefined {
  return formula.kind === "test" && formula.test.kind === "present" && formula.test.negated
    ? formula.test.cell
    : undefined;
}

/** Whether a write is the first of its kind, and says so: it is under the condition that it has not been done. */
export function isMarking(write: ClassifiedWrite): boolean {
  const { cell } = write.effect;
  return writtenGuards(write).some(({ formula }) => {
    const absent = absentCell(formula);
    return (
      absent !== undefined &&
      isSamePlace(absent, cell) &&
      ["element", "value"].includes(write.growth.kind) &&
      !isOutdated(write.handler, absent, write.effect)
    );
  });
}

/** What this activation writes there. */
export function findMark(component: ComponentView, item: EffectView, cell: Cell): ClassifiedWrite | undefined {
  return component.writes.find(
    ({ handler, effect, growth, guards }) =>
      handler === item.handler &&
      effect !== item.effect &&
      ["element", "value", "create"].includes(growth.kind) &&
      isSamePlace(effect.cell, cell) &&
      impliedBy(guards, item.guards) &&
      !isOutdated(handler, cell, effect),
  );
}

/**
 * Whether the effect happens in all activations that make the mark for these keys, as far as state decides, and equally often.
 */
export function isMarkFor(
  mark: ClassifiedWrite,
  item: EffectView,
  others: readonly Guard[],
  keys: Cell["keys"],
): boolean {
  const isOfMark = (term: Term): boolean => isOfKey(item.handler.handler, term, keys, mark.effect.iterations);
  const isInOtherLoop = item.effect.iterations?.some((loop) => mark.effect.iterations?.includes(loop) !== true) === true;
  // Two loops over one thing are one condition, and many turns.
  const loops = isInOtherLoop
    ? item.effect.guard.filter(
        ({ term, span }) => !readsState(term) && !mark.effect.guard.some((one) => one.span === span),
      )
    : [];
  return (
    loops.every(({ term }) => isOfMark(term)) &&
    others
      .filter(({ name }) => !mark.guards.some((guard) => guard.name === name))
      .every(({ formula, readsState: isState }) => !isState && termsIn(formula).every(isOfMark))
  );
}

/** The other guards than the one that the mark is made under. */
export function withoutTestOf(guards: readonly Guard[], absent: Cell): readonly Guard[] {
  return guards.filter(({ formula }) => {
    const cell = absentCell(formula);
    return cell === undefined || !isSamePlace(cell, absent);
  });
}
