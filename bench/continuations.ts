/**
 * Measures the CPU time per command of each kind of continuation, and compares synchronous protocols with an earlier
 * runtime: `npm run bench -- continuations [commit]`. It writes bench/results/continuations.json.
 *
 * The sides alternate in short windows in one process, so that machine noise affects all of them. `control` is a second
 * copy of the earlier runtime, and shows how much noise remains.
 */
import "../tools/loader/register.ts";
import { execSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as runtime from "../runtime/index.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";
import type * as lockstep from "./ownershipCost/lockstep.ts";

const SAMPLES = ["voting", "twopc", "paxos"];
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 300);
const WARM_UP_ROUNDS = 60;
const [baseline] = process.argv.slice(2);
const root = fileURLToPath(new URL("..", import.meta.url));

type Start = (system: runtime.SystemDefinition, rewritten?: runtime.RewrittenSystem) => lockstep.Lockstep;

async function load<T>(...path: readonly string[]): Promise<T> {
  return (await import(pathToFileURL(join(...path)).href)) as T;
}

/** Loads the runtime of a commit, or of the working tree, from a copy. Every side then has the same path and its own compiled code. */
async function runtimeOf(commit: string | undefined): Promise<Start> {
  mkdirSync(join(root, "node_modules/.cache"), { recursive: true });
  const folder = mkdtempSync(join(root, "node_modules/.cache/riven-bench-"));
  const paths = "package.json decorators runtime bench/ownershipCost";
  try {
    const archive = commit === undefined ? `tar -c ${paths}` : `git archive ${commit} ${paths}`;
    execSync(`${archive} | tar -x -C ${JSON.stringify(folder)}`, { cwd: root });
    const { deploy } = await load<typeof runtime>(folder, "runtime/index.ts");
    const { Lockstep } = await load<typeof lockstep>(folder, "bench/ownershipCost/lockstep.ts");
    return (system, rewritten) => new Lockstep(deploy(system, { rewritten, clients: 8 }));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns the median CPU time per command of each side, in microseconds, and its median ratio to the first side. */
function compare(sides: readonly (readonly [name: string, running: lockstep.Lockstep])[], commands: number): object[] {
  const measured = sides.map(([name, running]) => ({ name, running, times: [] as number[] }));
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
    // A window pays for the garbage of its predecessor, so the order is random.
    const shuffled = measured.map((side) => ({ ...side, rank: Math.random() })).sort((a, b) => a.rank - b.rank);
    for (const { running, times } of shuffled) {
      const before = process.cpuUsage();
      const completed = running.run(commands);
      const { user, system } = process.cpuUsage(before);
      if (round >= 0) times.push((user + system) / completed);
    }
  }
  return measured.map(({ name, times }) => {
    const microseconds = median(times);
    const ratio = median(times.map((time, round) => time / (measured[0]?.times[round] ?? Number.NaN)));
    process.stdout.write(
      `${name.padEnd(24)}${microseconds.toFixed(2).padStart(9)} µs${ratio.toFixed(3).padStart(9)}\n`,
    );
    return { name, microseconds, ratio };
  });
}

const current = await runtimeOf(undefined);
const samples: object[] = [];
if (baseline !== undefined) {
  const runtimes = { [baseline]: await runtimeOf(baseline), control: await runtimeOf(baseline), current };
  for (const sample of SAMPLES) {
    const { default: system } = await load<{ default: runtime.SystemDefinition }>(root, "samples", sample, "run.ts");
    const built = await load<{ default: runtime.RewrittenSystem }>(root, "samples", sample, "rewritten/index.ts");
    const sides = Object.entries(runtimes).map(
      ([name, start]) => [`${sample}, ${name}`, start(system, built.default)] as const,
    );
    samples.push(...compare(sides, 64));
  }
}
const { STYLES, systemOf } = await import("./continuations/roles.ts");
const styles = compare(
  STYLES.map((style) => [style, current(systemOf(style))]),
  512,
);
const result = {
  benchmark: "CPU time per command with and without continuations, without a network or a disk",
  ...describeMachine(`npm run bench -- continuations ${baseline ?? ""}`.trim()),
  rounds: ROUNDS,
  samples,
  styles,
};
writeFileSync(join(root, "bench/results/continuations.json"), `${JSON.stringify(result, null, 2)}\n`);
