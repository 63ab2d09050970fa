/**
 * Where an activation stands: in its control flow, and in its calls. At the write below, the guard is `!(m.n < 0)`, the
 * `return` is an exit that has not reached its target yet, and the stack ends with the call of `save`:
 *
 *     @On() put(m: { id: string; n: number }) { if (m.n < 0) return; this.save(m.id, m.n); }
 *     private save(id: string, n: number) { this.totals.set(id, n); }
 */
import type { Span } from "../../model/span.ts";
import type { Guard } from "../domain/guard.ts";
import type { Value } from "../domain/values.ts";

/** A `br` or `throw` that has not reached its target yet. A throw has no target. */
export interface Exit {
  readonly target: object | undefined;
  readonly guard: Guard;
  readonly value: Value;
  readonly span: Span;
}

/** The paths on which the current instruction runs. Branches and loops change it in place. */
export interface ControlState {
  guard: Guard;
  /** The guard at the beginning of the innermost statement. */
  entry: Guard;
  /** False after an exit, until control flow joins again. */
  reachable: boolean;
  exits: Exit[];
}

/** The calls that lead to the current instruction. A call installs a new context, and restores the old one. */
export interface CallContext {
  /** The call sites in user code, outermost first. */
  readonly stack: readonly Span[];
  /** Distinguishes the allocation sites of this call from those of other calls of its function. */
  readonly callString: string;
  /** The time at which the innermost call began. */
  readonly creationTime: number;
  /** The innermost call runs a library model. */
  readonly isModel: boolean;
  /** The running callbacks that know more than the code that created them; see `Access.guardedBy`. */
  readonly guardedBy: readonly Span[];
}
