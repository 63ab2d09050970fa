/** Records the run that `riven viz` shows: a seeded simulation, or a saved counterexample. */
import { dirname, resolve } from "node:path";
import { RunReplayer } from "../../verify/counterexample/recordedRun.ts";
import { existingFolder } from "../folder.ts";
import type { Io } from "../io.ts";
import { loadWorkloads } from "../loadModules.ts";
import { withUsageErrors } from "../../usageError.ts";
import { readCounterexample } from "../verify/replayFile.ts";
import type { Recording } from "../../viz/run/recording.ts";
import { recordRun } from "../../viz/run/recordRun.ts";

/** The command-line options that select the run. */
export interface RunOptions {
  readonly run?: true;
  readonly replay?: string;
  readonly seed: number;
  readonly clients: number;
  readonly operations: number;
  readonly partitions?: number;
  readonly faults?: true;
}

/** Returns the protocol's folder: the argument if given, and otherwise the folder named in the replay file. */
export function folderOf(folder: string | undefined, { replay }: RunOptions, { cwd }: Io): string {
  if (folder !== undefined || replay === undefined) return existingFolder(folder ?? ".", cwd);
  return existingFolder(resolve(cwd, dirname(replay), readCounterexample(replay, cwd).protocol), cwd);
}

/** @param folder Absolute path of the protocol's folder. */
export async function recordRequestedRun(folder: string, options: RunOptions, io: Io): Promise<Recording | null> {
  const { run, replay, seed, clients, operations, partitions, faults = false } = options;
  if (run !== true && replay === undefined) return null;
  const saved = replay === undefined ? undefined : readCounterexample(replay, io.cwd);
  const { workloads, rewritten } = await loadWorkloads(folder, io, saved?.workload);
  const [{ system }] = workloads;
  return withUsageErrors(() => {
    if (saved !== undefined) return recordRun({ system, rewritten, ...saved });
    const requested = { system, rewritten, clients, operations, partitions, faults };
    return recordRun({ system, rewritten, setup: new RunReplayer({ system, rewritten }).setupOf(requested, seed) });
  });
}
