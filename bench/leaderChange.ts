/**
 * Kills the Multi-Paxos leader under load, and measures the longest interval without a completed command, compared with
 * a run without a crash. `npm run bench -- leader` prints the results for the original and the rewritten protocol, and
 * writes bench/results/leader-change.json.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";
import { launch } from "../tools/cluster/supervisor/launch.ts";
import type { RunningSystem } from "../tools/cluster/supervisor/runningSystem.ts";
import system from "./leaderChange/paxos.run.ts";
import rewritten from "../samples/paxos/rewritten/index.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 5);
const PARTITIONS = Number(process.env["BENCH_PARTITIONS"] ?? 3);
const LOAD = { clients: 16, inflight: 8, warmUpSeconds: 6, seconds: 6, giveUpSeconds: 0.5 };
const KINDS = ["as written", "rewritten"] as const;
/** The name prefix of the initial leader's processes. */
const LEADER = "Proposer/proposer-1#";

interface Sample {
  readonly kind: (typeof KINDS)[number];
  readonly killed: boolean;
  readonly commandsPerSecond: number;
  readonly longestPauseSeconds: number;
}

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

async function killLeader(running: RunningSystem): Promise<void> {
  await running.elapse(1);
  await Promise.all(running.processes.filter((name) => name.startsWith(LEADER)).map((name) => running.kill(name)));
}

async function measure(kind: Sample["kind"], killed: boolean): Promise<Sample> {
  const { commandsPerSecond, longestPauseSeconds } = await launch(system, {
    ...LOAD,
    modulePath: pathOf("./leaderChange/paxos.run.ts"),
    ...(kind === "rewritten" && {
      rewritten,
      rewrittenPath: pathOf("../samples/paxos/rewritten/index.ts"),
      partitions: PARTITIONS,
    }),
    ...(killed && { injectFaults: killLeader }),
    log: () => undefined, // lost connections are expected
  });
  return { kind, killed, commandsPerSecond, longestPauseSeconds };
}

const samples: Sample[] = [];
for (let round = 0; round < ROUNDS; round++) {
  for (const kind of KINDS) for (const killed of [false, true]) samples.push(await measure(kind, killed));
}
const rows = KINDS.map((kind) => {
  const middle = (killed: boolean, metric: "commandsPerSecond" | "longestPauseSeconds"): number =>
    median(samples.filter((one) => one.kind === kind && one.killed === killed).map((one) => one[metric]));
  const figures = (killed: boolean): Pick<Sample, "commandsPerSecond" | "longestPauseSeconds"> => ({
    commandsPerSecond: middle(killed, "commandsPerSecond"),
    longestPauseSeconds: middle(killed, "longestPauseSeconds"),
  });
  return { kind, undisturbed: figures(false), killed: figures(true) };
});
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "Multi-Paxos, its leader killed",
  ...describeMachine("npm run bench -- leader"),
  rows,
  samples,
};
writeFileSync(new URL("leader-change.json", folder), `${JSON.stringify(result, null, 2)}\n`);
for (const { kind, undisturbed, killed } of rows) {
  process.stdout.write(
    `${kind}: unavailable for ${killed.longestPauseSeconds.toFixed(2)} s when the leader is killed, ${undisturbed.longestPauseSeconds.toFixed(2)} s otherwise; ` +
      `${killed.commandsPerSecond.toFixed(0)} and ${undisturbed.commandsPerSecond.toFixed(0)} commands per second\n`,
  );
}
