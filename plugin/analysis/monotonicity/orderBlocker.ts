/**
 * The reasons why a component's result may depend on the order of its messages. For example,
 *
 *     @On() put(m: { id: string; name: string }) { this.names.set(m.id, m.name); }
 *
 * has the blocker `{ kind: "not-a-join", why: "overwrites" }` at its write, because the last name to arrive wins.
 */
import type { Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import type { Cell, Term } from "../../model/term.ts";

interface Site {
  readonly handler: string;
  /** The offending effect or condition. */
  readonly span: Span;
}

/** The site of an effect that depends on state. */
interface StateDependent extends Site {
  /** The read or write of state that makes the effect sensitive. */
  readonly other: Span;
}

/** The reason why a counter or a mark does not give each activation a key of its own. */
export interface RepeatedKey {
  /** The field of the counter or of the mark. */
  readonly source: string;
  readonly why: "goes-back" | "stands-still" | "obscured" | "unmarked" | "not-marked" | "other-key" | "flag";
}

export type OrderBlocker =
  /**
   * An entry would be written once if its key were unique. `span` is the code that lets the key repeat, and `other` the
   * write.
   */
  | (StateDependent & RepeatedKey & { readonly kind: "key-repeats"; readonly cell: Cell })
  /**
   * The result of a write depends on the order of writes: the first or last writer wins, or a list records the order.
   */
  | (Site & {
      readonly kind: "not-a-join";
      readonly cell: Cell;
      readonly why: "overwrites" | "first-wins" | "appends" | "copies" | "separate-assumptions";
      /** Another write to the cell, if there is one. */
      readonly other: Span | undefined;
      /** Set if the writes are marks that guard different effects, or if one of them guards no effect. */
      readonly marks?: "something else" | "nothing";
    })
  /** A sum that changes by anything but a positive integer constant. */
  | (Site & { readonly kind: "counts"; readonly cell: Cell; readonly other: undefined })
  /** Another activation may run before or after a deletion. `other` is its access to the deleted entry. */
  | (Site & { readonly kind: "deletes"; readonly cell: Cell; readonly other: Span | undefined })
  /** The current state flows into an output or a write. */
  | (StateDependent & {
      readonly kind: "state-in-output";
      readonly cell: Cell;
      readonly in: "payload" | "destination" | "key" | "value" | "timer";
    })
  /** A join may make a condition false. `other` is the guarded effect. */
  | (StateDependent & { readonly kind: "not-monotone"; readonly condition: Term; readonly negated: boolean })
  /**
   * A guarded effect repeats whenever its condition is tested again. `span` is the effect and `other` the condition.
   */
  | (StateDependent & { readonly kind: "not-once" })
  /** An effect that fires once per key depends on which activation fires it. `other` is the mark. */
  | (StateDependent & {
      readonly kind: "not-of-key";
      /** The key of the mark. */
      readonly key: readonly Term[];
      readonly term: Term;
      readonly in: "payload" | "destination" | "condition" | "key" | "value";
    })
  /**
   * A handler can make a condition true without testing it. `span` is the condition and `other` that handler's write.
   */
  | (StateDependent & { readonly kind: "edge-triggered"; readonly by: string; readonly cell: Cell })
  /** Iteration exposes the order of arrival. */
  | (StateDependent & { readonly kind: "order-observed"; readonly cell: Cell })
  /** A timer is set, is cancelled or fires. */
  | (Site & { readonly kind: "timer"; readonly other: undefined })
  /** An exception may leave only some effects of a handler. */
  | (Site & { readonly kind: "late-throw"; readonly other: undefined; readonly why: Reason })
  /** A value differs between executions, as a random number does. */
  | (Site & { readonly kind: "random"; readonly other: undefined })
  | (Site & { readonly kind: "opaque"; readonly why: Reason; readonly other: undefined });

/** The entry that a parked message waits for. The handler has no effect without it. */
export interface ParkingKey {
  readonly field: string;
  readonly key: Term;
}

export interface OrderSensitivity {
  /** Empty if the component is insensitive to the order of its messages. */
  readonly blockers: readonly OrderBlocker[];
  /** The direct handlers whose messages must be parked, by name. */
  readonly parks: { readonly [handler: string]: ParkingKey };
  /** Sentences for the generated proof. */
  readonly facts: readonly string[];
}
