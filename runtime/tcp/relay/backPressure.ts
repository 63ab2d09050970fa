/** A connection from outside the system that can be paused. */
export interface Pausable {
  pause(): void;
  resume(): void;
}

/**
 * Pauses a relay's clients while their messages wait for credit. A client is paused only after it has been read, so a
 * quiet client is not held up by an eager one, and eager ones take turns.
 */
export class BackPressure {
  readonly #isEngaged: () => boolean;
  readonly #paused = new Set<Pausable>();

  constructor(isEngaged: () => boolean) {
    this.#isEngaged = isEngaged;
  }

  /** Pauses a client whose input has just been read, if messages are waiting. */
  throttle(client: Pausable): void {
    if (!this.#isEngaged()) return;
    this.#paused.add(client);
    client.pause();
  }

  /** Resumes the paused clients if no message is waiting. */
  relieve(): void {
    if (this.#paused.size === 0 || this.#isEngaged()) return;
    for (const client of this.#paused) client.resume();
    this.#paused.clear();
  }
}
