/**
 * A history in the form that Wing and Gong's search traverses (Lowe's version). The invocations and responses of
 * completed operations form a doubly linked list in time order, and an operation is lifted out of the list when it
 * takes effect. Open operations are stored separately, each with the first list position at which it may take effect.
 */
import { isOpen, type Operation } from "./history.ts";
import { at } from "./typedArrays.ts";

export class Entries<Input, Output> {
  /** The operations that returned, in invocation order. */
  readonly completed: readonly Operation<Input, Output>[];
  /** The open operations that can affect a completed one, in invocation order. */
  readonly open: readonly Operation<Input, Output>[];
  /** Maps each completed operation to the entry of its invocation. `returnOf` does the same for its response. */
  readonly callOf: Int32Array;
  readonly returnOf: Int32Array;
  /** Maps each entry to its operation. */
  readonly operationOf: Int32Array;
  readonly isReturn: Uint8Array;
  /** Maps each open operation to the first entry after its invocation. */
  readonly openFrom: Int32Array;
  /** The sentinel before the first entry. */
  readonly head: number;
  private readonly next: Int32Array;
  private readonly previous: Int32Array;

  /** @param canMatter Tests whether an open operation can change the output of another operation. */
  constructor(
    operations: readonly Operation<Input, Output>[],
    canMatter: (operation: Operation<Input, Output>) => boolean,
  ) {
    const byInvocation = ensureSorted(operations, ({ invoked }) => invoked);
    this.completed = byInvocation.filter((operation) => !isOpen(operation));
    const lastReturn = this.completed.reduce(
      (last, { returned }) => Math.max(last, returned),
      Number.NEGATIVE_INFINITY,
    );
    this.open = byInvocation.filter(
      (operation) => isOpen(operation) && operation.invoked <= lastReturn && canMatter(operation),
    );
    const count = this.completed.length;
    this.callOf = new Int32Array(count);
    this.returnOf = new Int32Array(count);
    this.operationOf = new Int32Array(2 * count);
    this.isReturn = new Uint8Array(2 * count);
    this.openFrom = new Int32Array(this.open.length);
    this.place();
    this.head = 2 * count;
    this.next = Int32Array.from({ length: 2 * count + 1 }, (_, entry) => entry + 1);
    this.previous = Int32Array.from({ length: 2 * count + 1 }, (_, entry) => entry - 1);
    this.next[this.head] = 0;
    this.previous[0] = this.head;
  }

  after(entry: number): number {
    return at(this.next, entry);
  }

  /** Removes an operation from the list. */
  lift(operation: number): void {
    this.unlink(at(this.callOf, operation));
    this.unlink(at(this.returnOf, operation));
  }

  /** Restores the most recently lifted operation. */
  unlift(operation: number): void {
    this.relink(at(this.returnOf, operation));
    this.relink(at(this.callOf, operation));
  }

  private unlink(entry: number): void {
    const [before, after] = [at(this.previous, entry), at(this.next, entry)];
    this.next[before] = after;
    if (after < this.head) this.previous[after] = before;
  }

  private relink(entry: number): void {
    const [before, after] = [at(this.previous, entry), at(this.next, entry)];
    this.next[before] = entry;
    if (after < this.head) this.previous[after] = entry;
  }

  /**
   * Numbers the entries in time order. On a tie the invocation comes first, which makes the two operations concurrent.
   */
  private place(): void {
    const { completed, open } = this;
    const returns = ensureSorted([...completed.keys()], (operation) => completed[operation]?.returned ?? 0);
    let [entry, called, opened] = [0, 0, 0];
    for (const operation of returns) {
      const returned = completed[operation]?.returned ?? 0;
      for (;;) {
        const call = completed[called]?.invoked ?? Number.POSITIVE_INFINITY;
        const opening = open[opened]?.invoked ?? Number.POSITIVE_INFINITY;
        if (Math.min(call, opening) > returned) break;
        if (opening < call) {
          this.openFrom[opened++] = entry;
        } else {
          this.operationOf[entry] = called;
          this.callOf[called++] = entry++;
        }
      }
      this.operationOf[entry] = operation;
      this.isReturn[entry] = 1;
      this.returnOf[operation] = entry++;
    }
  }
}

function ensureSorted<One>(list: readonly One[], time: (one: One) => number): readonly One[] {
  let last = Number.NEGATIVE_INFINITY;
  for (const one of list) {
    const now = time(one);
    if (now < last) return [...list].sort((a, b) => time(a) - time(b));
    last = now;
  }
  return list;
}
