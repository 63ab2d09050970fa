/** Measures the latency of one command at a time with real processes, which shows the cost of the hops that a rewrite adds. */
import { dirname } from "node:path";
import { folderWith } from "../../../decorators/manifest.ts";
import { createBundle } from "../../../plugin/link/linkServer.ts";
import type { RunResult } from "../../cluster/load/runResult.ts";
import { ClusterUnderLoad } from "../../cluster/local/clusterUnderLoad.ts";
import type { Contender } from "./contenders.ts";
import type { IdleLatency, Settings } from "./result.ts";

export interface LatencyOptions {
  readonly settings: Settings;
  /** The parent of the directories for logs. @defaultValue the system's temporary directory */
  readonly data?: string | undefined;
  /** The packages that the bundle of the processes omits. */
  readonly external?: readonly string[] | undefined;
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
  const result = await runIdle(contender, options);
  if (result === undefined) return undefined;
  const hasErrors = result.processes.some(({ failures, rejected = 0 }) => failures > 0 || rejected > 0);
  return hasErrors ? undefined : { contender: contender.name, ...result.latency };
}

async function runIdle({ system, launch }: Contender, options: LatencyOptions): Promise<RunResult | undefined> {
  const { clients, plainTcp, seconds } = options.settings;
  const { modulePath, tsconfig, rewritten, rewrittenPath, partitions } = launch;
  const { text: bundle, sourceMap } = await createBundle({
    modulePath,
    generated: system.generated,
    rewrittenPath,
    schema: system.schema,
    tsconfig,
    external: options.external,
  });
  const running = await ClusterUnderLoad.start(system, {
    bundle,
    sourceMap,
    project: folderWith("node_modules", dirname(modulePath)),
    rewritten,
    partitions,
    clients,
    inflight: Math.ceil(WARM_UP_IN_FLIGHT / clients),
    giveUpSeconds: GIVE_UP_SECONDS,
    insecureLoopback: plainTcp,
    parent: options.data,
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
async function firstIdleWindow(running: ClusterUnderLoad, seconds: number): Promise<RunResult | undefined> {
  running.load({ kind: "closed", inflight: 1 });
  const lowered = performance.now();
  for (let attempt = 0; attempt < MAX_WINDOWS; attempt++) {
    const microsecondsSinceLowered = 1000 * (performance.now() - lowered);
    const result = await running.measure(seconds);
    if (result.commands > 0 && result.latency.maxMicroseconds < microsecondsSinceLowered) return result;
  }
  return undefined;
}
