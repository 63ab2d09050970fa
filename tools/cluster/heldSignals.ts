/** Defers termination signals until the process has cleaned up. */
export const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export class HeldSignals {
  #held: NodeJS.Signals | undefined;

  readonly #onSignal: (signal: NodeJS.Signals) => void;

  constructor(onSignal: (signal: NodeJS.Signals) => void = () => undefined) {
    this.#onSignal = onSignal;
    for (const signal of SIGNALS) process.on(signal, this.#hold);
  }

  /** @throws Error when a signal has been received. */
  throwIfAny(): void {
    if (this.#held !== undefined) throw new Error(`The operation was interrupted by ${this.#held}.`);
  }

  /** Stops deferring signals, and raises the deferred one, if any. */
  release(): void {
    for (const signal of SIGNALS) process.off(signal, this.#hold);
    if (this.#held !== undefined) process.kill(process.pid, this.#held);
  }

  readonly #hold = (signal: NodeJS.Signals): void => {
    this.#held = signal;
    this.#onSignal(signal);
  };
}
