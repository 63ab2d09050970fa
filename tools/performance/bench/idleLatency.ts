/** Measures the latency of one command at a time with real processes, which shows the cost of the hops that a rewrite adds. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { RunResult } from "../../cluster/load/runResult.ts";
import { RunningSystem } from "../../cluster/supervisor/runningSystem.ts";
import type { Contender } from "./contenders.ts";
import type { IdleLatency, Settings } from "./result.ts";

export interface LatencyOptions {
  readonly settings: Settings;
  /** The parent of the directories for logs. @defaultValue the system's temporary directory */
  readonly data?: string | undefined;
  readonly log: (line: string) => void;
}

/** One command at a time would take minutes to make V8 compile the code of every process. */
const WARM_UP_IN_FLIGHT = 512;
/** As multiples of the length of a window. */
const WINDOWS = { warmUp: 10, drain: 1 };
/** A client abandons a command after this time, because a leader change can lose commands. */
const GIVE_UP_SECONDS = 5;

/**
 * @returns undefined if no command completed, or if the latency would include that of errors.
 * @throws Error if a process fails or a signal arrives, after stopping all processes.
 */
export async function measureIdleLatency(
  contender: Contender,
  options: LatencyOptions,
): Promise<IdleLatency | undefined> {
  const directory = mkdtempSync(join(options.data ?? tmpdir(), "riven-bench-"));
  try {
    const { commands, processes, latency } = await runIdle(contender, directory, options);
    const hasErrors = processes.some(({ failures, rejected = 0 }) => failures > 0 || rejected > 0);
    if (commands === 0 || hasErrors) return undefined;
    return { contender: contender.name, ...latency };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function runIdle({ system, launch }: Contender, data: string, options: LatencyOptions): Promise<RunResult> {
  const { clients, plainTcp, seconds } = options.settings;
  const running = await RunningSystem.start(system, {
    ...launch,
    clients,
    inflight: Math.ceil(WARM_UP_IN_FLIGHT / clients),
    giveUpSeconds: GIVE_UP_SECONDS,
    plainTcp,
    data,
    log: options.log,
  });
  try {
    await running.elapse(WINDOWS.warmUp * seconds);
    running.load({ kind: "closed", inflight: 1 });
    await running.elapse(WINDOWS.drain * seconds);
    running.beginWindow();
    await running.elapse(seconds);
    return await running.endWindow();
  } finally {
    await running.stop();
  }
}
