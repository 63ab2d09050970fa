/**
 * Decides whether an expression in a loop over partitioned entries can throw. An exception would end the loop on one
 * partition only, whereas the original skips all later entries.
 *
 * This lookup cannot fail, because its key comes from the map itself:
 *
 *     @On() age() { for (const id of this.users.keys()) this.users.get(id)!.age++; }
 *
 * This one can, so the handler is refused:
 *
 *     @On() age() { for (const id of this.seen) this.users.get(id)!.age++; }
 */
import type { HandlerBody, ThrowSite } from "../../model/effect.ts";
import { shapeOf } from "../../model/protocol.ts";
import type { Term } from "../../model/term.ts";
import { isAllEntries } from "./entryLists.ts";
import { isWhole, type PartitionedState } from "./partitionedState.ts";

/** Returns the terms that may decide whether an expression throws, or undefined if they are unknown. */
export function causesOfThrow({ guard, causes }: ThrowSite): readonly Term[] | undefined {
  return guard && causes && [...guard.map(({ term }) => term), ...causes];
}

/**
 * Recognises `map.get(key)!.x` in a loop over the keys of `map`, which cannot throw. No earlier statement removes an
 * entry, and an earlier iteration removes only its own, which the caller checks.
 */
export function needsOnlyOwnEntry(
  { reads, effects }: HandlerBody,
  { unless }: ThrowSite,
  state: PartitionedState,
): boolean {
  if (unless?.kind !== "read" || unless.cell.aspect !== "value") return false;
  const {
    field,
    keys: [key, deeper],
  } = unless.cell;
  const shape = shapeOf(state.role, field);
  if (deeper !== undefined || shape?.kind !== "map") return false;
  const mayHoldUndefined = shape.value.kind === "opaque" || shape.value.optional === true;
  if (mayHoldUndefined || key?.kind !== "element") return false;
  const isOwn = key.of.kind === "read" && key.of.cell.field === field && isAllEntries(key.of, state);
  const { after, iterations } = reads.find(({ cell }) => cell === unless.cell) ?? {};
  const removals = effects
    .filter((effect) => effect.kind === "write")
    .filter(({ cell, operation }) => cell.field === field && (isWhole(cell) || operation === "delete"));
  return isOwn && after !== undefined && removals.every(({ id }) => id >= after && iterations?.length === 1);
}
