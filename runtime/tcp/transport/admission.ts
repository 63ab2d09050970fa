/**
 * Delay-based admission control. While work waits too long, here or at a peer that makes progress, clients receive no
 * credit. Connections between servers are never paused, because a cycle of waiting nodes would deadlock.
 */

/** Work that waits longer than this is a sign of overload. */
const TARGET_MILLISECONDS = 50;
/** The number of hops that pressure is passed on. The limit lets pressure die out in a cycle of processes. */
const HOPS = 4;
/** The number of messages that all clients together may send ahead of those that have been handled. */
const WINDOW = { least: 16, initial: 256, most: 8192 } as const;
const LEAST_SHARE = 4;

/** A link on which a peer reports pressure. */
interface Source {
  readonly pressure: number;
}

export class Admission {
  #isOverloaded = false;
  /** The two highest pressures of peers, so that no peer hears its own pressure back. */
  #highest: Source | undefined;
  #first = 0;
  #second = 0;
  #window: number = WINDOW.initial;
  #wasClosed = false;

  /** True while clients receive no credit. */
  get isClosed(): boolean {
    return this.#isOverloaded || this.#first > 0;
  }

  /** True if this process itself is the cause, in which case no message from a peer will signal the end. */
  get isOverloaded(): boolean {
    return this.#isOverloaded;
  }

  /**
   * Records the state at the end of a turn, whose messages waited for `delay` milliseconds.
   *
   * @returns true if the credit or the pressure for some peer may have changed.
   */
  update(delay: number, isOverBudget: boolean, sources: ReadonlySet<Source>): boolean {
    const { isClosed, isOverloaded } = this;
    this.#isOverloaded = delay > TARGET_MILLISECONDS || isOverBudget;
    if (!isClosed && !this.#isOverloaded && sources.size === 0) return false;
    const [highest, first, second] = [this.#highest, this.#first, this.#second];
    [this.#highest, this.#first, this.#second] = [undefined, 0, 0];
    for (const source of sources) {
      const pressure = Math.min(source.pressure, HOPS);
      if (pressure > this.#first) [this.#highest, this.#first, this.#second] = [source, pressure, this.#first];
      else if (pressure > this.#second) this.#second = pressure;
    }
    if (this.isClosed && !isClosed) {
      // Without this, one window of expensive messages could be seconds of work.
      if (!this.#wasClosed) this.#window = Math.max(WINDOW.least, this.#window / 2);
      this.#wasClosed = true;
    }
    const hasSamePressure = highest === this.#highest && first === this.#first && second === this.#second;
    return isOverloaded !== this.#isOverloaded || !hasSamePressure;
  }

  /** Widens the window after an interval without overload. */
  tick(): void {
    if (!this.#wasClosed) this.#window = Math.min(WINDOW.most, this.#window * 1.5);
    this.#wasClosed = this.isClosed;
  }

  /** Returns the pressure to report to a peer. */
  pressureFor(peer: Source): number {
    return this.#isOverloaded ? HOPS : Math.max(0, (peer === this.#highest ? this.#second : this.#first) - 1);
  }

  /** Returns the number of messages that each of `clients` may send ahead. */
  share(clients: number): number {
    return this.isClosed ? 0 : Math.max(LEAST_SHARE, Math.floor(this.#window / clients));
  }
}
