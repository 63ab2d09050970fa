/** `npm run test:nightly -- grammar`: see HELP. */
import { parseArgs } from "node:util";
import { createContext, runInContext } from "node:vm";
import { sketchOf } from "./derivation.ts";
import { CHECKS, openPrograms, shrink } from "./examine.ts";
import { printMessage, printProgram } from "./printProgram.ts";
import type { Fault } from "./report.ts";

const HELP = `Derives role classes from a typed grammar, and tests the compiler's core against V8.

  npm run test:nightly -- grammar --count 100000 --seed 1

  --count <n>     number of programs (default: 5000)
  --seed <n>      seed of the first program; later programs use consecutive seeds (default: random)
  --check <name>  run only this check; may be repeated: ${CHECKS.join(", ")}
  --favour <text> prefer the productions that match this regular expression; a seed then gives another program
  --shrink <n>    seconds spent shrinking the smallest failure of each kind (default: 20)
  --help          print this help

The check "desugaring" runs the IR in the reference interpreter, "values" compares the result of each instruction with the
analysis, "footprints" does so for recorded accesses, sends and exceptions, "partitions" runs each accepted partitioning against the whole role,
and "restarts" passes the fields through the log before every message.

Exit code: 0 if nothing failed, 1 after a failure, 2 after a usage error.
`;

const FLAGS = {
  count: { type: "string", default: "5000" },
  seed: { type: "string", default: String(Date.now() % 1_000_000_000) },
  check: { type: "string", multiple: true },
  favour: { type: "string" },
  shrink: { type: "string", default: "20" },
  help: { type: "boolean", default: false },
} as const;

const BATCH = 100;

const HANG = "no result within a minute";
const sandbox = createContext({});

/** Only a script can be interrupted from outside, so a script makes the call. */
function withTimeLimit(examine: () => Fault | undefined): Fault | undefined {
  try {
    return runInContext("examine()", Object.assign(sandbox, { examine }), { timeout: 60_000 }) as Fault | undefined;
  } catch (error) {
    return { kind: HANG, details: String(error) };
  }
}

async function main(): Promise<number> {
  const { values } = parseArgs({ options: FLAGS });
  if (values.help) {
    process.stdout.write(HELP);
    return 0;
  }
  const [count = 0, firstSeed = 0, seconds = 0] = (["count", "seed", "shrink"] as const).map((flag) => {
    if (!/^\d+$/.test(values[flag]))
      throw new UsageError(`--${flag} takes a whole number, not ${JSON.stringify(values[flag])}.`);
    return Number(values[flag]);
  });
  const checks = CHECKS.filter((check) => values.check?.includes(check) ?? true);
  if (checks.length < new Set(values.check).size) throw new UsageError(`--check takes one of ${CHECKS.join(", ")}.`);
  const favoured = values.favour === undefined ? undefined : new RegExp(values.favour);

  const totals = new Map<string, number>();
  const add = (name: string, amount = 1): void => void totals.set(name, (totals.get(name) ?? 0) + amount);
  const failures: { readonly seed: number; readonly size: number; readonly fault: Fault }[] = [];
  for (let done = 0; done < count; done += BATCH) {
    const seeds = Array.from({ length: Math.min(BATCH, count - done) }, (_, i) => firstSeed + done + i);
    const programs = seeds.map((seed) => printProgram(sketchOf(seed, favoured), String(seed)));
    const { examine } = openPrograms(programs);
    for (const program of programs) {
      const fault = withTimeLimit(() => examine(program, { checks }, add));
      if (fault === undefined) continue;
      failures.push({ seed: Number(program.name), size: program.source.length, fault });
      console.log(`FAILED seed ${program.name}: ${fault.kind}: ${fault.details.split("\n", 1).join().slice(0, 400)}`);
    }
    if ((done + BATCH) % 1000 === 0)
      console.error(`${done + BATCH} programs in ${process.uptime().toFixed(0)} s, ${failures.length} failed`);
  }
  const { user, system } = process.cpuUsage();

  for (const kind of new Set(failures.map(({ fault }) => fault.kind))) {
    const [smallest] = failures.filter(({ fault }) => fault.kind === kind).sort((a, b) => a.size - b.size);
    if (smallest === undefined) continue;
    const shrunk =
      seconds > 0 && kind !== HANG
        ? await shrink(smallest.seed, kind, { checks }, seconds * 1000, favoured)
        : undefined;
    const { source, messages } = shrunk?.program ?? printProgram(sketchOf(smallest.seed, favoured));
    const { details } = shrunk?.fault ?? smallest.fault;
    console.log(
      ["", `Seed ${smallest.seed}: ${kind}`, source, ...messages.map((one) => `// ${printMessage(one)}`), details].join(
        "\n",
      ),
    );
  }
  console.log(
    `\n${count} programs from seed ${firstSeed}, at ${((user + system) / 1000 / count).toFixed(1)} ms of CPU time each`,
  );
  for (const name of [...totals.keys()].sort()) console.log(`${String(totals.get(name)).padStart(10)}  ${name}`);
  console.log(failures.length === 0 ? "Nothing failed." : `${failures.length} failed.`);
  return failures.length === 0 ? 0 : 1;
}

class UsageError extends Error {}

try {
  process.exitCode = await main();
} catch (error) {
  const isUsageError = error instanceof UsageError || (error instanceof TypeError && "code" in error);
  if (!isUsageError) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
