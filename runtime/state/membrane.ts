import type { FieldSlot } from "./membraneFields.ts";

export interface Membrane {
  /** `this` of handlers. */
  readonly view: object;
  /** Before a handler runs. Whatever happened before can no longer be undone. */
  begin(): void;
  /** After it has returned, as part of the activation: what it did to the state is known from then on. */
  conclude(): void;
  /** After that: what it did stays. */
  commit(): void;
  /** After it has thrown: everything since {@link begin} is undone. */
  rollback(): void;
}

/** The membrane of an instance with state that can be looked at. */
export interface StateMembrane extends Membrane {
  /** What a field holds, not to be changed. Nobody observes that, and nothing comes to depend on it. */
  peek(field: string): unknown;
  /** The instance as it is between two activations, to be looked at only; unobserved as well. */
  inspect(id: string): object;
  /** The fields that are state, with what they hold; not to be changed. */
  readonly fields: () => Iterable<FieldSlot>;
}
