/** The command line of the fuzzers that examine one generated program per seed. */
import { inspect, parseArgs } from "node:util";

type Outcome = { readonly kind: string; readonly why?: string; readonly files?: { readonly [path: string]: string } };

/** Examines consecutive seeds, prints each failure and a tally, and returns the exit code. */
export async function runSeeds(
  name: string,
  about: string,
  examine: (seed: number) => Outcome | Promise<Outcome>,
): Promise<number> {
  const number = { type: "string" } as const;
  const { values } = parseArgs({ options: { count: number, seed: number, help: { type: "boolean" } } });
  if (values.help === true) {
    process.stdout.write(`${about}

  npm run test:nightly -- ${name} --count 1000 --seed 7

  --count <n>      number of programs (default: 500)
  --seed <n>       seed of the first program; later programs use consecutive seeds (default: random)
  --help           print this help

Exit code: 0 if nothing failed, 1 after a failure, 2 after a usage error.
`);
    return 0;
  }
  const [count, first] = [Number(values.count ?? 500), Number(values.seed ?? Date.now() % 1_000_000)];
  if (![count, first].every((one) => Number.isSafeInteger(one) && one >= 0)) {
    process.stderr.write("--count and --seed take whole numbers.\n");
    return 2;
  }
  process.stdout.write(`${name}: ${String(count)} programs from seed ${String(first)}\n`);
  const tally: Record<string, number> = { failed: 0 };
  for (let seed = first; seed < first + count; seed++) {
    // If a program hangs, `ps` shows which one.
    process.title = `${name} --seed ${String(seed)}`;
    const { kind, why, files = {} } = await examineOrFail(examine, seed);
    tally[kind] = (tally[kind] ?? 0) + 1;
    if (why === undefined) continue;
    const texts = Object.entries(files)
      .filter(([path]) => path !== "helpers.ts" && path !== "riven.plan.ts")
      .map(([path, text]) => `// ${path}\n${text}`);
    process.stdout.write(`seed ${String(seed)}: ${why}\n${texts.join("\n")}\n\n`);
  }
  console.table(tally);
  return tally["failed"] === 0 ? 0 : 1;
}

/** Turns a crash of the compiler into a failure, so that its seed is printed and the search goes on. */
async function examineOrFail(examine: (seed: number) => Outcome | Promise<Outcome>, seed: number): Promise<Outcome> {
  try {
    return await examine(seed);
  } catch (error) {
    return { kind: "failed", why: inspect(error) };
  }
}
