/**
 * Lets several replays take turns. The speed of a shared machine can change by half within seconds, which cancels in a
 * ratio only if both sides run in the same seconds. A turn is long enough that the processes do not disturb each
 * other's caches.
 */
export class Turns {
  readonly #waiting: (() => void)[] = [];
  #members: number;

  constructor(members: number) {
    this.#members = members;
  }

  /**
   * Ends the caller's turn, and resolves at its next one. No turn begins before all members have asked for their first.
   */
  take(): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      this.#resumeNext();
    });
  }

  /** Ends the caller's last turn. */
  leave(): void {
    this.#members--;
    this.#resumeNext();
  }

  #resumeNext(): void {
    if (this.#waiting.length >= this.#members) this.#waiting.shift()?.();
  }
}
