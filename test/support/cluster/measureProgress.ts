import type { RunResult } from "../../../tools/cluster/load/runResult.ts";
import type { ClusterUnderLoad } from "../../../tools/cluster/local/clusterUnderLoad.ts";

type Condition = (result: RunResult) => boolean;

/**
 * Measures ever longer windows until commands complete in one that meets `isEnough`, because a slow disk or a busy machine
 * can stall any fixed window. A window with failures is returned at once, so that repeating never hides one. The last
 * window, of half a minute, is returned in any case, for the caller's assertions to fail on.
 */
export async function measureProgress(
  measure: (seconds: number) => Promise<RunResult>,
  isEnough: Condition = () => true,
): Promise<RunResult> {
  for (let seconds = 0.25; ; seconds *= 2) {
    const result = await measure(seconds);
    const hasFailed = result.processes.some(({ failures, deadLetters }) => failures + deadLetters > 0);
    if (hasFailed || seconds > 30 || (result.commands > 0 && isEnough(result))) return result;
  }
}

/** Applies {@link measureProgress} to a system that is already running. */
export function progressOf(running: ClusterUnderLoad, isEnough?: Condition): Promise<RunResult> {
  return measureProgress((seconds) => running.measure(seconds), isEnough);
}
