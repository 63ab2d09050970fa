/**
 * A split describes the code on both ends of a stateful channel, and the slices forwarded over it.
 *
 * This file decides nothing. decoupling/splitCode.ts creates and checks a split.
 */
import type { Slice } from "../analysis/slicing/inferSlices.ts";
import type { ForwardedSlice } from "../analysis/slicing/projectComponent.ts";
import type { Role } from "../model/protocol.ts";
import type { MovedFragment } from "./rule.ts";

/** A slice of the step, with a name that differs from every handler's. */
export interface SplitSlice extends ForwardedSlice {
  readonly slice: Slice;
  readonly fragment: MovedFragment;
}

/** The new component is either the receiver or the only sender, depending on the rule. */
export interface Split {
  readonly slices: readonly SplitSlice[];
  /** The upstream components. */
  readonly senders: readonly SplitComponent[];
  readonly receiver: SplitComponent;
}

/** A component's code, projected as a role. */
export interface SplitComponent {
  readonly component: string;
  readonly role: Role;
}

/** Maps the name of a slice to the handler that contains it. A handler name maps to itself. */
export function originalOf(split: Split, name: string): string {
  return split.slices.find((slice) => slice.name === name)?.handler ?? name;
}
