const TICK_MILLISECONDS = 1;

/**
 * Calls `onDue` at a fixed rate. Late calls are made up and receive their scheduled time. A load that slowed down with
 * the system would hide the latency of the requests that it skipped (coordinated omission).
 */
export class Pacer {
  readonly #timer: NodeJS.Timeout;

  constructor(perSecond: number, onDue: (due: number) => void) {
    const begun = performance.now();
    let done = 0;
    this.#timer = setInterval(() => {
      const owed = Math.floor(((performance.now() - begun) * perSecond) / 1000);
      for (; done < owed; done++) onDue(begun + ((done + 1) * 1000) / perSecond);
    }, TICK_MILLISECONDS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
