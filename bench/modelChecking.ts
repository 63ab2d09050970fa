/**
 * Measures the speed of the model checker and its memory per state. Each model runs in its own process, with Node's
 * default heap limit. `npm run bench -- model-checking` prints the table and writes bench/results/model-checking.json.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { modelCheck, type ModelCheckResult, type ModelCheckOptions } from "../tools/simulator/index.ts";
import type { SystemDefinition } from "../runtime/system/system.ts";
import { paxosRegister } from "../test/fixtures/modelcheck/paxosRegister.ts";
import { linearizabilityTester } from "../test/fixtures/modelcheck/registerClient.ts";
import { sharedRegister } from "../test/fixtures/modelcheck/sharedRegister.ts";
import { twoPhaseCommit } from "../test/fixtures/modelcheck/twoPhaseCommit.ts";
import { rewrittenVoting, voting } from "../test/fixtures/verify/voting.ts";
import { describeMachine } from "../tools/bench/machine.ts";

/** Options that reproduce Stateright's state counts; see test/tools/simulator/modelcheck/counts.full.test.ts. */
const PUBLISHED: ModelCheckOptions = {
  operations: 2,
  issue: "eager",
  deliveries: "effective",
  history: linearizabilityTester,
};

const MODELS: readonly (readonly [name: string, system: SystemDefinition, options: ModelCheckOptions])[] = [
  ["Paxos, 2 clients, 3 servers", paxosRegister(3), { ...PUBLISHED, clients: 2 }],
  ["Paxos, 3 clients, 3 servers", paxosRegister(3), { ...PUBLISHED, clients: 3 }],
  ["ABD, 2 clients, 3 servers", sharedRegister(3), { ...PUBLISHED, clients: 2 }],
  ["voting as written, 2 clients, 2 operations", voting, { clients: 2, operations: 2 }],
  ["voting rewritten, 2 clients, 2 operations", voting, { clients: 2, operations: 2, rewritten: rewrittenVoting }],
  // The worst case: with one instance, every global state is a new local state, so no transition is cached.
  ["two-phase commit in one node, 4 managers", twoPhaseCommit(4), { clients: 1, operations: 0, firings: Infinity }],
];

interface Result extends Pick<ModelCheckResult, "verdict" | "distinct" | "generated" | "depth" | "seconds" | "bytes"> {
  readonly model: string;
  readonly reactions: number;
  readonly residentBytes: number;
}

function run(index: number): Result {
  const [model, system, options] = MODELS[index] ?? failsAt(index);
  const { verdict, distinct, generated, depth, seconds, bytes, tableSizes } = modelCheck(system, {
    ...options,
    bound: { states: 5_000_000 },
    onProgress: ({ distinct: states, statesPerSecond, queue, depth: at }) =>
      process.stderr.write(
        `${model}: ${String(states)} states, ${statesPerSecond.toFixed(0)} per second, ${String(queue)} waiting, depth ${String(at)}\n`,
      ),
  });
  const residentBytes = process.memoryUsage.rss();
  return { model, verdict, distinct, generated, depth, seconds, bytes, reactions: tableSizes.reactions, residentBytes };
}

async function measure(index: number): Promise<Result> {
  const child = fork(fileURLToPath(new URL(import.meta.url)), [String(index)], { execArgv: ["--import", "tsx"] });
  const [result] = (await once(child, "message")) as [Result];
  return result;
}

function print(results: readonly Result[]): void {
  console.table(
    Object.fromEntries(
      results.map(({ model, distinct, generated, depth, seconds, bytes, reactions, residentBytes }) => [
        model,
        {
          distinct,
          generated,
          depth,
          reactions,
          seconds: seconds.toFixed(1),
          "states/s": Math.round(distinct / seconds),
          "bytes/state": Math.round(bytes / distinct),
          "MB resident": Math.round(residentBytes / 1e6),
        },
      ]),
    ),
  );
}

function failsAt(index: number): never {
  throw new Error(`There is no model ${String(index)}.`);
}

const [own] = process.argv.slice(2);
if (own !== undefined) {
  process.send?.(run(Number(own)));
} else {
  const results: Result[] = [];
  for (const index of MODELS.keys()) results.push(await measure(index));
  print(results);
  const directory = new URL("results/", import.meta.url);
  mkdirSync(directory, { recursive: true });
  writeFileSync(
    new URL("model-checking.json", directory),
    `${JSON.stringify({ machine: describeMachine("npm run bench -- model-checking"), results }, null, 2)}\n`,
  );
}
