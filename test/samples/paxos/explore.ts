/**
 * Runs a longer version of the Multi-Paxos tests, with three proposers and three or five acceptors. It simulates the
 * original and the rewrite, checks refinement, and runs the adversary on the original with ten times as many seeds:
 *
 *     node --import ./test/support/loader/register.mjs test/samples/paxos/explore.ts --seeds 1000 --first 1 --operations 6
 *
 * It exits with code 1 at the first failure and prints the seed that reproduces it.
 */
import { parseArgs } from "node:util";
import { verifySystem } from "../../../tools/verify/index.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { paxos } from "../../../samples/paxos/run.ts";
import { loadSample } from "../sampleNames.ts";
import { attack } from "./adversary.ts";
import { agree } from "./agree.ts";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "200" },
    first: { type: "string", default: "1" },
    operations: { type: "string", default: "5" },
    partitions: { type: "string", default: "2" },
  },
});
const [seeds, firstSeed, operations, partitions] = [
  values.seeds,
  values.first,
  values.operations,
  values.partitions,
].map(Number) as [number, number, number, number];

/** The adversary's runs are short, and the bugs that it targets are rare. */
const ATTACKS = 10;

const attacked = deploy(paxos({ proposers: 2, acceptors: 3, replicas: 1, retained: 1 }), { clients: 1 });
for (let seed = firstSeed; seed < firstSeed + ATTACKS * seeds; seed++) {
  const wrong = attack(attacked, seed);
  if (wrong.length > 0) report("attacked", [`seed ${seed}`, ...wrong], {});
}
report("attacked", [], { runs: ATTACKS * seeds });

const { rewritten } = await loadSample("paxos");
for (const acceptors of [3, 5]) {
  for (const faults of [false, true]) {
    const system = paxos({ proposers: 3, acceptors, replicas: 3, retained: 1 });
    const name = `${acceptors} acceptors${faults ? ", faults" : ""}`;
    for (const form of [undefined, rewritten]) {
      const { wrong, seen } = agree({ system, rewritten: form, faults, seeds, firstSeed, operations, partitions });
      report(`${name}, ${form === undefined ? "as written" : "rewritten"}`, wrong, seen);
    }
    const { violations, coverage } = verifySystem({
      system,
      rewritten,
      faults,
      seeds,
      firstSeed,
      operations,
      partitions,
    });
    report(
      `${name}, verified`,
      violations.map(({ seed, summary, trace }) => [`seed ${seed}: ${summary}`, ...trace].join("\n  ")),
      coverage,
    );
  }
}

function report(what: string, wrong: readonly string[], seen: unknown): void {
  process.stdout.write(`${what}: ${wrong.length === 0 ? "nothing wrong" : wrong.join("\n")} ${JSON.stringify(seen)}\n`);
  if (wrong.length > 0) process.exit(1);
}
