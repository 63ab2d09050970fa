/**
 * Carries the causes of messages between threads. A context cannot leave the application's thread, so that thread keeps
 * it in a numbered slot, and messages carry the number. Shared memory counts the holders of each slot, including the
 * messages between two threads, and a slot without any is used again.
 */
import { setTimeout } from "node:timers";
import { inEmptyContext } from "../wire/asyncContext.ts";
import type { Cause } from "../wire/cause.ts";
import type { CauseSlots } from "../batches/numbering.ts";

const FIRST_SLOTS = 1024;
/** This many reserve only addresses. Their contexts would fill the heap long before the slots run out. */
const MOST_SLOTS = 2 ** 26;
const SWEEP_MILLISECONDS = 100;
const SLOTS_PER_MILLISECOND = 100;

/** Each access through a view that follows the growth of its memory would call V8's runtime. */
function viewOf(memory: SharedArrayBuffer): Int32Array {
  return new Int32Array(memory, 0, memory.byteLength / Int32Array.BYTES_PER_ELEMENT);
}

export class CauseTable implements CauseSlots {
  readonly memory = new SharedArrayBuffer(FIRST_SLOTS * Int32Array.BYTES_PER_ELEMENT, {
    maxByteLength: MOST_SLOTS * Int32Array.BYTES_PER_ELEMENT,
  });
  #holders = viewOf(this.memory);
  readonly #causes: (Cause | undefined)[] = [];
  readonly #free: number[] = [];
  #used: number[] = [];
  #isSweepDue = false;

  toSlot(cause: Cause): number {
    if (this.#free.length === 0 && this.#causes.length === this.#holders.length) this.#makeRoom();
    const slot = this.#free.pop() ?? this.#causes.length;
    this.#causes[slot] = cause;
    this.#used.push(slot);
    Atomics.store(this.#holders, slot, 1);
    this.#sweepLater();
    return slot;
  }

  fromSlot(slot: number): Cause | undefined {
    Atomics.sub(this.#holders, slot, 1);
    return this.#causes[slot];
  }

  /** Forgets all contexts, once the workers have ended. */
  close(): void {
    this.#causes.fill(undefined);
    this.#used = [];
  }

  #makeRoom(): void {
    this.#sweep();
    if (this.#free.length >= this.#used.length) return;
    this.memory.grow(2 * this.memory.byteLength);
    this.#holders = viewOf(this.memory);
  }

  #sweep(): void {
    const held: number[] = [];
    for (const slot of this.#used) {
      if (Atomics.load(this.#holders, slot) > 0) held.push(slot);
      else {
        this.#causes[slot] = undefined;
        this.#free.push(slot);
      }
    }
    this.#used = held;
  }

  /** A context may refer to a whole request, so it must not wait until its slot is needed. */
  #sweepLater(): void {
    if (this.#isSweepDue || this.#used.length === 0) return;
    this.#isSweepDue = true;
    const sweep = (): void => {
      this.#isSweepDue = false;
      this.#sweep();
      this.#sweepLater();
    };
    inEmptyContext(() => setTimeout(sweep, SWEEP_MILLISECONDS + this.#used.length / SLOTS_PER_MILLISECOND).unref());
  }
}
