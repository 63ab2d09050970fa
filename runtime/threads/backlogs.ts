/**
 * The unfinished work of each thread, in shared memory. It is all the flow control that threads need.
 *
 * - A worker pauses while another is overloaded and has more unhandled input than it has itself. The worker with
 *   the most never pauses, so two workers that send to each other cannot wait for each other.
 * - The application's messages wait while any worker is overloaded, since a fast one may pass them on to a slow one.
 * - A worker blocks while the application is too far behind its output; see outputWindow.ts.
 */
import { OutputWindow, unitsOf, WINDOW_BYTES } from "./outputWindow.ts";

/** The charge for a message besides its bytes. With {@link LIMIT_BYTES}, a thread queues about 16,000 small ones. */
export const MESSAGE_BYTES = 1024;
export const LIMIT_BYTES = 16 * 1024 * 1024;
/** The interval at which a thread that waits looks at the backlogs again. */
export const RECHECK_MILLISECONDS = 1;

/** How far a worker may be ahead of the application's listeners and console. It bounds their lag by about 500 calls. */
export const LEAD_BYTES = 512 * 1024;

const LIMIT = unitsOf(LIMIT_BYTES);
const BYTES_PER_THREAD = 2 * Int32Array.BYTES_PER_ELEMENT + 2 * WINDOW_BYTES;

export class Backlogs {
  readonly memory: SharedArrayBuffer;
  /** By thread: the input that has been posted to it, and that it has not handled. */
  readonly #unhandled: Int32Array;
  /** By thread: the output that waits for a sync, a sibling or a fence. It may need more input, so no worker waits for it. */
  readonly #held: Int32Array;
  /** Two for each thread: for its frames, and for its console. */
  readonly #windows: readonly OutputWindow[];

  constructor(threads: number, memory = new SharedArrayBuffer(threads * BYTES_PER_THREAD)) {
    this.memory = memory;
    this.#unhandled = new Int32Array(memory, 0, threads);
    this.#held = new Int32Array(memory, this.#unhandled.byteLength, threads);
    const offsetOf = (index: number): number => 2 * this.#held.byteLength + index * WINDOW_BYTES;
    this.#windows = Array.from({ length: 2 * threads }, (_, index) => new OutputWindow(memory, offsetOf(index)));
  }

  outputOf(worker: number): OutputWindow {
    return this.#windows[2 * worker] as OutputWindow;
  }

  consoleOf(worker: number): OutputWindow {
    return this.#windows[2 * worker + 1] as OutputWindow;
  }

  /** Charges a worker for a batch that is about to be posted to it. */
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

  /** True if no worker has input. */
  get isEmpty(): boolean {
    return greatestOf(this.#unhandled) === 0;
  }

  get hasOutput(): boolean {
    return this.#windows.some(({ isEmpty }) => !isEmpty);
  }

  /** Resolves when the application has handled the output that the workers have flushed by now. */
  async drainOutput(): Promise<void> {
    await Promise.all(this.#windows.map((window) => window.drain()));
  }
}

function greatestOf(counters: Int32Array): number {
  let greatest = 0;
  for (let thread = 0; thread < counters.length; thread++)
    greatest = Math.max(greatest, Atomics.load(counters, thread));
  return greatest;
}
