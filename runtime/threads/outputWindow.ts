/**
 * Counts what one worker has sent to the application, and what the application has handled of that. The worker blocks while
 * it is too far ahead, so the bound holds whichever code writes: a method, a timer, a continuation or one long loop.
 *
 * The application handles output without waiting for that worker, so no cycle of waiting can form.
 */
import { nextTurn } from "../wire/asyncContext.ts";

/** The cells are running totals, which wrap around. */
const [POSTED, FLUSHED, HANDLED] = [0, 1, 2];
export const WINDOW_BYTES = 3 * Int32Array.BYTES_PER_ELEMENT;

/** Keeps the sum of many large batches within 32 bits. */
const UNIT_BYTES = 256;

export function unitsOf(bytes: number): number {
  return Math.ceil(bytes / UNIT_BYTES);
}

export class OutputWindow {
  readonly #cells: Int32Array;
  /** The units that the application has taken in this turn. */
  #taken = 0;
  #waiting: (() => boolean)[] = [];

  constructor(memory: SharedArrayBuffer, offset: number) {
    this.#cells = new Int32Array(memory, offset, 3);
  }

  /** In the worker: charges for a message that is about to be posted. */
  post(bytes: number): void {
    Atomics.add(this.#cells, POSTED, unitsOf(bytes));
  }

  /** In the worker: ends a turn, and returns its bytes. */
  flush(): number {
    const posted = Atomics.load(this.#cells, POSTED);
    return ((posted - Atomics.exchange(this.#cells, FLUSHED, posted)) | 0) * UNIT_BYTES;
  }

  /** In the worker: blocks until at most so many bytes are unhandled. */
  wait(bytes: number): void {
    const posted = Atomics.load(this.#cells, POSTED);
    for (let handled; ((posted - (handled = Atomics.load(this.#cells, HANDLED))) | 0) > unitsOf(bytes);)
      Atomics.wait(this.#cells, HANDLED, handled);
  }

  /** In the application: reverses one {@link post}, once the event loop has turned, so that a flood starves no other work. */
  take(bytes: number): void {
    if (this.#taken === 0) nextTurn(this.#acknowledge);
    this.#taken += unitsOf(bytes);
  }

  /** True if the application has handled all turns that have ended. */
  get isEmpty(): boolean {
    return this.#hasHandled(Atomics.load(this.#cells, FLUSHED));
  }

  /** In the application: resolves when it has handled the turns that have ended by now. */
  async drain(): Promise<void> {
    const flushed = Atomics.load(this.#cells, FLUSHED);
    if (this.#hasHandled(flushed)) return;
    await new Promise<void>((resolve) => this.#waiting.push(() => this.#hasHandled(flushed) && (resolve(), true)));
  }

  #hasHandled(total: number): boolean {
    return ((total - Atomics.load(this.#cells, HANDLED)) | 0) <= 0;
  }

  readonly #acknowledge = (): void => {
    Atomics.add(this.#cells, HANDLED, this.#taken);
    this.#taken = 0;
    Atomics.notify(this.#cells, HANDLED);
    if (this.#waiting.length > 0) this.#waiting = this.#waiting.filter((tryToEnd) => !tryToEnd());
  };
}
