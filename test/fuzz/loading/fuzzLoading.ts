/** `npm run test:long -- fuzz-loading`: see HELP. */
import { parseArgs } from "node:util";
import { examineLoading } from "./examineLoading.ts";

const HELP = `Generates modules and constructors, and compares accepted partitions with the original role in V8.

  npm run test:long -- fuzz-loading --count 1000 --seed 7

  --count <n>      number of programs (default: 500)
  --seed <n>       seed of the first program; later programs use consecutive seeds (default: random)
  --help           print this help

Exit code: 0 if nothing failed, 1 after a failure, 2 after a usage error.
`;

function main(): number {
  const number = { type: "string" } as const;
  const { values } = parseArgs({ options: { count: number, seed: number, help: { type: "boolean" } } });
  if (values.help === true) {
    process.stdout.write(HELP);
    return 0;
  }
  const [count, first] = [Number(values.count ?? 500), Number(values.seed ?? Date.now() % 1_000_000)];
  if (![count, first].every((one) => Number.isSafeInteger(one) && one >= 0)) {
    process.stderr.write("--count and --seed take whole numbers.\n");
    return 2;
  }
  const tally = { invalid: 0, refused: 0, "not emitted": 0, equal: 0, live: 0, failed: 0 };
  for (let seed = first; seed < first + count; seed++) {
    const examined = examineLoading(seed);
    tally[examined.kind] += 1;
    if (examined.kind !== "failed") continue;
    const texts = Object.entries(examined.files)
      .filter(([path]) => path !== "helpers.ts" && path !== "riven.plan.ts")
      .map(([path, text]) => `// ${path}\n${text}`);
    process.stdout.write(`seed ${String(seed)}: ${examined.why}\n${texts.join("\n")}\n\n`);
  }
  console.table(tally);
  return tally.failed > 0 ? 1 : 0;
}

process.exitCode = main();
