/** The time of a role under test. */
import { nextTurn } from "../../runtime/index.ts";

/** The part of a clock of `@sinonjs/fake-timers` that a tested role needs. */
export interface TestClock {
  setTimeout(fire: () => void, milliseconds: number): unknown;
  clearTimeout(handle: unknown): void;
  tickAsync(milliseconds: number): Promise<unknown>;
}

/**
 * Returns the clock behind the fake timers of Jest, Vitest or Sinon, which also drives `Date` and `setTimeout`.
 * Without fake timers, it returns a new clock.
 */
export function testClock(): TestClock {
  return (setTimeout as { readonly clock?: TestClock }).clock ?? new ManualClock();
}

/** Waits until all promise reactions have run. */
export function reactions(): Promise<void> {
  return new Promise((resolve) => nextTurn(resolve));
}

interface Alarm {
  readonly due: number;
  readonly fire: () => void;
}

class ManualClock implements TestClock {
  #now = 0;
  readonly #alarms = new Set<Alarm>();

  setTimeout(fire: () => void, milliseconds: number): Alarm {
    const alarm = { due: this.#now + milliseconds, fire };
    this.#alarms.add(alarm);
    return alarm;
  }

  clearTimeout(alarm: Alarm): void {
    this.#alarms.delete(alarm);
  }

  async tickAsync(milliseconds: number): Promise<void> {
    const end = this.#now + milliseconds;
    for (;;) {
      await reactions();
      const [next] = [...this.#alarms].sort((a, b) => a.due - b.due);
      if (next === undefined || next.due > end) break;
      this.#alarms.delete(next);
      this.#now = next.due;
      next.fire();
    }
    this.#now = end;
  }
}
