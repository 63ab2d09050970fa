/**
 * `npm run bench -- cluster [tls] [idle] [overload] [failover]` measures what running on a cluster costs, and writes
 * bench/results/cluster-<name>.json. `tls` needs the repository's history.
 */
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { promisify } from "node:util";
import { connect, initCluster, nodeOfProcess, temporaryDirectory } from "../runtime/index.ts";
import { Client, Directory } from "../samples/lock-server/protocol.ts";
import lockRewrite from "../samples/lock-server/rewritten/index.ts";
import lockServer from "../samples/lock-server/run.ts";
import paxosRewrite from "../samples/paxos/rewritten/index.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";
import { launch, RunningSystem } from "../tools/cluster/testing.ts";
import { createBundle } from "../tools/deploy/bundle.ts";
import { issueCertificates } from "../tools/deploy/issueCertificates.ts";
import { planCluster } from "../tools/deploy/planCluster.ts";
import twopc from "./cluster/twopc.run.ts";
import paxos from "./leaderChange/paxos.run.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 3);
/** The last commit with plain TCP and without link resumption that the cost is compared with. */
const BASELINE = "f00520c";

type Row = { readonly [column: string]: string | number };

function residentMegabytes(pid: number | undefined): number {
  return Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${String(pid)}/status`, "utf8"))?.[1]) / 1024;
}

/** Runs both versions at the same time, so that the machine's changing speed affects them equally. */
async function tls(): Promise<readonly Row[]> {
  const baseline = temporaryDirectory("riven-baseline-");
  execFileSync("sh", ["-ec", `git archive ${BASELINE} | tar -x -C '${baseline.path}'`]);
  symlinkSync(resolve("node_modules"), join(baseline.path, "node_modules"));
  const measure = async (
    cwd: string,
    supervisor: string,
    inflight: number,
  ): Promise<{ leader: number; all: number }> => {
    const options = {
      modulePath: join(cwd, "samples/voting/run.ts"),
      clients: 4,
      inflight,
      warmUpSeconds: 10,
      seconds: 6,
    };
    const script = `const { launch } = await import("./${supervisor}/launch.ts");
      const { busiest, processes } = await launch((await import("./samples/voting/run.ts")).default, ${JSON.stringify(options)});
      const all = processes.reduce((sum, one) => sum + one.cpuMicrosecondsPerCommand, 0);
      console.log(JSON.stringify({ leader: busiest.cpuMicrosecondsPerCommand, all }));`;
    const args = ["--import", "tsx", "--input-type=module", "--eval", script];
    return JSON.parse((await promisify(execFile)(process.execPath, args, { cwd })).stdout) as {
      leader: number;
      all: number;
    };
  };
  const rows: Row[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    for (const inflight of [16, 512]) {
      const [before, now] = await Promise.all([
        measure(baseline.path, "runtime/supervisor", inflight),
        measure(resolve(), "tools/cluster/supervisor", inflight),
      ]);
      rows.push({
        inFlight: String(4 * inflight),
        baselineMicroseconds: before.all,
        microseconds: now.all,
        ratio: now.all / before.all,
        leaderRatio: now.leader / before.leader,
      });
    }
  }
  baseline.release();
  return rows;
}

/** Calls a process of an idle cluster. A call that waited for any timer would take at least as long as the shortest one. */
async function idle(): Promise<readonly Row[]> {
  const directory = temporaryDirectory("riven-idle-");
  const cwd = directory.path;
  const system = { ...lockServer, schema: lockRewrite.schema };
  const cluster = planCluster({ system }, { target: "local", port: 17_400 });
  const sources = {
    modulePath: resolve("samples/lock-server/run.ts"),
    rewrittenPath: resolve("samples/lock-server/rewritten/index.ts"),
  };
  const { text } = await createBundle({ ...sources, schema: system.schema, tsconfig: resolve("tsconfig.json") });
  writeFileSync(join(cwd, "bundle.mjs"), text);
  writeFileSync(join(cwd, "riven.cluster.json"), JSON.stringify(cluster));
  await issueCertificates(cluster, { directory: cwd, clients: ["Client/bench"] });
  const children = cluster.processes.map((one) =>
    spawn(
      process.execPath,
      ["bundle.mjs", "start", one.name, "--data", `data/${one.name}`, "--tls", nodeOfProcess(one)],
      { cwd, stdio: "ignore" },
    ),
  );
  try {
    while (!(await initCluster({ cluster, tls: join(cwd, "operator") }).then(Boolean, () => false))) await elapse(200);
    const client = await connect(Client, { system, cluster, tls: join(cwd, "Client/bench") });
    const resident = median(children.map(({ pid }) => residentMegabytes(pid)));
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
        bundleKilobytes: Buffer.byteLength(text) / 1000,
        residentMegabytes: resident,
      },
    ];
  } finally {
    await Promise.all(children.map((child) => (child.kill(), once(child, "exit"))));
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
        modulePath: resolve("bench/leaderChange/paxos.run.ts"),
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
for (const [name, measure] of Object.entries({ tls, idle, overload, failover })) {
  if (selected.length > 0 && !selected.includes(name)) continue;
  const round = (_: string, value: unknown): unknown =>
    typeof value === "number" ? Number(value.toPrecision(3)) : value;
  const rows = JSON.parse(JSON.stringify(await measure(), round)) as readonly Row[];
  const result = { benchmark: name, ...describeMachine(`npm run bench -- cluster ${name}`), rows };
  writeFileSync(`bench/results/cluster-${name}.json`, `${JSON.stringify(result, null, 2)}\n`);
  console.table(rows);
}
