/**
 * Measures the CPU time per command of rewritten samples with and without the run-time ownership check, and with
 * validation of every message between servers. `npm run bench -- ownership` prints the table and writes
 * bench/results/ownership-cost.json.
 *
 * The variants alternate in short windows in one process, so that machine noise affects all of them. `control` repeats
 * the baseline, and shows how much noise remains.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import type { ProtocolSchema } from "../decorators/schema.ts";
import { deploy } from "../runtime/system/deployment.ts";
import type { RewrittenSystem, SystemDefinition } from "../runtime/system/system.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";
import { Lockstep } from "./ownershipCost/lockstep.ts";

const SAMPLES = ["voting", "twopc", "twopc-locks", "lock-server", "order-pipeline", "paxos"];
const VARIANTS = ["unchecked", "control", "checked", "validated"] as const;
type Variant = (typeof VARIANTS)[number];

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 300);
const WARM_UP_ROUNDS = 40;
const COMMANDS = 64;
const CLIENTS = 8;

async function load<T>(sample: string, file: string): Promise<T> {
  return ((await import(`../samples/${sample}/${file}`)) as { readonly default: T }).default;
}

function withNothingProven({ roles, definitions }: ProtocolSchema): ProtocolSchema {
  const changed = Object.entries(roles).map(([name, role]) => {
    const handlers = Object.entries(role.handlers).map(
      ([key, one]) => [key, { ...one, unproven: one.senders }] as const,
    );
    return [name, role.external ? role : { ...role, handlers: Object.fromEntries(handlers) }] as const;
  });
  return { roles: Object.fromEntries(changed), definitions };
}

function start(system: SystemDefinition, built: RewrittenSystem, variant: Variant): Lockstep {
  if (built.schema === undefined) throw new Error(`${system.name} has no schema.`);
  const schema = variant === "validated" ? withNothingProven(built.schema) : built.schema;
  const options = { rewritten: { ...built, schema }, schema, clients: CLIENTS };
  return new Lockstep(deploy({ ...system, checkOwnership: variant === "checked" }, options));
}

/** Returns the CPU time per command of one window, in microseconds. */
function measure(running: Lockstep): number {
  const before = process.cpuUsage();
  const commands = running.run(COMMANDS);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / commands;
}

interface Row {
  readonly sample: string;
  /** Without the check. */
  readonly microseconds: number;
  /** The median ratio to the unchecked window of the same round. */
  readonly ratios: { readonly [variant: string]: number };
}

async function compare(sample: string): Promise<Row> {
  const system = await load<SystemDefinition>(sample, "run.ts");
  const built = await load<RewrittenSystem>(sample, "rewritten/index.ts");
  const sides = VARIANTS.map((variant) => ({ variant, running: start(system, built, variant), times: [] as number[] }));
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
    // A window pays for the garbage of its predecessor, so the order is random.
    const shuffled = sides.map((side) => ({ ...side, rank: Math.random() })).sort((a, b) => a.rank - b.rank);
    for (const { running, times } of shuffled) {
      const microseconds = measure(running);
      if (round >= 0) times.push(microseconds);
    }
  }
  const baseline = sides[0]?.times ?? [];
  const ratios = sides.slice(1).map(({ variant, times }) => {
    return [variant, median(times.map((time, round) => time / (baseline[round] ?? Number.NaN)))] as const;
  });
  return { sample, microseconds: median(baseline), ratios: Object.fromEntries(ratios) };
}

function printRow([name = "", ...cells]: readonly string[]): void {
  process.stdout.write(`${name.padEnd(16)}${cells.map((cell) => cell.padStart(11)).join("")}\n`);
}

printRow(["sample", "µs CPU", ...VARIANTS.slice(1)]);
const rows: Row[] = [];
for (const sample of SAMPLES) {
  const row = await compare(sample);
  rows.push(row);
  printRow([sample, row.microseconds.toFixed(1), ...Object.values(row.ratios).map((ratio) => ratio.toFixed(3))]);
}
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: "CPU time per command with and without the ownership check, without a network or a disk",
  ...describeMachine("npm run bench -- ownership"),
  rounds: ROUNDS,
  commandsPerWindow: COMMANDS,
  rows,
};
writeFileSync(new URL("ownership-cost.json", folder), `${JSON.stringify(result, null, 2)}\n`);
