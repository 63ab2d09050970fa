import { RUN_DEFAULTS } from "../load/runInMemory.ts";
import type { RunResult } from "../load/runResult.ts";
import type { SystemDefinition } from "../../../runtime/index.ts";
import { RunningSystem, type LaunchOptions } from "./runningSystem.ts";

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
