/** The read-only view of a system that invariants receive. */
import type { RoleClass } from "./binding.ts";

/** A message that an external node sent or received. */
export interface ExternalEvent {
  readonly kind: "sent" | "received";
  /** The external node. */
  readonly node: { readonly role: string; readonly id: string };
  /** The node at the other end. */
  readonly other: { readonly role: string; readonly id: string };
  /** The name of the handler. */
  readonly message: string;
  readonly payload: unknown;
  /**
   * Pairs a request to an `@Ask` handler `get` with its reply, whose name is `get@reply` and whose payload is
   * `{ value }` or `{ error }`.
   */
  readonly request?: string;
}

/**
 * A read-only view of a node's fields and methods. `id` is the node's id, unless the class declares a field of that
 * name.
 */
export type NodeSnapshot<Role extends object> = Role & { readonly id: string };

/** The state of a whole system between two steps, as an `@Invariant()` method receives it. */
export interface Snapshot {
  /**
   * Returns the nodes of a role, in the order in which the system lists them. They are valid only until the invariant
   * returns.
   *
   * @throws Error when the role is external or not part of the system.
   */
  all<Role extends object>(role: RoleClass<Role>): readonly NodeSnapshot<Role>[];
  /** The messages that external nodes have sent and received so far, in real-time order. */
  readonly history: readonly ExternalEvent[];
}
