/**
 * Ends simulated code that runs without bound. The time limit also bounds what a loop can allocate.
 *
 * A limit for each activation would cost more than most activations. A whole run therefore gets one limit first, and only a run
 * that exceeds it is repeated with a limit for each activation. A slow machine thus changes the time that a run takes, and not
 * its verdict.
 */
import { Script } from "node:vm";
import { isNativeError } from "node:util/types";
import { type Guard, resetAmbient, resetEncoder } from "../../../runtime/index.ts";
import { restoringTraps } from "./hostCalls.ts";

/** The time that one activation may take, in milliseconds. */
const ACTIVATION_LIMIT = 400;
const MAX_STRETCH = 10;

/** Replaces the result of an activation that the watchdog has terminated. */
class RunawayError extends Error {
  override readonly name = "RunawayError";

  constructor() {
    super(`The activation did not end within ${String(ACTIVATION_LIMIT)} ms, or exhausted the memory.`);
  }
}

/**
 * Tests whether an activation failed because it ran, allocated or recursed without bound.
 *
 * @example
 * const runaways = fragments.filter(({ failure }) => isRunaway(failure?.error));
 */
export function isRunaway(error: unknown): boolean {
  // The error may come from another realm, and V8 gives a stack overflow no code.
  return (
    error instanceof RunawayError || (isNativeError(error) && error.message === "Maximum call stack size exceeded")
  );
}

/** Observes the activations of all simulations in this process. */
export interface ActivationMonitor {
  /** @returns false if the activation must fail like a runaway, without being run. */
  begin(description: string, payload: Uint8Array | string): boolean;
  end(): void;
}

let monitor: ActivationMonitor | undefined;

/**
 * Installs the process-wide observer of activations. It applies to hosts that are constructed afterwards.
 *
 * @example
 * monitorActivations({ begin: (description) => !hung.has(description), end() {} });
 */
export function monitorActivations(observer: ActivationMonitor): void {
  monitor = observer;
}

/** The simulator traps this function while it runs. */
const cpuUsage = process.cpuUsage.bind(process);
const CALLEE = Symbol.for("riven.watchdog");
const call = new Script(`globalThis[Symbol.for("riven.watchdog")]()`);
const realGlobal = new Script("globalThis").runInThisContext() as Record<symbol, unknown>;

let current: Guard | undefined;

/**
 * Returns the guard for a host that is constructed now, if it needs one.
 *
 * @param running Identifies the activation that the host is about to run; undefined while it is constructed.
 */
export function currentGuard(running: () => Parameters<ActivationMonitor["begin"]> | undefined): Guard | undefined {
  const [timed, observer] = [current, monitor];
  if (observer === undefined) return timed;
  return (run) => {
    const activation = running();
    if (activation !== undefined && !observer.begin(...activation)) throw new RunawayError();
    try {
      return timed === undefined ? run() : timed(run);
    } finally {
      observer.end();
    }
  };
}

/**
 * Calls the deterministic function `run`, and calls it again under a guard if it takes long. In the second attempt, an
 * activation that exceeds 400 ms fails with an error that {@link isRunaway} recognises.
 *
 * @example
 * const run = withWatchdog(() => simulate({ deployment, operations: 4, scheduler: randomScheduler(seed) }));
 */
export function withWatchdog<T>(run: () => T): T {
  const quick = within(ACTIVATION_LIMIT, run);
  if (quick !== undefined) return quick.value;
  resetAmbient();
  // The timer measures real time. If other processes took the CPU, the attempt proves nothing and is repeated with more time.
  for (let stretch = 1; ; stretch *= 3) {
    const attempt = { isStarved: false };
    current = createGuard(stretch, attempt);
    try {
      const value = run();
      if (!attempt.isStarved || stretch > MAX_STRETCH) return value;
    } catch (error) {
      // An error in a constructor ends the whole run.
      if (!attempt.isStarved || stretch > MAX_STRETCH) throw error;
    } finally {
      current = undefined;
    }
  }
}

function createGuard(stretch: number, attempt: { isStarved: boolean }): Guard {
  let limit = ACTIVATION_LIMIT;
  return (activation) => {
    const before = cpuUsage();
    const result = within(stretch * limit, activation);
    if (result !== undefined) return result.value;
    const { user, system } = cpuUsage(before);
    if ((user + system) / 1000 < limit / 2) attempt.isStarved = true;
    // The original is replayed afterwards. It counts as bounded only if it is clearly faster than what was just ended.
    limit = ACTIVATION_LIMIT / 8;
    throw new RunawayError();
  };
}

/** Returns undefined when `work` was terminated. Termination skips `finally` blocks. */
function within<T>(milliseconds: number, work: () => T): { readonly value: T } | undefined {
  realGlobal[CALLEE] = work;
  try {
    return { value: restoringTraps(() => call.runInThisContext({ timeout: milliseconds, displayErrors: false }) as T) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    resetEncoder();
    return undefined;
  }
}
