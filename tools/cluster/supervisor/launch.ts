import { RUN_DEFAULTS, type RunOptions } from "../runInMemory.ts";
import type { RunResult } from "../runResult.ts";
import type { SystemDefinition } from "../../../runtime/index.ts";
import { RunningSystem } from "./runningSystem.ts";

/** The options of {@link launch} and {@link RunningSystem.start}. */
export interface LaunchOptions extends RunOptions {
  /** The absolute path of the module whose default export is the system. Each process imports it. */
  readonly modulePath: string;
  /** The absolute path of the module whose default export is `rewritten`. The two options must be given together. */
  readonly rewrittenPath?: string | undefined;
  /**
   * The configuration with which the modules are compiled.
   *
   * @defaultValue The nearest `tsconfig.json` of `modulePath`.
   */
  readonly tsconfig?: string | undefined;
  /**
   * The number of processes that host the clients.
   *
   * @defaultValue 1
   */
  readonly clientProcesses?: number | undefined;
  /**
   * The port of the first process. The others use consecutive ports.
   *
   * @defaultValue Any free ports.
   */
  readonly basePort?: number | undefined;
  /** Omits TLS, to measure its cost. Any local process can then take part in the run. */
  readonly plainTcp?: boolean | undefined;
  /**
   * Multiplies the interval of heartbeats, their timeout, and the delay that counts as overload. A benchmark that gives each
   * process a fraction of a core sets it. Heartbeats would otherwise use much of that fraction, and the pauses that enforce it
   * would look like overload.
   *
   * @defaultValue 1
   */
  readonly slowdown?: number | undefined;
  /** Replaces the built-in clients with a relay on this port, or on any free port if 0. See docs/reference/relay.md. */
  readonly relayPort?: number | undefined;
  /** Runs during the measured window, to kill and restart processes. The window stays open until it resolves. */
  readonly injectFaults?: ((running: RunningSystem) => Promise<void>) | undefined;
}

/**
 * Runs a system with one operating-system process per instance under closed-loop load, and measures it. Every child
 * process is stopped afterwards, even if this process is interrupted or exits.
 *
 * @param system The default export of `options.modulePath`.
 * @throws Error when the data directory is unusable, or a process cannot start, cannot reach another or exits early.
 * @example
 * import voting from "./run.ts";
 *
 * const result = await launch(voting, { modulePath: resolve("run.ts"), seconds: 10 });
 * console.log(result.busiest.name);
 */
export async function launch(system: SystemDefinition, options: LaunchOptions): Promise<RunResult> {
  const running = await RunningSystem.start(system, options);
  try {
    await running.elapse(options.warmUpSeconds ?? RUN_DEFAULTS.warmUpSeconds);
    running.beginWindow();
    await Promise.all([
      running.elapse(options.seconds ?? RUN_DEFAULTS.seconds),
      running.unlessFailed(options.injectFaults?.(running) ?? Promise.resolve()),
    ]);
    return await running.endWindow();
  } finally {
    await running.stop();
  }
}
