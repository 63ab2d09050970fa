/**
 * `npm run bench -- speed [ordering] [compiled] [batched] [pbft]` compares systems by the CPU time per command of their busiest process,
 * and writes bench/results/speed-<name>.json. It needs no CPU limits, and so tolerates a busy machine. The Multi-Paxos
 * comparisons need the repository's history.
 */
import { writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { describeMachine } from "../../tools/bench/machine.ts";
import { median } from "../../tools/bench/statistics.ts";
import { sideBySide, type Contender } from "./sideBySide.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 5);
const SECONDS = Number(process.env["BENCH_SECONDS"] ?? 3);

const PAXOS = { folder: "samples/paxos", inFlight: 2048, warmUpCommands: 200_000 };
/** Most handlers run once per batch, so V8 optimizes them only after many more commands. */
const BATCHED = { ...PAXOS, folder: "samples/paxos-batched", warmUpCommands: 1_000_000 };
/** The last commit before the replica was divided and the hot path was compiled. */
const BEFORE = { ...PAXOS, name: "as written, at f00520c", commit: "f00520c" };
const UNCOMPILED = { environment: { RIVEN_COMPILE: "0" } };
const PBFT = { folder: "samples/pbft", inFlight: 64, warmUpCommands: 10_000 };

/** The first contender of each comparison is its baseline. */
const COMPARISONS: { readonly [name: string]: readonly Contender[] } = {
  ordering: [
    { ...PAXOS, ...UNCOMPILED, name: "as written" },
    { ...PAXOS, name: "as written, before the replica was divided", commit: "a34da7a5" },
    { ...PAXOS, ...UNCOMPILED, name: "rewritten", rewritten: "bench/speed/paxos.rewritten.ts" },
  ],
  compiled: [
    BEFORE,
    { ...PAXOS, name: "as written, compiled" },
    { ...PAXOS, name: "as written, compiled, TLS", tls: true },
  ],
  batched: [BEFORE, { ...BATCHED, name: "batched" }, { ...BATCHED, name: "batched, TLS", tls: true }],
  pbft: [
    { ...PBFT, name: "as written" },
    { ...PBFT, name: "rewritten", rewritten: "samples/pbft/rewritten/index.ts" },
  ],
};

const selected = process.argv.slice(2);
for (const [name, contenders] of Object.entries(COMPARISONS)) {
  if (selected.length > 0 && !selected.includes(name)) continue;
  const results = await sideBySide(contenders, ROUNDS, SECONDS);
  const rows = results.map((result) => {
    const speedups = result.microseconds.map((own, round) => (results[0]?.microseconds[round] ?? NaN) / own);
    return { ...result, speedup: median(speedups), range: [Math.min(...speedups), Math.max(...speedups)] };
  });
  const round = (_: string, value: unknown): unknown =>
    typeof value === "number" && !Number.isInteger(value) ? Number(value.toPrecision(3)) : value;
  const result = { benchmark: name, ...describeMachine(`npm run bench -- speed ${name}`), load: loadavg()[0], rows };
  writeFileSync(`bench/results/speed-${name}.json`, `${JSON.stringify(result, round, 2)}\n`);
  for (const { name: contender, speedup, range, components, isWarm } of rows) {
    const costs = Object.entries(components).map(([component, cost]) => `${component} ${cost.toFixed(1)}`);
    const [low, high] = range.map((one) => one.toFixed(2));
    console.log(
      `${contender}${isWarm ? "" : " (not warm)"}: ${speedup.toFixed(2)} (${low ?? ""} to ${high ?? ""}). µs per command: ${costs.join(", ")}`,
    );
  }
}
