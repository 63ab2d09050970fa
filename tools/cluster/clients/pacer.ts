/** How often it is looked for what is due. */
const TICK_MILLISECONDS = 1;

/**
 * Calls for something so often in a second, evenly. What is late is made up for, and told when it was due: a load that
 * waited with the system would leave out of its latencies those who would have come meanwhile (coordinated omission).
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
