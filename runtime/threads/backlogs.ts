/**
 * The unfinished work of each thread, in shared memory. It is all the flow control that threads need.
 *
 * - A worker pauses while another thread is overloaded and has more unhandled input than it has itself. The thread with
 *   the most never pauses, so two workers that send to each other cannot wait for each other.
 * - The application's messages wait while any thread is overloaded, since a fast one may pass them on to a slow one.
 */

/** The charge for a message besides its bytes. With {@link LIMIT_BYTES}, a thread queues about 16,000 small ones. */
export const MESSAGE_BYTES = 1024;
export const LIMIT_BYTES = 16 * 1024 * 1024;
/** The interval at which a thread that waits looks at the backlogs again. */
export const RECHECK_MILLISECONDS = 1;

/** Keeps the sum of many large batches within 32 bits. */
const UNIT_BYTES = 256;
const LIMIT = LIMIT_BYTES / UNIT_BYTES;

export class Backlogs {
  readonly memory: SharedArrayBuffer;
  /** By thread: the input that has been posted to it, and that it has not handled. */
  readonly #unhandled: Int32Array;
  /** By thread: the output that waits for a sync, a sibling or a fence. It may need more input, so no worker waits for it. */
  readonly #held: Int32Array;

  constructor(threads: number, memory = new SharedArrayBuffer(2 * threads * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#unhandled = new Int32Array(memory, 0, threads);
    this.#held = new Int32Array(memory, this.#unhandled.byteLength, threads);
  }

  /** Charges a thread for a batch that is about to be posted to it. */
  charge(thread: number, bytes: number): void {
    Atomics.add(this.#unhandled, thread, unitsOf(bytes));
  }

  /** Reverses one call of {@link charge}. */
  discharge(thread: number, bytes: number): void {
    Atomics.sub(this.#unhandled, thread, unitsOf(bytes));
  }

  setHeld(thread: number, bytes: number): void {
    Atomics.store(this.#held, thread, unitsOf(bytes));
  }

  mustPause(thread: number): boolean {
    const greatest = greatestOf(this.#unhandled);
    return greatest > LIMIT && greatest > Atomics.load(this.#unhandled, thread);
  }

  get isOverloaded(): boolean {
    return greatestOf(this.#unhandled) > LIMIT || greatestOf(this.#held) > LIMIT;
  }

  get isEmpty(): boolean {
    return greatestOf(this.#unhandled) === 0;
  }
}

function unitsOf(bytes: number): number {
  return Math.ceil(bytes / UNIT_BYTES);
}

function greatestOf(counters: Int32Array): number {
  let greatest = 0;
  for (let thread = 0; thread < counters.length; thread++)
    greatest = Math.max(greatest, Atomics.load(counters, thread));
  return greatest;
}
