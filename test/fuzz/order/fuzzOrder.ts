/** `npm run test:long -- fuzz-order`: see HELP. */
import { parseArgs } from "node:util";
import { judgeOrders } from "./judgeOrders.ts";

const HELP = `Makes up components, and runs those that the analysis takes for insensitive to the order of their inputs.

    npm run test:long -- fuzz-order --seconds 120 --seed 7

  --seconds <n>    how long to go on; 60 unless said
  --seed <n>       of the first components; the next ones have the next seeds; a random one unless said
  --runs <n>       pairs of orders that each is run on; 250 unless said
  --help           print this

Each failure is printed with the two orders in which it sends something different: a wrong acceptance, the shortest first.
Exit code: 0 when nothing failed, 1 when something did, 2 when it was asked for in a wrong way.
`;

function main(): number {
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
    const judged = judgeOrders(seed, runs);
    components += judged.components;
    accepted += judged.accepted;
    wrong.push(...judged.wrong.map((text) => `seed ${String(seed)}\n${text}`));
    process.stderr.write(
      `\r${String(components)} components, ${String(accepted)} accepted, ${String(wrong.length)} by mistake`,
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

process.exitCode = main();
