/**
 * The interface to the optional part that gives handlers views of their state, for a log or a loan.
 *
 * A protocol needs it for `@Durable() rows = new Map()`. In `this.rows.get(m.id).count++`, the views tell the log which
 * entry has changed, and allow the write to be undone. The host has only these types.
 */
import type { FieldSlot } from "../../state/changes.ts";
import type { AccessListener, RestrictedLocation, StateGuard, StateMembrane } from "../../state/membrane.ts";
import type { InstanceAddress } from "../../wire/address.ts";
import type { RoutingTable } from "../../wire/routing/routingTable.ts";
import type { ContinuationScheduler } from "./asyncPart.ts";
import type { ActivationLog } from "./durablePart.ts";

export interface MembranePart {
  createMembrane(instance: object, options: MembraneOptions): StateMembrane;
  createLoanViews(): LoanViews;
  /** Returns the function that removes the entries of other partitions from the initial value of a field. */
  initialTrimmer(
    table: RoutingTable,
    instance: InstanceAddress,
  ): ((field: string, initial: unknown) => boolean) | undefined;
}

export interface MembraneOptions {
  readonly listener?: AccessListener | undefined;
  readonly guard?: StateGuard | undefined;
  /**
   * Receives the tracker of the state that continuations hold. Those of the constructor may have captured any instance.
   */
  readonly continuations?: Pick<ContinuationScheduler, "held" | "wasUsed" | "wasSuspended"> | undefined;
  /** The durable fields that hold only primitives. If there is another, or the list is absent, all state is tracked. */
  readonly primitives?: readonly string[];
  /** See `RoleSchema.durableFrozen`. */
  readonly frozen?: readonly string[] | undefined;
  /** See `RoleSchema.isolated`. */
  readonly isolated?: readonly string[] | undefined;
  /** See `RoleSchema.foreign`. */
  readonly foreign?: boolean | undefined;
  /** Tracks all state, so that the host can undo any activation. */
  readonly undoesFaults?: boolean;
  /** Tracks the durable fields, if there are any. */
  readonly durable?: Pick<ActivationLog, "state"> | undefined;
}

/** Wraps the copies on which a coordinator runs one borrowing handler. */
export interface LoanViews {
  /** The fields that refuse to store an object. */
  primitiveSlots: readonly FieldSlot[];
  /** Returns a view if the location or the field restricts the value, and otherwise the value itself. */
  expose(value: unknown, holder: object, key: undefined, location?: RestrictedLocation): unknown;
  /** Checks a value that the handler assigns to a field, and returns it. */
  adopt(value: unknown, field: FieldSlot, key: undefined): unknown;
  /** Applies the removals that the views have deferred. */
  commit(): void;
}
