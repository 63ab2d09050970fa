/** The wait that precedes a stop on the thread of a test. It uses the real clock, because a fake one may stand still. */
import { performance } from "node:perf_hooks";
import * as timers from "node:timers";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";

const { setTimeout: setRealTimeout } = timers;

/** A call that waits for a fake timer may never end, and a runner gives a test five seconds. */
const FAKED_MILLISECONDS = 2000;

/** Waits, for a limited time, for the open calls, and for the real timeouts that are set by then. */
export async function finishOnThisThread(isBusy: () => boolean, timeouts: () => readonly object[]): Promise<void> {
  const isFaked = setTimeout !== setRealTimeout;
  const end = performance.now() + (isFaked ? FAKED_MILLISECONDS : DRAIN_MILLISECONDS);
  const waitWhile = async (isOpen: () => boolean): Promise<void> => {
    do await new Promise((resolve) => setRealTimeout(resolve, 1));
    while (isOpen() && performance.now() < end);
  };
  await waitWhile(isBusy);
  const due = new Set(isFaked ? [] : timeouts());
  await waitWhile(() => isBusy() || timeouts().some((timeout) => due.has(timeout)));
}
