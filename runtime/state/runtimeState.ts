/**
 * The interface through which the runtime stores data of its own in the write-ahead log of an instance.
 *
 *     @On() elect(m: { term: number }) { this.term = m.term; } // `term` is durable, and every partition has a replica
 *
 * A crash may come after some partitions have run this handler, and before the others have. The coordinator therefore
 * logs the message, as a `WrittenInput`, and the remaining partitions run it after the restart.
 */
import type { ChangeListener, FieldSlot } from "./changes.ts";

/**
 * Runtime state that is stored in an instance's write-ahead log like a durable field. Its name begins with `#`, which
 * no durable field's name can.
 */
export interface RuntimeState {
  /** The value as of the last activation or, just after recovery, as the previous incarnation stored it. */
  readonly slot: FieldSlot;
  /** Reports the changes since the last log record. It is called while an activation's record is written. */
  report(to: ChangeListener): void;
  /** Signals that the reported changes, or the whole value, are in a log record. */
  written(): void;
}

/**
 * Runtime state that changes with most activations. It is stored once for each record, which costs less, and is as
 * atomic: a record ends only between two activations.
 */
export interface RecordState extends Pick<RuntimeState, "slot" | "report"> {
  /** Follows each activation that has committed, or has been undone. */
  endActivation(): void;
  /** Brings the slot up to date, and returns whether there are changes to report. */
  endRecord(hasOtherChanges: boolean): boolean;
}

/** An input in the form in which the log stores it. */
export type WrittenInput = readonly [handler: string, role: string, id: string, payload: Uint8Array, clock?: number];
