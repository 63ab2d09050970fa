/**
 * A forward first reads its captured variables, then evaluates its hoisted operands in source order, and only then copies
 * the objects in all of them. This check finds an operand whose effects make that order observable.
 */
import type { Effect, LocalUse, Operand, Region } from "../../model/effect.ts";
import { contains } from "../../model/span.ts";
import type { SliceBlocker, SliceContext } from "./slice.ts";
import { carriedValues } from "./captures.ts";

/** @param hoisted In source order. */
export function findReordering(
  { body }: SliceContext,
  region: Region,
  captured: readonly LocalUse[],
  hoisted: readonly Operand[],
): SliceBlocker | undefined {
  const operand = hoisted.find((one, i) => {
    const effects = body.effects.filter(({ id }) => one.effects?.includes(id) === true);
    const mutates = region.mutations.some((span) => contains(one.span, span));
    if (effects.length === 0 && !mutates) return false;
    // A callback may run after an operand that stands later in the text.
    const isOutOfOrder = hoisted.some(({ reads }, j) =>
      reads.some(({ cell, after }) =>
        effects.some(
          (effect) =>
            i !== j &&
            effect.kind === "write" &&
            effect.cell.field === cell.field &&
            (after === undefined || after > effect.id !== j > i),
        ),
      ),
    );
    const earlier = [...captured.flatMap(carriedValues), ...hoisted.slice(0, i).map(({ value }) => value)];
    const changesCopy = (mutates || effects.some(changesObject)) && earlier.some((v) => !v.primitive && !v.received);
    return isOutOfOrder || changesCopy || (mutates && captured.some(({ isReassigned }) => isReassigned));
  });
  return operand === undefined ? undefined : { kind: "reordered", operand, region };
}

/** Replacing or counting in a field leaves every object as it was. */
function changesObject(effect: Effect): boolean {
  if (effect.kind !== "write") return false;
  return effect.cell.keys.length > 0 || !(effect.operation === "set" || effect.operation === "increment");
}
