/**
 * Measures the CPU time per command of each kind of continuation, and compares synchronous protocols with an earlier
 * runtime: `npm run bench -- continuations [commit]`. It writes bench/results/continuations.json.
 *
 * The sides alternate in short windows in one process, so that machine noise affects all of them. V8 optimizes two copies of
 * one runtime differently, so the comparison averages several copies of each.
 */
import { execSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";
import { compileForRuns } from "../tools/build/compileForRuns.ts";
import { bundleModules } from "../tools/cluster/supervisor/bundleModules.ts";
import { readCompiled } from "../tools/loader/compiledModules.ts";
import type { Lockstep } from "./ownershipCost/lockstep.ts";

const SAMPLES = ["voting", "twopc", "paxos"];
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 300);
const WARM_UP_ROUNDS = 200;
const COPIES = 3;
const [baseline] = process.argv.slice(2);
const root = fileURLToPath(new URL("..", import.meta.url));

// Generated codecs with equal text would otherwise share their type feedback, which favours the side that runs first.
setFlagsFromString("--no-compilation-cache");

/** A runtime with the protocols that it runs. */
interface Side {
  readonly sample: (name: string) => Lockstep;
  readonly styles: () => readonly (readonly [name: string, running: Lockstep])[];
}

/**
 * Bundles the runtime of a commit, or of the working tree. No two sides share machine code.
 *
 * @param overlay The compiled handlers that `riven bundle` would use. Without them, the samples run with the membrane.
 */
async function sideOf(commit: string | undefined, overlay?: { readonly [path: string]: string }): Promise<Side> {
  // The loader leaves `node_modules` alone, as it does Riven's own folders.
  mkdirSync(join(root, "node_modules/.cache"), { recursive: true });
  const folder = mkdtempSync(join(root, "node_modules/.cache/riven-bench-"));
  const paths = "package.json decorators runtime bench/ownershipCost";
  // Compiled handlers import the runtime of the working tree.
  const source = overlay === undefined ? folder : root;
  const quote = (...path: readonly string[]): string => JSON.stringify(join(...path));
  const imports = SAMPLES.map(
    (name) => `import ${name} from ${quote(root, "samples", name, "run.ts")};
      import ${name}Built from ${quote(root, "samples", name, "rewritten/index.ts")};`,
  );
  const entry = `${imports.join("\n")}
    import { deploy } from ${quote(source, "runtime/index.ts")};
    import { Lockstep } from ${quote(source, "bench/ownershipCost/lockstep.ts")};
    import { STYLES, systemOf } from ${quote(root, "bench/continuations/roles.ts")};
    const start = (system, rewritten) => new Lockstep(deploy(system, { rewritten, clients: 8 }));
    const samples = { ${SAMPLES.map((name) => `${name}: [${name}, ${name}Built]`).join()} };
    export const sample = (name) => start(...samples[name]);
    export const styles = () => STYLES.map((style) => [style, start(systemOf(style))]);`;
  try {
    const archive = commit === undefined ? `tar -c ${paths}` : `git archive ${commit} ${paths}`;
    execSync(`${archive} | tar -x -C ${quote(folder)}`, { cwd: root });
    const outfile = join(folder, "side.mjs");
    await bundleModules({ entry, outfile, tsconfig: join(root, "tsconfig.json"), overlay: overlay ?? {} });
    return (await import(pathToFileURL(outfile).href)) as Side;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

interface Row {
  readonly name: string;
  /** The median CPU time per command. */
  readonly microseconds: number;
  /** The median ratio to the first side. */
  readonly ratio: number;
}

function compare(sides: readonly (readonly [name: string, running: Lockstep])[], commands: number): Row[] {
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

function compiledSamples(): { readonly [path: string]: string } {
  const folders = SAMPLES.map((name) => join(root, "samples", name));
  folders.forEach(compileForRuns);
  return Object.fromEntries(folders.flatMap((folder) => Object.entries(readCompiled(folder))));
}

const current = await sideOf(undefined);
const compiled = baseline === undefined ? {} : compiledSamples();
const copies: (readonly [name: string, side: Side])[] = [];
for (let copy = 0; baseline !== undefined && copy < COPIES; copy++)
  copies.push(
    ["earlier", await sideOf(baseline)],
    ["current", await sideOf(undefined)],
    ["compiled", await sideOf(undefined, compiled)],
  );
const samples = (baseline === undefined ? [] : SAMPLES).map((sample) => {
  const rows = compare(
    copies.map(([name, side]) => [name, side.sample(sample)]),
    64,
  );
  const sumOf = (name: string): number => rows.reduce((sum, row) => sum + (row.name === name ? row.ratio : 0), 0);
  const [ratio, compiledRatio] = [sumOf("current") / sumOf("earlier"), sumOf("compiled") / sumOf("earlier")];
  process.stdout.write(`${sample}, to earlier: current ${ratio.toFixed(3)}, compiled ${compiledRatio.toFixed(3)}\n\n`);
  return { sample, ratio, compiledRatio, rows };
});
const styles = compare(current.styles(), 256);
const result = {
  benchmark: "CPU time per command with and without continuations, without a network or a disk",
  ...describeMachine(`npm run bench -- continuations ${baseline ?? ""}`.trim()),
  rounds: ROUNDS,
  samples,
  styles,
};
writeFileSync(join(root, "bench/results/continuations.json"), `${JSON.stringify(result, null, 2)}\n`);
