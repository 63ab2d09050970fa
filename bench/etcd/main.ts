/**
 * `npm run bench -- etcd` compares durable puts of batched Multi-Paxos, through `connect`, with those of a three-member etcd.
 * Both keep their logs in one directory, and take turns at each load. It prints a table and writes bench/results/etcd.json.
 * docs/internals/benchmarks.md lists what differs between the two.
 *
 * It needs `etcd` (`apt-get install etcd-server`). BENCH_DATA sets the directory, which defaults to the temporary one.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { measureCpu } from "../cpuTime.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { startEtcd, versionOfEtcd } from "./members.ts";
import { startPaxos } from "./paxos.ts";
import { KEYS, type Store } from "./store.ts";

const DATA = process.env["BENCH_DATA"] ?? tmpdir();
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 3);
const SECONDS = Number(process.env["BENCH_SECONDS"] ?? 3);
const IN_FLIGHT = (process.env["BENCH_IN_FLIGHT"] ?? "1,64,1024").split(",").map(Number);
const WARM_UP = { inFlight: 256, seconds: 5 };
const SETTLING_MILLISECONDS = 500;

/** The latencies are those of a closed loop. The CPU times are per put. */
const COLUMNS = [
  "putsPerSecond",
  "p50Milliseconds",
  "p99Milliseconds",
  "busiestMicroseconds",
  "allMicroseconds",
] as const;
type Window = { readonly [column in (typeof COLUMNS)[number]]: number };

async function measure({ servers, put }: Store, inFlight: number, seconds: number): Promise<Window> {
  let [issued, going, latencies] = [0, true, [] as number[]];
  const client = async (): Promise<void> => {
    while (going) {
      const begun = performance.now();
      await put(`key/${String(issued++ % KEYS)}`);
      latencies.push(performance.now() - begun);
    }
  };
  const clients = Promise.all(Array.from({ length: inFlight }, client));
  await Promise.race([elapse(SETTLING_MILLISECONDS), clients]);
  latencies = [];
  const [begun, cpu] = [performance.now(), measureCpu(new Map(servers.map(({ pid = 0 }) => [String(pid), pid])))];
  await Promise.race([elapse(seconds * 1000), clients]);
  const putsPerSecond = (latencies.length * 1000) / (performance.now() - begun);
  const costs = [...cpu().values()].map((share) => (share * 1e6) / putsPerSecond);
  const sorted = Float64Array.from(latencies).sort();
  going = false;
  await clients;
  return {
    putsPerSecond,
    p50Milliseconds: sorted[Math.floor(sorted.length * 0.5)] ?? NaN,
    p99Milliseconds: sorted[Math.floor(sorted.length * 0.99)] ?? NaN,
    busiestMicroseconds: Math.max(...costs),
    allMicroseconds: costs.reduce((sum, cost) => sum + cost, 0),
  };
}

const version = versionOfEtcd();
const directory = mkdtempSync(join(DATA, "riven-etcd-"));
const stores = new Map<string, Store>();
const windows: (Window & { readonly system: string; readonly inFlight: number })[] = [];
try {
  stores.set("etcd", await startEtcd(directory)).set("Riven", await startPaxos(directory));
  for (const store of stores.values()) await measure(store, WARM_UP.inFlight, WARM_UP.seconds);
  for (let round = 0; round < ROUNDS; round++) {
    for (const inFlight of IN_FLIGHT) {
      for (const [system, store] of stores)
        windows.push({ system, inFlight, ...(await measure(store, inFlight, SECONDS)) });
    }
  }
} finally {
  for (const store of stores.values()) await store.close();
  rmSync(directory, { recursive: true });
}
const rows = IN_FLIGHT.flatMap((inFlight) =>
  [...stores.keys()].map((system) => {
    const own = windows.filter((one) => one.system === system && one.inFlight === inFlight);
    const medians = COLUMNS.map(
      (column) => [column, Number(median(own.map((one) => one[column])).toPrecision(3))] as const,
    );
    return { system, inFlight, ...Object.fromEntries(medians) };
  }),
);
const machine = describeMachine("npm run bench -- etcd");
const result = { benchmark: "durable puts", version, ...machine, load: loadavg()[0], data: DATA, rows, windows };
writeFileSync(new URL("../results/etcd.json", import.meta.url), `${JSON.stringify(result, null, 2)}\n`);
console.table(rows);
