/**
 * `riven/testing`: runs a system under generated load, in memory or as processes, and measures it.
 *
 * @module riven/testing
 */
export { runInMemory, type RunOptions } from "./runInMemory.ts";
export { printRunResult } from "./printRunResult.ts";
export type { RunResult, ProcessResult, ComponentCount } from "./runResult.ts";
export type { LatencySummary } from "./clients/loadMeter.ts";
export { launch, type LaunchOptions } from "./supervisor/launch.ts";
export { RunningSystem } from "./supervisor/runningSystem.ts";
