/**
 * `npm run bench -- cluster [idle] [overload] [failover]` measures what running on a cluster costs, and writes
 * bench/results/cluster-<name>.json.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { connect, type SystemDefinition, temporaryDirectory } from "../runtime/index.ts";
import { Client, Directory } from "../samples/lock-server/protocol.ts";
import lockRewrite from "../samples/lock-server/rewritten/index.ts";
import lockServer from "../samples/lock-server/run.ts";
import paxosRewrite from "../samples/paxos/rewritten/index.ts";
import { describeMachine } from "../tools/performance/bench/machine.ts";
import { median } from "../tools/performance/measure/statistics.ts";
import { createBundle } from "../plugin/link/linkServer.ts";
import { ClusterUnderLoad } from "../tools/cluster/local/clusterUnderLoad.ts";
import paxos from "./cluster/paxos.run.ts";
import twopc from "./cluster/twopc.run.ts";
import { startLocalCluster, stopAll } from "./localCluster.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 3);

type Row = { readonly [column: string]: string | number };

function residentMegabytes(pid: number | undefined): number {
  return Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${String(pid)}/status`, "utf8"))?.[1]) / 1024;
}

async function bundleOf(module: string, { schema }: SystemDefinition, rewrite?: string): Promise<string> {
  const paths = { modulePath: resolve(module), rewrittenPath: rewrite && resolve(rewrite) };
  return (await createBundle({ ...paths, schema, tsconfig: resolve("tsconfig.json") })).text;
}

/** Calls a process of an idle cluster. A call that waited for any timer would take at least as long as the shortest one. */
async function idle(): Promise<readonly Row[]> {
  const directory = temporaryDirectory("riven-idle-");
  const system = { ...lockServer, schema: lockRewrite.schema };
  const { access, servers, bundleBytes } = await startLocalCluster({
    ...{ folder: "samples/lock-server", module: "run.ts", program: { system }, schema: lockRewrite.schema },
    ...{ cwd: directory.path, firstPort: 17_400, client: "Client/bench" },
  });
  try {
    const client = await connect(Client, { system, ...access });
    const resident = median(servers.map(({ pid }) => residentMegabytes(pid)));
    const [calls, timers]: [number[], number[]] = [[], []];
    for (let n = 0; n < 3000; n++) {
      const begun = performance.now();
      await client.call(Directory, "directory-1", "find", { id: "q", lock: "a" }, { answers: ["found"], by: "id" });
      const answered = performance.now();
      await elapse(0);
      calls.push(answered - begun);
      timers.push(performance.now() - answered);
    }
    await client.close();
    return [
      {
        callMilliseconds: median(calls),
        shortestTimerMilliseconds: median(timers),
        bundleKilobytes: bundleBytes / 1000,
        residentMegabytes: resident,
      },
    ];
  } finally {
    await stopAll(servers);
    directory.release();
  }
}

/** Measures the peak under closed-loop load, and then offers five times as much. */
async function overload(): Promise<readonly Row[]> {
  const rows: Row[] = [];
  const bundle = await bundleOf("bench/cluster/twopc.run.ts", twopc);
  for (let round = 0; round < ROUNDS; round++) {
    const running = await ClusterUnderLoad.start(twopc, { bundle, inflight: 256, log: () => undefined });
    const { cluster } = running;
    const window = async (
      settling: number,
      seconds: number,
    ): Promise<readonly [commits: number, megabytes: number]> => {
      await running.elapse(settling);
      const { commandsPerSecond } = await running.measure(seconds);
      return [
        commandsPerSecond,
        Math.max(...cluster.file.processes.map(({ name }) => residentMegabytes(cluster.pidOf(name)))),
      ];
    };
    try {
      const [peak, peakMegabytes] = await window(8, 5);
      running.load({ kind: "open", perSecond: 5 * peak });
      const [overloaded, overloadedMegabytes] = await window(3, 10);
      rows.push({ peak, overloaded, ratio: overloaded / peak, peakMegabytes, overloadedMegabytes });
    } finally {
      await running.stop();
    }
  }
  return rows;
}

/** Measures the longest interval without a completed command of Multi-Paxos, under a light load. */
async function failover(): Promise<readonly Row[]> {
  const system = { ...paxos, schema: paxosRewrite.schema };
  const bundle = await bundleOf("bench/cluster/paxos.run.ts", system, "samples/paxos/rewritten/index.ts");
  const options = { bundle, clients: 1, inflight: 4, giveUpSeconds: 0.1, log: () => undefined };
  const rows: Row[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    for (const [form, component] of [
      ["as written", "main"],
      ["rewritten", "main"],
      ["rewritten", "collector"],
    ] as const) {
      const isRewritten = form === "rewritten";
      const rewrite = isRewritten ? { rewritten: paxosRewrite, partitions: 1 } : {};
      const running = await ClusterUnderLoad.start(system, { ...options, ...rewrite });
      try {
        await running.elapse(1);
        const { processes } = await running.measure(0.5);
        const candidate = isRewritten ? new RegExp(`^proposer-\\d+-${component}-`) : /^proposer-/;
        const proposers = processes.filter(({ name }) => candidate.test(name));
        const [leader] = proposers.toSorted((a, b) => b.activations - a.activations);
        const kill = (): Promise<void> => running.cluster.kill(leader?.name ?? "");
        const { longestPauseSeconds } = await running.measure(component === "main" ? 5 : 8, kill);
        rows.push({ form, killed: component, secondsWithoutService: longestPauseSeconds });
      } finally {
        await running.stop();
      }
    }
  }
  return rows;
}

const selected = process.argv.slice(2);
for (const [name, measure] of Object.entries({ idle, overload, failover })) {
  if (selected.length > 0 && !selected.includes(name)) continue;
  const round = (_: string, value: unknown): unknown =>
    typeof value === "number" ? Number(value.toPrecision(3)) : value;
  const rows = JSON.parse(JSON.stringify(await measure(), round)) as readonly Row[];
  const result = { benchmark: name, ...describeMachine(`npm run bench -- cluster ${name}`), rows };
  writeFileSync(`bench/results/cluster-${name}.json`, `${JSON.stringify(result, null, 2)}\n`);
  console.table(rows);
}
