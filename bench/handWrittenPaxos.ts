/**
 * Measures the runtime's overhead on a whole protocol: the rewritten Multi-Paxos against a hand-written version on bare
 * sockets, with the same processes and durability. `npm run bench -- paxos` prints the table and writes
 * bench/results/hand-written-paxos.json.
 *
 * The two alternate, without CPU limits. The metric is CPU time per command, in total and for the busiest process.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as elapse } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { measureCpu } from "../tools/bench/cpuTime.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";
import { warmUp } from "../tools/bench/warmUp.ts";
import { compileForRuns } from "../tools/build/compileForRuns.ts";
import type { ProfileEntry } from "../tools/cluster/supervisor/profile.ts";
import { RunningSystem } from "../tools/cluster/supervisor/runningSystem.ts";
import system from "../samples/paxos/bench.ts";
import rewritten from "../samples/paxos/rewritten/index.ts";
import { Cluster } from "./handWrittenPaxos/cluster.ts";

const PARTITIONS = Number(process.env["BENCH_PARTITIONS"] ?? 3);
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 5);
const IN_FLIGHT = (process.env["BENCH_IN_FLIGHT"] ?? "64,512,2048").split(",").map(Number);
const SECONDS = Number(process.env["BENCH_SECONDS"] ?? 3);
const WARM_IN_FLIGHT = 1024;
const MAX_WARM_UP_STEPS = 20;
const SETTLE_MILLISECONDS = 1_000;
const DATA = "/dev/shm";

/** The process names of each component in both versions, and the Riven process to profile. */
const COMPONENTS = [
  { component: "leader", names: /^leader|^Proposer.*#main/, profiled: "Proposer/proposer-1#main.0" },
  { component: "broadcasters", names: /broadcaster/, profiled: "Proposer/proposer-1#broadcaster.0" },
  { component: "acceptors", names: /acceptor/, profiled: "Acceptor/acceptor-1#main.0" },
  { component: "collectors", names: /collector/, profiled: "Proposer/proposer-1#collector.0" },
  { component: "replicas", names: /replica/, profiled: "Replica/replica-1#main.0" },
];

interface Contender {
  readonly pids: ReadonlyMap<string, number>;
  load(inflight: number): void;
  /** Returns commands per second. */
  measure(seconds: number): Promise<number>;
  profile?(process: string): Promise<readonly ProfileEntry[]>;
  stop(): Promise<void>;
}

interface Sample {
  readonly kind: "runtime" | "by hand";
  readonly inFlight: number;
  readonly commandsPerSecond: number;
  readonly busiest: string;
  readonly busiestMicroseconds: number;
  readonly allMicroseconds: number;
  /** CPU time per command, summed over the processes of each component. */
  readonly componentMicroseconds: Readonly<Record<string, number>>;
}

async function startRuntime(): Promise<Contender> {
  const pathOf = (file: string): string => fileURLToPath(new URL(`../samples/paxos/${file}`, import.meta.url));
  process.env["TMPDIR"] = DATA; // a run stores its durable state in the temporary directory by default
  compileForRuns(pathOf("."));
  const running = await RunningSystem.start(system, {
    modulePath: pathOf("bench.ts"),
    rewritten,
    rewrittenPath: pathOf("rewritten/index.ts"),
    partitions: PARTITIONS,
    clients: 64,
    inflight: 4,
    plainTcp: true, // like the hand-written version
  });
  return {
    pids: running.pids,
    load: (inflight) => {
      running.load({ kind: "closed", inflight });
    },
    measure: async (seconds) => {
      running.beginWindow();
      await running.elapse(seconds);
      return (await running.endWindow()).commandsPerSecond;
    },
    profile: (name) => running.profile(name, 2 * SECONDS),
    stop: () => running.stop(),
  };
}

async function startByHand(): Promise<Contender> {
  const cluster = await Cluster.start(PARTITIONS, DATA);
  return {
    pids: cluster.pids,
    load: (inflight) => {
      cluster.load(inflight);
    },
    measure: async (seconds) => {
      const begun = performance.now();
      const before = await cluster.count();
      await elapse(seconds * 1000);
      return ((await cluster.count()) - before) / ((performance.now() - begun) / 1000);
    },
    stop: () => cluster.stop(),
  };
}

async function sample(kind: Sample["kind"], contender: Contender, inFlight: number): Promise<Sample> {
  contender.load(inFlight);
  await elapse(SETTLE_MILLISECONDS);
  const cpu = measureCpu(contender.pids);
  const commandsPerSecond = await contender.measure(SECONDS);
  const costs = [...cpu()]
    .filter(([name]) => !name.startsWith("client"))
    .map(([name, share]) => ({ name, microseconds: (share * 1e6) / commandsPerSecond }))
    .sort((a, b) => b.microseconds - a.microseconds);
  contender.load(0);
  const sumOf = (some: typeof costs): number => some.reduce((sum, { microseconds }) => sum + microseconds, 0);
  return {
    kind,
    inFlight,
    commandsPerSecond: Math.round(commandsPerSecond),
    busiest: costs[0]?.name ?? "",
    busiestMicroseconds: costs[0]?.microseconds ?? 0,
    allMicroseconds: sumOf(costs),
    componentMicroseconds: Object.fromEntries(
      COMPONENTS.map(({ component, names }) => [component, sumOf(costs.filter(({ name }) => names.test(name)))]),
    ),
  };
}

const samples: Sample[] = [];
const profiles: Record<string, readonly ProfileEntry[] | undefined> = {};
const contenders = new Map<Sample["kind"], Contender>();
try {
  for (const kind of ["runtime", "by hand"] as const) {
    const contender = await (kind === "runtime" ? startRuntime() : startByHand());
    contenders.set(kind, contender);
    await warmUp(async () => (await sample(kind, contender, WARM_IN_FLIGHT)).allMicroseconds, MAX_WARM_UP_STEPS);
  }
  for (const inFlight of IN_FLIGHT.toReversed()) {
    for (let round = 0; round < ROUNDS; round++) {
      for (const [kind, contender] of contenders) samples.push(await sample(kind, contender, inFlight));
    }
  }
  const runtime = contenders.get("runtime");
  runtime?.load(Math.max(...IN_FLIGHT));
  for (const { component, profiled } of COMPONENTS) profiles[component] = await runtime?.profile?.(profiled);
} finally {
  for (const contender of contenders.values()) await contender.stop();
}
const rows = IN_FLIGHT.map((inFlight) => {
  const middle = (
    kind: Sample["kind"],
    metric: "commandsPerSecond" | "busiestMicroseconds" | "allMicroseconds",
  ): number =>
    median(samples.filter((one) => one.kind === kind && one.inFlight === inFlight).map((one) => one[metric]));
  const figures = (kind: Sample["kind"]): Record<"commandsPerSecond" | "busiest" | "all", number> => ({
    commandsPerSecond: middle(kind, "commandsPerSecond"),
    busiest: middle(kind, "busiestMicroseconds"),
    all: middle(kind, "allMicroseconds"),
  });
  const [runtime, byHand] = [figures("runtime"), figures("by hand")];
  return {
    inFlight,
    runtime,
    byHand,
    busiestRatio: runtime.busiest / byHand.busiest,
    allRatio: runtime.all / byHand.all,
  };
});
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "CPU for each command of Multi-Paxos, rewritten and by hand",
  ...describeMachine("npm run bench -- paxos"),
  partitions: PARTITIONS,
  rounds: ROUNDS,
  rows,
  profiles,
  samples,
};
writeFileSync(new URL("hand-written-paxos.json", folder), `${JSON.stringify(result, null, 2)}\n`);
for (const { inFlight, runtime, byHand, busiestRatio, allRatio } of rows) {
  process.stdout.write(
    `${String(inFlight).padStart(6)} in flight: ${runtime.busiest.toFixed(1)} µs in the busiest process, ${byHand.busiest.toFixed(1)} by hand ` +
      `(× ${busiestRatio.toFixed(2)}); ${runtime.all.toFixed(0)} in all, ${byHand.all.toFixed(0)} by hand (× ${allRatio.toFixed(2)}); ` +
      `${runtime.commandsPerSecond.toFixed(0)} and ${byHand.commandsPerSecond.toFixed(0)} per second\n`,
  );
}
