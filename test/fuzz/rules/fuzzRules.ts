/** `npm run test:nightly -- fuzz-rules`: see HELP. */
import { parseArgs } from "node:util";
import { removeScratchFolder } from "../../support/fixtures.ts";
import { Random } from "../generate/random.ts";
import { examineProgram, expand } from "./examineShape.ts";
import { SHAPES } from "./shapes.ts";

const HELP = `Varies the code that each extension of a rule accepts, and verifies the variants that the compiler still accepts.

  npm run test:nightly -- fuzz-rules --seconds 120 --seed 7

  --seconds <n>    time limit (default: 60)
  --seed <n>       seed of the first program; later programs use consecutive seeds (default: random)
  --budget <n>     simulated steps per accepted program (default: 4000)
  --help           print this help

Exit code: 0 if nothing failed, 1 after a failure, 2 after a usage error.
`;

/** Most choices keep the first alternative, because a program with several bugs is refused for the most obvious one. */
const VARIATION_RATE = 0.35;

async function main(): Promise<number> {
  const number = { type: "string" } as const;
  const { values } = parseArgs({
    options: { seconds: number, seed: number, budget: number, help: { type: "boolean" } },
  });
  if (values.help === true) {
    process.stdout.write(HELP);
    return 0;
  }
  const [seconds, first, budget] = [
    Number(values.seconds ?? 60),
    Number(values.seed ?? Date.now() % 1_000_000),
    Number(values.budget ?? 4000),
  ];
  if (![seconds, first, budget].every((one) => Number.isSafeInteger(one) && one >= 0)) {
    process.stderr.write("--seconds, --seed and --budget take whole numbers.\n");
    return 2;
  }
  const rows = Object.entries(SHAPES).map(([name, shape]) => ({
    name,
    shape,
    refused: 0,
    verified: 0,
    failed: 0,
    runs: 0,
  }));
  const seen = new Set<string>();
  const until = performance.now() + seconds * 1000;
  for (let seed = first; performance.now() < until; seed++) {
    const [random, row] = [new Random(seed), rows[seed % rows.length]];
    if (row === undefined) break;
    const files = expand(row.shape, (count) => (random.chance(VARIATION_RATE) ? random.between(1, count - 1) : 0));
    const text = Object.values(files).join("\n");
    if (seen.has(text)) continue;
    seen.add(text);
    const examined = await examineProgram(`seed-${String(seed)}`, files, budget);
    row[examined.kind] += 1;
    if (examined.kind === "verified") row.runs += examined.runs;
    if (examined.kind === "failed") process.stdout.write(`seed ${String(seed)}: ${examined.why}\n${text}\n\n`);
  }
  removeScratchFolder();
  const { user, system } = process.cpuUsage();
  console.table(Object.fromEntries(rows.map(({ name, shape: _, ...counts }) => [name, counts])));
  process.stdout.write(`${String(seen.size)} programs in ${((user + system) / 1e6).toFixed(0)} s of CPU time\n`);
  return rows.some(({ failed }) => failed > 0) ? 1 : 0;
}

process.exitCode = await main();
