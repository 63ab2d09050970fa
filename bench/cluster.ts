/**
 * `npm run bench -- cluster [idle] [overload] [failover]` measures what running on a cluster costs, and writes
 * bench/results/cluster-<name>.json.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { connect, temporaryDirectory } from "../runtime/index.ts";
import { Client, Directory } from "../samples/lock-server/protocol.ts";
import lockRewrite from "../samples/lock-server/rewritten/index.ts";
import lockServer from "../samples/lock-server/run.ts";
import paxosRewrite from "../samples/paxos/rewritten/index.ts";
import { describeMachine } from "../tools/performance/bench/machine.ts";
import { median } from "../tools/performance/measure/statistics.ts";
import { launch } from "../tools/cluster/supervisor/launch.ts";
import { RunningSystem } from "../tools/cluster/supervisor/runningSystem.ts";
import paxos from "./cluster/paxos.run.ts";
import twopc from "./cluster/twopc.run.ts";
import { startLocalCluster, stopAll } from "./localCluster.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 3);

type Row = { readonly [column: string]: string | number };

function residentMegabytes(pid: number | undefined): number {
  return Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${String(pid)}/status`, "utf8"))?.[1]) / 1024;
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
  for (let round = 0; round < ROUNDS; round++) {
    const running = await RunningSystem.start(twopc, {
      modulePath: resolve("bench/cluster/twopc.run.ts"),
      inflight: 256,
      log: () => undefined,
    });
    const window = async (
      settling: number,
      seconds: number,
    ): Promise<readonly [commits: number, megabytes: number]> => {
      await running.elapse(settling);
      running.beginWindow();
      await running.elapse(seconds);
      const { commandsPerSecond } = await running.endWindow();
      return [
        commandsPerSecond,
        Math.max(...running.processes.map((name) => residentMegabytes(running.pids.get(name)))),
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
  const rewrite = {
    rewritten: paxosRewrite,
    rewrittenPath: resolve("samples/paxos/rewritten/index.ts"),
    partitions: 1,
  };
  const rows: Row[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    for (const [form, component] of [
      ["as written", "main"],
      ["rewritten", "main"],
      ["rewritten", "collector"],
    ] as const) {
      const { longestPauseSeconds } = await launch(paxos, {
        ...(form === "rewritten" && rewrite),
        ...{ clients: 1, inflight: 4, warmUpSeconds: 1, seconds: 0, giveUpSeconds: 0.1, log: () => undefined },
        modulePath: resolve("bench/cluster/paxos.run.ts"),
        injectFaults: async (running) => {
          await running.elapse(0.5);
          const { processes } = await running.endWindow();
          const proposers = processes.filter(
            ({ name }) => name.startsWith("Proposer/") && name.includes(`#${component}`),
          );
          const [leader] = proposers.toSorted((a, b) => b.activations - a.activations);
          running.beginWindow();
          await running.kill(leader?.name ?? "");
          await running.elapse(component === "main" ? 5 : 8);
        },
      });
      rows.push({ form, killed: component, secondsWithoutService: longestPauseSeconds });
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
