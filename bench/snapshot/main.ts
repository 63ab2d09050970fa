/** Measures the waits of requests during a snapshot of a million rows, and their recovery beside `JSON.parse`. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { connect } from "riven/runtime";
import { temporaryDirectory } from "../../runtime/index.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { startLocalCluster, stopAll } from "../localCluster.ts";
import { Client, rowOf, Store } from "./store/protocol.ts";
import system from "./store/run.ts";

const [ROWS, BATCH, ROUNDS] = [1_000_000, 250, 3];
const BATCHES = ROWS / BATCH;
const MAPS = Number(process.env["BENCH_MAPS"] ?? 1000);
/** The baseline parses one flat array, which is the fastest form, and builds no Map. */
const PARSE = `globalThis.rows = JSON.parse(fs.readFileSync(process.argv[1], "utf8"));
  console.error("is running"); setInterval(() => {}, 1000);`;

const batchOf = (n: number): { tenant: string; keys: string[] } => ({
  tenant: `t${String(n % MAPS)}`,
  keys: Array.from({ length: BATCH }, (_, k) => `key-${String(n % BATCHES)}-${String(k)}`),
});

const directory = temporaryDirectory("riven-snapshot-");
const cwd = directory.path;
const segments = (): readonly string[] =>
  readdirSync(log)
    .filter((name) => name.endsWith(".log"))
    .sort();
const logBytes = (): number =>
  segments().reduce((sum, name) => sum + (statSync(join(log, name), { throwIfNoEntry: false })?.size ?? 0), 0);
const { access, servers } = await startLocalCluster({
  ...{ folder: "bench/snapshot/store", module: "run.ts", program: { system }, schema: undefined },
  ...{ cwd, firstPort: 17_700, client: undefined },
});
const log = join(cwd, "data", access.cluster.processes[0]?.name ?? "", "Store/store/main.0");
const children: ChildProcess[] = [...servers];
const SERVE = servers[0]?.spawnargs.slice(1) ?? [];

interface Cost {
  readonly milliseconds: number;
  readonly megabytes: number;
}

/** Kills the previous process, and measures the time and the peak memory until the next is ready. */
async function launch(args: readonly string[]): Promise<Cost> {
  await stopAll(children);
  const begun = performance.now();
  const child = spawn(process.execPath, args, { cwd });
  children.push(child);
  const lines = createInterface(child.stderr);
  const ready = new Promise((resolve) => lines.on("line", (line) => line.includes("is running") && resolve(true)));
  if ((await Promise.race([ready, once(child, "exit")])) !== true) throw new Error("A process did not start.");
  const peak = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${String(child.pid)}/status`, "utf8"));
  return { milliseconds: performance.now() - begun, megabytes: Number(peak?.[1]) / 1024 };
}

/** Alternates between the two programs, and returns their medians. The server keeps running. */
async function compare(rows: string): Promise<readonly [json: Cost, riven: Cost]> {
  const [json, riven]: [Cost[], Cost[]] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    json.push(await launch(["-e", PARSE, rows]));
    riven.push(await launch(SERVE));
  }
  const middle = (costs: readonly Cost[]): Cost => ({
    milliseconds: median(costs.map(({ milliseconds }) => milliseconds)),
    megabytes: median(costs.map(({ megabytes }) => megabytes)),
  });
  return [middle(json), middle(riven)];
}

/** Subtracts the cost of a start without rows. */
async function recover(after: string, empty: readonly [Cost, Cost]): Promise<object> {
  const full = await compare("rows.json");
  const net = (side: 0 | 1, unit: keyof Cost): number => Math.round(full[side][unit] - empty[side][unit]);
  return {
    after,
    logMegabytes: Math.round(logBytes() / 2 ** 20),
    milliseconds: net(1, "milliseconds"),
    jsonMilliseconds: net(0, "milliseconds"),
    megabytes: net(1, "megabytes"),
    jsonMegabytes: net(0, "megabytes"),
  };
}

/** Keeps one request open at all times, so that no pause goes unnoticed. */
async function write(phase: string, continues: (requests: number) => boolean): Promise<object> {
  const client = await connect(Client, { system, ...access });
  const store = client.at(Store, "store", { deadline: 60_000 });
  const waits: number[] = [];
  while (continues(waits.length)) {
    const [batch, begun] = [batchOf(waits.length), performance.now()];
    await store.put(batch);
    waits.push(performance.now() - begun);
  }
  const size = await store.put({ tenant: "t0", keys: [] });
  await client.close();
  if (size !== ROWS / MAPS) throw new Error(`A map has ${String(size)} rows.`);
  waits.sort((a, b) => a - b);
  const at = (share: number): number => Number(waits[Math.floor(share * (waits.length - 1))]?.toFixed(1));
  return { phase, requests: waits.length, median: at(0.5), p99: at(0.99), longest: at(1) };
}

function writeRows(): void {
  const rows = Array.from({ length: BATCHES }, (_, n) =>
    JSON.stringify(batchOf(n).keys.map((key) => ({ key, ...rowOf(key) }))).slice(1, -1),
  );
  writeFileSync(join(cwd, "rows.json"), `[${rows.join()}]`, { flush: true });
  writeFileSync(join(cwd, "empty.json"), "[]");
}

try {
  writeRows();
  const empty = await compare("empty.json");
  const waitMilliseconds = [await write("inserting", (requests) => requests < BATCHES)];
  const recoveries = [await recover("inserting", empty)];
  const newest = segments().at(-1) ?? "";
  waitMilliseconds.push(await write("replacing, through a snapshot", () => segments().includes(newest)));
  waitMilliseconds.push(await write("replacing every row", (requests) => requests < BATCHES));
  recoveries.push(await recover("replacing every row", empty));
  console.table(waitMilliseconds);
  console.table(recoveries);
  const stored = {
    ...describeMachine("npm run bench -- snapshot"),
    rows: ROWS,
    maps: MAPS,
    waitMilliseconds,
    recoveries,
  };
  writeFileSync("bench/results/snapshot.json", `${JSON.stringify(stored, undefined, 2)}\n`);
} finally {
  await stopAll(children);
  directory.release();
}
