/**
 * Ends simulated code that runs without bound. The time limit also bounds what a loop can allocate.
 *
 * A limit for each activation would cost more than most activations. A whole run therefore gets one limit first, and
 * only a run that may contain a slow activation is repeated with a limit for each. A slow machine thus changes the time
 * that a run takes, and not its verdict.
 */
import { Script } from "node:vm";
import { isDeepStrictEqual } from "node:util";
import { withMutedSinks } from "../../../decorators/sink.ts";
import { type Watchdog, resetAmbient, resetEncoder } from "../../../runtime/index.ts";
import { restoringTraps } from "./hostCalls.ts";

/** The time that one activation may take, in milliseconds. */
const ACTIVATION_LIMIT = 400;
const MAX_ATTEMPTS = 6;
/** A loop that gets the processor allocates for all of its time, so a longer limit could exhaust the memory. */
const MAX_STRETCH_FOR_PAUSES = 4;

/** The time for a whole run, once a run of the same campaign has turned out to consist of many short activations. */
const LONG_RUN_LIMIT = 12_000;
const MANY_ACTIVATIONS = 200;
const withLongRuns = new WeakSet<object>();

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
    error instanceof RunawayError || (Error.isError(error) && error.message === "Maximum call stack size exceeded")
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

/** The simulator traps these functions while it runs. */
const now = performance.now.bind(performance);
const cpuUsage = process.cpuUsage.bind(process);
const CALLEE = Symbol.for("riven.watchdog");
const call = new Script(`globalThis[Symbol.for("riven.watchdog")]()`);
const realGlobal = new Script("globalThis").runInThisContext() as Record<symbol, unknown>;

let current: Watchdog | undefined;

/**
 * Returns the guard for a host that is constructed now, if it needs one.
 *
 * @param running Identifies the activation that the host is about to run; undefined while it is constructed.
 */
export function currentGuard(running: () => Parameters<ActivationMonitor["begin"]> | undefined): Watchdog | undefined {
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
 * Calls the deterministic function `run`, and calls it again under a guard if it takes long. An activation that then
 * exceeds 400 ms in two consecutive attempts fails with an error that {@link isRunaway} recognises. If the attempts
 * disagree, or the machine is busy, the next one has a longer limit.
 *
 * @param campaign Any object that is the same for runs of a similar length.
 * @param isLong True if those runs are known to be long, which saves the attempts that would show it.
 * @example
 * const run = withWatchdog(() => simulate({ deployment, operations: 4, scheduler: randomScheduler(seed) }));
 */
export function withWatchdog<T>(run: () => T, campaign: object = {}, isLong = false): T {
  if (isLong) withLongRuns.add(campaign);
  const quick = runWithOneLimit(run, campaign);
  if (quick !== undefined) return quick.value;
  let previous: Attempt | undefined;
  for (let count = 1, stretch = 1; ; count++) {
    const attempt: Attempt = { terminated: [], isStarved: false };
    const isFinal = (): boolean => count === MAX_ATTEMPTS || isConclusive(attempt, previous);
    current = createGuard(stretch, attempt);
    try {
      const value = run();
      if (isFinal()) return value;
    } catch (error) {
      // An error in a constructor ends the whole run.
      if (isFinal()) throw error;
    } finally {
      current = undefined;
    }
    // Pauses that move from attempt to attempt, as the collections of a large heap do, must come to fit into the limit.
    const mayHavePaused = previous !== undefined && stretch < MAX_STRETCH_FOR_PAUSES;
    if (attempt.isStarved || mayHavePaused) stretch *= 2;
    previous = attempt;
  }
}

/** Returns undefined unless the run has ended, and no activation has exceeded its limit. */
function runWithOneLimit<T>(run: () => T, campaign: object): { readonly value: T } | undefined {
  const isLong = withLongRuns.has(campaign);
  const activations = { ended: 0, longest: 0 };
  current = (activation) => {
    const start = now();
    try {
      return activation();
    } finally {
      activations.ended += 1;
      activations.longest = Math.max(activations.longest, now() - start);
    }
  };
  let result: { readonly value: T } | undefined;
  try {
    result = withTimeLimit(isLong ? LONG_RUN_LIMIT : ACTIVATION_LIMIT, run);
  } finally {
    current = undefined;
  }
  if (activations.longest > ACTIVATION_LIMIT) return undefined;
  if (result !== undefined || isLong || activations.ended < MANY_ACTIVATIONS) return result;
  withLongRuns.add(campaign);
  return runWithOneLimit(run, campaign);
}

interface Attempt {
  /** The positions in the run of the activations that the watchdog has terminated. */
  readonly terminated: number[];
  /** True if other processes took most of the time of a terminated activation. */
  isStarved: boolean;
}

/**
 * A garbage collection can exceed the limit in any activation, but only a runaway exceeds it in the same activation
 * twice.
 */
function isConclusive({ terminated, isStarved }: Attempt, previous: Attempt | undefined): boolean {
  return terminated.length === 0 || (!isStarved && isDeepStrictEqual(terminated, previous?.terminated));
}

function createGuard(stretch: number, attempt: Attempt): Watchdog {
  let activations = 0;
  return (activation) => {
    // The original is replayed afterwards. It counts as bounded only if it is clearly faster than what was terminated.
    const limit = attempt.terminated.length === 0 ? ACTIVATION_LIMIT : ACTIVATION_LIMIT / 8;
    const position = activations++;
    const before = cpuUsage();
    const result = within(stretch * limit, activation);
    if (result !== undefined) return result.value;
    const { user, system } = cpuUsage(before);
    if ((user + system) / 1000 < limit / 2) attempt.isStarved = true;
    attempt.terminated.push(position);
    throw new RunawayError();
  };
}

/** Calls `run`, and terminates it after some time, whatever it executes. Returns undefined in that case. */
export function withTimeLimit<T>(milliseconds: number, run: () => T): { readonly value: T } | undefined {
  const result = within(milliseconds, run);
  if (result === undefined) resetAmbient();
  return result;
}

/** Returns undefined when `work` was terminated. Termination skips `finally` blocks. */
function within<T>(milliseconds: number, work: () => T): { readonly value: T } | undefined {
  realGlobal[CALLEE] = work;
  try {
    const run = (): T => call.runInThisContext({ timeout: milliseconds, displayErrors: false }) as T;
    // The simulation mutes the sinks itself, but would leave them muted if it is terminated.
    return { value: restoringTraps(() => withMutedSinks(run)) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    resetEncoder();
    return undefined;
  }
}
