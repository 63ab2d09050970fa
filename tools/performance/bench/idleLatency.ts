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
const WARM_UP_WINDOWS = 10;
/** The first windows still contain commands of the warm-up. */
const MAX_WINDOWS = 20;
/** A client abandons a command after this time, because a leader change can lose commands. */
const GIVE_UP_SECONDS = 5;

/**
 * @returns undefined if the system did not become idle and complete a command, or if the latency would include that of errors.
 * @throws Error if a process fails or a signal arrives, after stopping all processes.
 */
export async function measureIdleLatency(
  contender: Contender,
  options: LatencyOptions,
): Promise<IdleLatency | undefined> {
  const directory = mkdtempSync(join(options.data ?? tmpdir(), "riven-bench-"));
  try {
    const result = await runIdle(contender, directory, options);
    if (result === undefined) return undefined;
    const hasErrors = result.processes.some(({ failures, rejected = 0 }) => failures > 0 || rejected > 0);
    return hasErrors ? undefined : { contender: contender.name, ...result.latency };
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function runIdle(
  { system, launch }: Contender,
  data: string,
  options: LatencyOptions,
): Promise<RunResult | undefined> {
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
    await running.elapse(WARM_UP_WINDOWS * seconds);
    return await firstIdleWindow(running, seconds);
  } finally {
    await running.stop();
  }
}

/** Lowers the load to one command, and returns the first window whose commands were all issued afterwards. */
async function firstIdleWindow(running: RunningSystem, seconds: number): Promise<RunResult | undefined> {
  running.load({ kind: "closed", inflight: 1 });
  const lowered = performance.now();
  for (let attempt = 0; attempt < MAX_WINDOWS; attempt++) {
    const microsecondsSinceLowered = 1000 * (performance.now() - lowered);
    running.beginWindow();
    await running.elapse(seconds);
    const result = await running.endWindow();
    if (result.commands > 0 && result.latency.maxMicroseconds < microsecondsSinceLowered) return result;
  }
  return undefined;
}
