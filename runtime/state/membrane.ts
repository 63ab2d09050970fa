import type { FieldSlot } from "./membraneFields.ts";

export interface Membrane {
  /** The `this` of handlers. */
  readonly view: object;
  /** Starts an activation. Earlier changes can no longer be undone. */
  begin(): void;
  /** Collects the handler's changes after it has returned. The activation can still be rolled back. */
  conclude(): void;
  /** Makes the activation's changes permanent. */
  commit(): void;
  /** Undoes all changes since {@link begin}. */
  rollback(): void;
}

/** A membrane that also gives the runtime unobserved access to the state. */
export interface StateMembrane extends Membrane {
  /** Returns a field's value without recording a read or a dependency. The caller must not modify it. */
  peek(field: string): unknown;
  /** Returns a read-only view of the instance between two activations. */
  inspect(id: string): object;
  /** Lists the state fields. The caller must not modify them. */
  readonly fields: () => Iterable<FieldSlot>;
}
