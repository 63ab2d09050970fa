/** The handshake was refused. Retrying cannot succeed. */
export class RefusedError extends Error {
  override readonly name = "RefusedError";
}

const SHORTEST_PAUSE_MILLISECONDS = 20;
const LONGEST_PAUSE_MILLISECONDS = 1_000;

/** Connects to one process, and reconnects when the connection is lost. */
export class Dialer {
  readonly #dial: (connection: number) => Promise<void>;
  #connections = 0;
  #attempt: Promise<void> | undefined;
  #pause = SHORTEST_PAUSE_MILLISECONDS;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

  /** @param dial Opens a connection, given the number of earlier attempts. */
  constructor(dial: (connection: number) => Promise<void>) {
    this.#dial = dial;
  }

  /** Connects. Concurrent calls share one attempt, and errors from `dial` propagate. */
  connect(): Promise<void> {
    clearTimeout(this.#timer);
    this.#attempt ??= this.#dial(this.#connections++).finally(() => {
      this.#attempt = undefined;
    });
    return this.#attempt;
  }

  /** Reconnects with exponential backoff until an attempt succeeds or is refused. */
  reconnect(): void {
    if (this.#stopped) return;
    const pause = this.#pause;
    this.#pause = Math.min(2 * pause, LONGEST_PAUSE_MILLISECONDS);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#try(), pause);
  }

  /** Stops reconnecting. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  async #try(): Promise<void> {
    try {
      await this.connect();
      this.#pause = SHORTEST_PAUSE_MILLISECONDS;
    } catch (error) {
      if (!(error instanceof RefusedError)) this.reconnect();
    }
  }
}
/** Another process of the run does not respond. This is usually a symptom of that process having exited. */
export class UnreachableError extends Error {
  override readonly name = "UnreachableError";
}
