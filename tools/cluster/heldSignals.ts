/** Lets somebody who interrupts this process wait until it has put away what it was at. */
export const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

export class HeldSignals {
  #held: NodeJS.Signals | undefined;

  readonly #onSignal: (signal: NodeJS.Signals) => void;

  constructor(onSignal: (signal: NodeJS.Signals) => void = () => undefined) {
    this.#onSignal = onSignal;
    for (const signal of SIGNALS) process.on(signal, this.#hold);
  }

  /** @throws Error when there was a signal. */
  throwIfAny(): void {
    if (this.#held !== undefined) throw new Error(`It was interrupted by ${this.#held}.`);
  }

  /** From now on signals take effect, and one that was held does so at once. */
  release(): void {
    for (const signal of SIGNALS) process.off(signal, this.#hold);
    if (this.#held !== undefined) process.kill(process.pid, this.#held);
  }

  readonly #hold = (signal: NodeJS.Signals): void => {
    this.#held = signal;
    this.#onSignal(signal);
  };
}
