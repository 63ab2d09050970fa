/** A worker's end of the table of causes; see causeTable.ts. */
import { inEmptyContext, nextTurn } from "../wire/asyncContext.ts";
import type { Cause } from "../wire/cause.ts";
import type { CauseSlots } from "../batches/numbering.ts";

/** The slots as a worker sees them. */
export class RemoteCauses implements CauseSlots {
  holders: Int32Array;
  /** Releases the abandoned holds, such as that of a dropped message, or of a promise that never settles. */
  readonly forgotten = new FinalizationRegistry<number>((slot) => Atomics.sub(this.holders, slot, 1));
  readonly #memory: SharedArrayBuffer;
  #recent: SlotHold[] = [];

  constructor(memory: SharedArrayBuffer) {
    this.#memory = memory;
    this.holders = new Int32Array(memory, 0, 0);
  }

  toSlot(cause: Cause): number | undefined {
    return cause instanceof SlotHold ? cause.take() : undefined;
  }

  fromSlot(slot: number): Cause {
    // Each access through a view that follows the growth of its memory would call V8's runtime.
    if (slot >= this.holders.length)
      this.holders = new Int32Array(this.#memory, 0, this.#memory.byteLength / Int32Array.BYTES_PER_ELEMENT);
    const hold = new SlotHold(this, slot);
    if (this.#recent.push(hold) === 1) inEmptyContext(() => nextTurn(this.#registerLater));
    return hold;
  }

  /** A registration costs more than a short method, and most holds end in their own turn or the next. */
  readonly #registerLater = (): void => {
    const holds = this.#recent;
    this.#recent = [];
    nextTurn(() => {
      for (const hold of holds) hold.register();
    });
  };
}

class SlotHold implements Cause {
  readonly #causes: RemoteCauses;
  /** Undefined once the hold has ended, because the slot may then be that of another call. */
  #slot: number | undefined;
  #isRegistered = false;

  constructor(causes: RemoteCauses, slot: number) {
    this.#causes = causes;
    this.#slot = slot;
  }

  register(): void {
    if (this.#slot === undefined) return;
    this.#causes.forgotten.register(this, this.#slot, this);
    this.#isRegistered = true;
  }

  hold(): Cause | undefined {
    if (this.#slot === undefined) return undefined;
    Atomics.add(this.#causes.holders, this.#slot, 1);
    return this.#causes.fromSlot(this.#slot);
  }

  release(): void {
    const slot = this.take();
    if (slot !== undefined) Atomics.sub(this.#causes.holders, slot, 1);
  }

  /** Ends this object's part, and leaves the count to the caller. */
  take(): number | undefined {
    const slot = this.#slot;
    this.#slot = undefined;
    if (this.#isRegistered) this.#causes.forgotten.unregister(this);
    return slot;
  }
}
