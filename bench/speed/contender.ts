/**
 * Runs one system in the checkout that is the working directory, and measures a window whenever its parent asks. It imports
 * nothing statically, because that checkout may be of an earlier commit.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/index.ts";
import type * as Compiler from "../../tools/build/compileForRuns.ts";
import type { RunResult } from "../../tools/cluster/runResult.ts";
import type * as Supervisor from "../../tools/cluster/supervisor/runningSystem.ts";

export interface Launch {
  /** The sample's folder. */
  readonly folder: string;
  /** The module of the rewritten system, or undefined for the protocol as written. */
  readonly rewritten?: string;
  readonly tls?: boolean;
  /** The most commands in flight. */
  readonly inFlight: number;
  readonly data: string;
}

const COMPILER = "tools/build/compileForRuns.ts";
const CLIENTS = 64;
const FIRST_LOAD = 64;
const STEP_SECONDS = 0.7;
const LATENCY_SECONDS = 0.4;

const importFile = async <T>(path: string): Promise<T> => (await import(pathToFileURL(resolve(path)).href)) as T;
const { folder, rewritten, tls, inFlight, data } = JSON.parse(process.argv[2] ?? "") as Launch;
const supervisor = existsSync("runtime/supervisor") ? "runtime/supervisor" : "tools/cluster/supervisor";
const { RunningSystem } = await importFile<typeof Supervisor>(`${supervisor}/runningSystem.ts`);
const modulePath = resolve(folder, existsSync(resolve(folder, "bench.ts")) ? "bench.ts" : "run.ts");
if (existsSync(COMPILER)) (await importFile<typeof Compiler>(COMPILER)).compileForRuns(folder);
const running = await RunningSystem.start((await importFile<{ default: SystemDefinition }>(modulePath)).default, {
  ...(rewritten !== undefined && {
    rewrittenPath: resolve(rewritten),
    rewritten: (await importFile<{ default: RewrittenSystem }>(rewritten)).default,
  }),
  ...{ modulePath, data, clients: CLIENTS, inflight: 1, plainTcp: tls !== true },
});

let load = Math.min(FIRST_LOAD, inFlight);

async function windowOf(seconds: number): Promise<RunResult> {
  running.beginWindow();
  await running.elapse(seconds);
  return running.endWindow();
}

/** Limits the load to what completes in time. Later commands would be retransmitted, and the system would never recover. */
async function adapt(): Promise<void> {
  running.load({ kind: "closed", inflight: load });
  const { commandsPerSecond } = await windowOf(STEP_SECONDS);
  load = Math.round(Math.min(inFlight, 4 * load, Math.max(FIRST_LOAD, load / 2, commandsPerSecond * LATENCY_SECONDS)));
}

async function measure(seconds: number): Promise<RunResult> {
  await adapt();
  const result = await windowOf(seconds);
  running.load({ kind: "closed", inflight: 0 });
  await running.elapse(LATENCY_SECONDS);
  return result;
}

process.on("message", (seconds: number) => void measure(seconds).then((result) => process.send?.(result)));
process.once("disconnect", () => void running.stop());
running.load({ kind: "closed", inflight: 0 });
process.send?.("ready");
