import { CHANGES, takeRecord } from "../../../../../runtime/parts/durable/durability/durableRecord.ts";
import type { DurableState } from "../../../../../runtime/parts/durable/durability/durableState.ts";

/** Returns the record of a turn that has only the running activation, or undefined if that has changed nothing durable. */
export function encodeChanges(state: DurableState): Uint8Array | undefined {
  state.addChanges();
  return state.changes.count === 0 ? undefined : takeRecord(CHANGES, state.changes);
}
