/**
 * Chooses the context of `AsyncLocalStorage` in which the application's code is called back. One turn of the event loop
 * serves many calls, so the context that it happens to inherit would be that of another request.
 */
import { AsyncResource } from "node:async_hooks";
import { setImmediate } from "node:timers";
import { runInThisContext } from "node:vm";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import type { Cause } from "./cause.ts";
import { IS_SANDBOXED } from "./runnerProcess.ts";

/** The context of the code that constructs it. */
export class CallerContext extends AsyncResource implements Cause {
  constructor() {
    super("RivenCall");
  }

  run<T>(work: () => T): T {
    return this.runInAsyncScope(work);
  }

  hold(): this {
    return this;
  }

  release(): void {}
}

let empty: CallerContext | undefined;

/**
 * Prepares {@link inEmptyContext}. Even this module may have been imported by a request, and Node has no function that
 * leaves all stores. But it creates a transferred port outside any callback, so the listeners of that port have none.
 */
export async function findEmptyContext(): Promise<void> {
  empty ??= await new Promise<CallerContext>((resolve) => {
    const [outer, inner] = [new MessageChannel(), new MessageChannel()];
    outer.port2.once("message", (transferred: MessagePort) =>
      transferred.once("message", () => {
        resolve(new CallerContext());
        outer.port1.close();
        inner.port1.close();
      }),
    );
    outer.port1.postMessage(inner.port2, [inner.port2]);
    inner.port1.postMessage(undefined);
  });
}

export function inEmptyContext<T>(work: () => T): T {
  return empty === undefined ? work() : empty.run(work);
}

export function inContextOf<T>(cause: Cause | undefined, work: () => T): T {
  return cause?.run === undefined ? inEmptyContext(work) : cause.run(work);
}

/** Runs a function in the next turn of the event loop, even after a test has installed fake timers. */
export const nextTurn: (run: () => void) => void = setImmediate;

/** Jest gives a test a copy of `process`, which it may have faked before this module loads. */
const realProcess = IS_SANDBOXED ? (runInThisContext("process") as NodeJS.Process) : process;
const nextTick = realProcess.nextTick.bind(realProcess);

/** Runs a function in this turn of the event loop, once all microtasks have run, including those that they queue. */
export function afterMicrotasks(run: () => void): void {
  void Promise.resolve().then(() => nextTick(run));
}
