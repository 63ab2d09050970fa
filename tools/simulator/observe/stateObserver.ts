/**
 * Reports a handler's state accesses as they happen, which gives the verifier evidence that is independent of the
 * compiler. Cells are logical: a field and keys name the same cell in every component and partition of a node.
 *
 *     @On() add(m: { id: string }) { this.totals.set(m.id, (this.totals.get(m.id) ?? 0) + 1); }
 *
 * For `{ id: "a" }`, the observer hears of a read and a write of the `value` at `{ field: "totals", keys: ["a"] }`. If
 * the entry is new, it also hears that the `size` and the `order` of `totals` have changed.
 */
import type { CellAspect, CellStep } from "../../../runtime/index.ts";

/** A field and the keys that lead from it to a cell. */
export interface CellPath {
  readonly field: string;
  readonly keys: readonly CellStep[];
}

export interface StateObserver {
  /**
   * Limits the parents through which a container is reported, for an observer that only counts. If each round creates
   * an object that refers to one store, every access to that store otherwise visits all former rounds.
   */
  readonly maxHolders?: number;
  /** Reports a read. `value` is a primitive or a raw container. */
  onRead(path: CellPath, aspect: CellAspect, value: unknown): void;
  /** Reports a write. `commutes` is true for the change to `size` that one insertion or deletion makes. */
  onWrite(path: CellPath, aspect: CellAspect, value: unknown, commutes: boolean): void;
  /**
   * Reports that the next accesses are those of a continuation of `handler`, or of the running activation again if it
   * is undefined.
   */
  onResume?(handler: string | undefined): void;
}

/** The name under which the observer sees continuations. No field can have it. */
export const CONTINUATIONS = "#continuations";
/** The same for the promises of the constructor. One cell stands for all of them, although each instance has its own. */
export const INITIAL_PROMISES = "#constructor";
