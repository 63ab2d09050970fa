/** `npm run test:nightly -- fuzz-order`: see HELP. */
import { parseArgs } from "node:util";
import { checkOrders } from "./checkOrders.ts";

const HELP = `Generates components, and runs those that the monotonicity analysis accepts on reordered inputs.

  npm run test:nightly -- fuzz-order --seconds 120 --seed 7

  --seconds <n>    time limit (default: 60)
  --seed <n>       seed of the first batch; later batches use consecutive seeds (default: random)
  --runs <n>       pairs of orders per component (default: 250)
  --help           print this help

Wrongly accepted components are printed shortest first, each with two orders that send different messages.

Exit code: 0 if nothing failed, 1 after a failure, 2 after a usage error.
`;

async function main(): Promise<number> {
  const options = {
    seconds: { type: "string" },
    seed: { type: "string" },
    runs: { type: "string" },
    help: { type: "boolean" },
  } as const;
  const { values } = parseArgs({ options });
  if (values.help === true) {
    process.stdout.write(HELP);
    return 0;
  }
  const seconds = Number(values.seconds ?? 60);
  const first = Number(values.seed ?? Date.now() % 1_000_000);
  const runs = Number(values.runs ?? 250);
  if (![seconds, first, runs].every((one) => Number.isSafeInteger(one) && one >= 0)) {
    process.stderr.write("--seconds, --seed and --runs take whole numbers.\n");
    return 2;
  }
  const until = performance.now() + seconds * 1000;
  const wrong: string[] = [];
  let [components, accepted] = [0, 0];
  for (let seed = first; performance.now() < until; seed++) {
    const result = await checkOrders(seed, runs);
    components += result.components;
    accepted += result.accepted;
    wrong.push(...result.wrong.map((text) => `seed ${String(seed)}\n${text}`));
    process.stderr.write(
      `\r${String(components)} components, ${String(accepted)} accepted, ${String(wrong.length)} wrongly`,
    );
  }
  process.stderr.write("\n");
  process.stdout.write(
    wrong
      .sort((a, b) => a.length - b.length)
      .map((text) => `\n${text}\n`)
      .join(""),
  );
  return wrong.length > 0 ? 1 : 0;
}

process.exitCode = await main();
