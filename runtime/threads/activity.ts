/**
 * Finds a thread that is stuck in a method, such as `@Ask() spin() { for (;;); }`. It can report nothing itself, so it
 * notes each method in shared memory, and the main thread looks at that once a second.
 */
import { ALL_INITIAL_TIMERS } from "../../decorators/conventions.ts";
import { describeHandler } from "../wire/reservedHandlers.ts";

/** The cells of the memory: a count of the methods that have begun, and the number of the running one, or 0. */
const [BEGUN, METHOD] = [0, 1];

export const LOOK_MILLISECONDS = 1000;
const PATIENCE_SECONDS = 5;

/**
 * Returns the function with which a worker notes the method that begins or resumes, and undefined at its end.
 *
 * @param announce Passes each new name to {@link Activity.learn}.
 */
export function noteActivity(
  memory: SharedArrayBuffer,
  announce: (method: string) => void,
): (method: string | undefined) => void {
  // Plain writes suffice, because the reader only acts on values that have stood for seconds.
  const cells = new Int32Array(memory);
  const numbers = new Map<string, number>();
  let begun = 0;
  return (method) => {
    if (method === undefined) return void (cells[METHOD] = 0);
    let number = numbers.get(method);
    if (number === undefined) {
      numbers.set(method, (number = numbers.size + 1));
      announce(method);
    }
    cells[BEGUN] = begun = (begun + 1) | 0;
    cells[METHOD] = number;
  };
}

/** The main thread's view of one worker. */
export class Activity {
  readonly memory = new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT);
  readonly #cells = new Int32Array(this.memory);
  readonly #methods: (string | undefined)[] = [undefined];
  #begun = 0;
  #seconds = 0;

  /** @param thread For example `Thread 1 of Bank`. */
  constructor(private readonly thread: string) {}

  learn(method: string): void {
    this.#methods.push(method === ALL_INITIAL_TIMERS ? "the constructor" : describeHandler(method));
  }

  /** Describes the method that is running, if one is. */
  describe(): string | undefined {
    const method = this.#methods[Atomics.load(this.#cells, METHOD)];
    return method && `${this.thread} is stuck in ${method}`;
  }

  /** Counts one second, and returns a line for the log when a method has exceeded the patience. */
  look(): string | undefined {
    const begun = Atomics.load(this.#cells, BEGUN);
    this.#seconds = begun === this.#begun ? this.#seconds + 1 : 0;
    this.#begun = begun;
    const stuck = this.#seconds === PATIENCE_SECONDS ? this.describe() : undefined;
    return stuck && `${stuck}, which has run for ${String(PATIENCE_SECONDS)} seconds. Its other calls wait.`;
  }
}
