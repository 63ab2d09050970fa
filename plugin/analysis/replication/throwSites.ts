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
  if (deeper !== undefined || shape?.kind !== "map" || shape.value.kind === "opaque" || shape.value.optional === true)
    return false;
  const isOwn =
    key?.kind === "element" && key.of.kind === "read" && key.of.cell.field === field && isAllEntries(key.of, state);
  const { after, iterations } = reads.find(({ cell }) => cell === unless.cell) ?? {};
  const removals = effects.filter(
    (one) => one.kind === "write" && one.cell.field === field && (isWhole(one.cell) || one.operation === "delete"),
  );
  return isOwn && after !== undefined && removals.every(({ id }) => id >= after && iterations?.length === 1);
}
