/** A connection from outside the system that can be paused. */
export interface Pausable {
  pause(): void;
  resume(): void;
}

/**
 * Pauses reading from clients while any outbound queue exceeds its soft limit, so that no new work enters. Internal
 * connections are never paused, because a cycle of waiting nodes would deadlock.
 */
export class BackPressure {
  readonly #congested = new Set<object>();
  readonly #clients = new Set<Pausable>();

  get engaged(): boolean {
    return this.#congested.size > 0;
  }

  addClient(client: Pausable): void {
    this.#clients.add(client);
    if (this.engaged) client.pause();
  }

  removeClient(client: Pausable): void {
    this.#clients.delete(client);
  }

  /** Records that a queue exceeds its limit. */
  engage(queue: object): void {
    this.#congested.add(queue);
    if (this.#congested.size === 1) for (const client of this.#clients) client.pause();
  }

  /** Records that a queue has drained or closed. */
  release(queue: object): void {
    if (this.#congested.delete(queue) && this.#congested.size === 0)
      for (const client of this.#clients) client.resume();
  }
}
