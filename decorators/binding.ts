/**
 * Connects a role's class to the node that runs it.
 *
 * Field initialisers call `peers()`, `self()` and similar functions while the runtime constructs a role. The runtime
 * wraps that construction in {@link withBinding}, and those functions read the current binding. The binding is stored
 * on `globalThis` under a registered symbol, so that two copies of this package in one process share it.
 */
import { ambient } from "./ambient.ts";

/** A class that is a role or extends one. It may be abstract, as external roles are. */
export type RoleClass<R = object> = abstract new (...args: never[]) => R;

/** A class, whose constructor may be private. */
export type AnyClass = { readonly name: string; readonly prototype: object };

/** The services that the runtime provides to a role under construction. */
export interface NodeBinding {
  /** The node's logical id, which all of its components and partitions share. */
  readonly selfId: string;
  /** Returns the configured membership of a role as a `Peers` object. */
  peers(role: RoleClass): unknown;
  /** Returns a sender to another component of the same node. Only generated code uses it. */
  component(name: string): unknown;
  /** Returns a `Port` whose calls have this deadline, in milliseconds, or else the default one. */
  port(name: string, deadline: number | undefined): unknown;
  /** Returns a new `Journal`. */
  journal(): unknown;
  /** Returns the role's one-shot timers as a `Timers` object. */
  timers(): unknown;
}

/** Marks values that come from the topology: memberships, references and senders. They are configuration, not state. */
export const BOUND = Symbol.for("riven.bound");

/** Tests whether a value came from the topology. */
export function isBound(value: object): boolean {
  return (value as { readonly [BOUND]?: unknown })[BOUND] === true;
}

/** Runs `construct` with `binding` as the current binding, then restores the previous one. */
export function withBinding<T>(binding: NodeBinding, construct: () => T): T {
  const before = ambient.binding;
  ambient.binding = binding;
  try {
    return construct();
  } finally {
    ambient.binding = before;
  }
}

/** Tests whether a node is being constructed, or runs a handler. Elsewhere, fields get stand-ins; see standIns.ts. */
export function isInsideNode(): boolean {
  return ambient.binding !== undefined || ambient.scope !== globalThis;
}

/**
 * Returns the binding under which the calling field initialiser runs.
 *
 * @throws Error when no node is being constructed, as in a handler.
 */
export function currentBinding(caller: string): NodeBinding {
  const binding = ambient.binding as NodeBinding | undefined;
  if (binding === undefined) {
    throw new Error(
      `${caller}() was called outside the construction of a node. ` +
        "It belongs in a field initialiser of a role: private readonly others = peers(() => Other);",
    );
  }
  return binding;
}
