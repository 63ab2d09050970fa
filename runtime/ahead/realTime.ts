/** The clock and the timers, taken before a test can fake them. Otherwise a queued call would wait for that test. */
import { performance } from "node:perf_hooks";
import * as timers from "node:timers";

export const { setImmediate, setInterval, clearInterval, setTimeout, clearTimeout } = timers;

export const now: () => number = performance.now.bind(performance);

const RESOLVED = Promise.resolve();

export function queueMicrotask(task: () => void): void {
  void RESOLVED.then(task);
}

const nextTick = process.nextTick.bind(process);
let turn = 0;
let isEndWatched = false;

/** Returns a number that stays the same until the pending promise reactions, and those that they cause, have run. */
export function currentTurn(): number {
  // A tick that a reaction requests runs once no reaction is left.
  if (!isEndWatched) afterTurn(endTurn, 1);
  isEndWatched = true;
  return turn;
}

function endTurn(): void {
  turn++;
  isEndWatched = false;
}

/** Code that awaits no I/O may still alternate between ticks and reactions, as a store in memory does. */
const ROUNDS_OF_TICKS = 16;

/** Runs a task after the pending ticks and promise reactions, and before the event loop continues. */
export function afterTurn(task: () => void, rounds: number = ROUNDS_OF_TICKS): void {
  queueMicrotask(() => nextTick(() => (rounds > 1 ? afterTurn(task, rounds - 1) : task())));
}
