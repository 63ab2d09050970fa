/**
 * Decides whether the operands of a moved statement can be *hoisted*, that is, evaluated upstream when the forward is
 * sent. A forward first reads its captured variables, then evaluates its hoisted operands in source order, and only
 * then copies the objects in all of them. No effect or exception of an operand may make that order observable.
 *
 * If `hits` and the send move, this is accepted. The operand that may throw is hoisted, and no effect precedes it:
 *
 *     @On() print(m: { text: string }, from: Ref<Client>) {
 *       this.seen.add(m.text);
 *       from.done({ text: decodeURIComponent(m.text), n: ++this.hits });
 *     }
 *
 * Refused, because the original counts a malformed text, whereas its forward would never be sent:
 *
 *     from.done({ n: ++this.hits, text: decodeURIComponent(m.text) });
 */
import type { Access, Effect, LocalUse, Operand, Region, ThrowSite, WriteEffect } from "../../model/effect.ts";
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
  const operand = hoisted.find((candidate, i) => {
    const effects = body.effects.filter(({ id }) => candidate.effects?.includes(id) === true);
    const mutates = region.mutations.some((span) => contains(candidate.span, span));
    if (effects.length === 0 && !mutates) return false;
    // A callback may run after an operand that stands later in the text.
    const writes = effects.filter((effect) => effect.kind === "write");
    const isOutOfOrder = hoisted.some(
      ({ reads }, j) => i !== j && reads.some((read) => writes.some((write) => changesOrder(read, write, j > i))),
    );
    const copiesObject = (variables: readonly LocalUse[]): boolean =>
      [...variables.flatMap(carriedValues), ...hoisted.slice(0, i).map(({ value }) => value)].some(
        ({ primitive, received }) => !primitive && !received,
      );
    const writesToCopy = effects.some(changesObject) && copiesObject(captured);
    if (isOutOfOrder || writesToCopy) return true;
    if (!mutates) return false;
    const mutatesCopy = copiesObject(captured.filter((use) => !isEntryOfState(use)));
    return mutatesCopy || captured.some(({ isReassigned }) => isReassigned);
  });
  return operand === undefined ? undefined : { kind: "reordered", operand };
}

/** Tests whether evaluating operands in source order may swap a read and a write of one field. */
function changesOrder({ cell, after }: Access, write: WriteEffect, isReadLaterInText: boolean): boolean {
  if (write.cell.field !== cell.field) return false;
  if (after === undefined) return true;
  const isReadLaterInOriginal = after > write.id;
  return isReadLaterInOriginal !== isReadLaterInText;
}

/**
 * Finds a hoisted exception that would leave other effects than it does in the original. An operand that may throw is
 * evaluated once per forward, so only program order matters: earlier iterations have sent their own forwards.
 *
 * @param hoisted In source order.
 */
export function findDisplacedThrow(
  { moving }: SliceContext,
  region: Region,
  hoisted: readonly Operand[],
): ThrowSite | undefined {
  const effectsOf = (operands: readonly Operand[]): readonly number[] =>
    operands.flatMap(({ effects = [] }) => effects);
  const firstMoved = Math.min(...region.effects.filter((id) => moving.has(id)));
  // In `send(deep); send(this.next++)`, the forward would count before it fails to encode the first value.
  const actsEarly = effectsOf(hoisted).some((id) => id > firstMoved);
  for (const [i, { throws: first, throwSites }] of hoisted.entries()) {
    if (first === undefined) continue;
    // In `count++; send(count, mayThrow())`, the original counts, but nothing would be forwarded.
    const late = throwSites.find(({ after }) => after > firstMoved);
    // An assignment to a pattern evaluates its right side first.
    const isInSourceOrder =
      effectsOf(hoisted.slice(0, i)).every((id) => id < first.after) &&
      effectsOf(hoisted.slice(i + 1)).every((id) => id >= first.after);
    if (late !== undefined || actsEarly || !isInSourceOrder) return late ?? first;
  }
  return undefined;
}

/** Only a write changes an object of the state. A getter that sorts a list of its own leaves `this.log[i]` alone. */
function isEntryOfState({ term, creations = [] }: LocalUse): boolean {
  return term?.kind === "read" && creations.length === 0;
}

/** Replacing or counting in a field leaves every object as it was. */
function changesObject(effect: Effect): boolean {
  if (effect.kind !== "write") return false;
  return effect.cell.keys.length > 0 || !(effect.operation === "set" || effect.operation === "increment");
}
