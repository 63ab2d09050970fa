/**
 * Runs one system in the checkout that is the working directory, and measures a window whenever its parent asks. It imports
 * nothing statically, because that checkout may be of an earlier commit.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/index.ts";
import type { RunResult } from "../../tools/cluster/runResult.ts";
import type * as Supervisor from "../../tools/cluster/supervisor/runningSystem.ts";

export interface Launch {
  /** The sample's folder. */
  readonly folder: string;
  /** The module of the rewritten system, or undefined for the protocol as written. */
  readonly rewritten?: string;
  readonly tls?: boolean;
  readonly inFlight: number;
  readonly data: string;
}

const CLIENTS = 64;
const SETTLING_SECONDS = 1;

const load = async <T>(path: string): Promise<T> => (await import(pathToFileURL(resolve(path)).href)) as T;
const { folder, rewritten, tls, inFlight, data } = JSON.parse(process.argv[2] ?? "") as Launch;
const supervisor = existsSync("runtime/supervisor") ? "runtime/supervisor" : "tools/cluster/supervisor";
const { RunningSystem } = await load<typeof Supervisor>(`${supervisor}/runningSystem.ts`);
const modulePath = resolve(folder, existsSync(resolve(folder, "bench.ts")) ? "bench.ts" : "run.ts");
const running = await RunningSystem.start((await load<{ default: SystemDefinition }>(modulePath)).default, {
  ...(rewritten !== undefined && {
    rewrittenPath: resolve(rewritten),
    rewritten: (await load<{ default: RewrittenSystem }>(rewritten)).default,
  }),
  ...{ modulePath, data, clients: CLIENTS, inflight: 1, plainTcp: tls !== true },
});

async function measure(seconds: number): Promise<RunResult> {
  running.load({ kind: "closed", inflight: inFlight });
  await running.elapse(SETTLING_SECONDS);
  running.beginWindow();
  await running.elapse(seconds);
  const result = await running.endWindow();
  running.load({ kind: "closed", inflight: 0 });
  return result;
}

process.on("message", (seconds: number) => void measure(seconds).then((result) => process.send?.(result)));
process.once("disconnect", () => void running.stop());
running.load({ kind: "closed", inflight: 0 });
process.send?.("ready");
