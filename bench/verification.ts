/**
 * Measures the speed of the simulator and the verifier, and how the time per run scales with operations and nodes. `npm
 * run bench -- verification` prints the tables and writes bench/results/verification.json.
 *
 * A step is a handler execution, or a client's request or response. The systems alternate, so that machine noise
 * affects all of them. Times are median CPU times, with quartiles for the step rate.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { planRuns } from "../tools/verify/campaign/plannedRun.ts";
import type { VerifyOptions } from "../tools/verify/campaign/verifySystem.ts";
import { verifyRun } from "../tools/verify/refinement/verifyRun.ts";
import { simulate, type SimulatedRun } from "../tools/simulator/index.ts";
import { allInvariants } from "../runtime/system/invariants.ts";
import { instances, type RewrittenSystem, type SystemDefinition } from "../runtime/system/system.ts";
import lockServerRewritten from "../samples/lock-server/rewritten/index.ts";
import lockServer from "../samples/lock-server/run.ts";
import paxosRewritten from "../samples/paxos/rewritten/index.ts";
import paxos from "../samples/paxos/run.ts";
import twopcRewritten from "../samples/twopc/rewritten/index.ts";
import twopc from "../samples/twopc/run.ts";
import { Leader, Participant } from "../samples/voting/protocol.ts";
import votingRewritten from "../samples/voting/rewritten/index.ts";
import voting from "../samples/voting/run.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 9);
const RUNS_IN_A_WINDOW = 12;

interface Case {
  readonly name: string;
  readonly options: VerifyOptions;
}

interface Window {
  readonly steps: number;
  readonly simulateMilliseconds: number;
  readonly verifyMilliseconds: number;
}

interface Row {
  readonly name: string;
  readonly stepsPerRun: number;
  readonly stepsPerSecond: number;
  readonly from: number;
  readonly to: number;
  readonly millisecondsPerRun: { readonly simulate: number; readonly verify: number };
}

const samples: readonly (readonly [SystemDefinition, RewrittenSystem])[] = [
  [voting, votingRewritten],
  [twopc, twopcRewritten],
  [lockServer, lockServerRewritten],
  [paxos, paxosRewritten],
];

const speed: readonly Case[] = samples.flatMap(([system, rewritten]) => [
  { name: `${system.name}, as written`, options: { system, faults: false } },
  { name: `${system.name}, rewritten`, options: { system, rewritten, faults: false } },
  { name: `${system.name}, rewritten, with faults`, options: { system, rewritten, faults: true } },
]);

const growth: readonly Case[] = [
  ...[4, 8, 16, 32, 64].map((operations) => ({
    name: `voting, 2 clients with ${String(operations)} operations each`,
    options: { system: voting, rewritten: votingRewritten, operations },
  })),
  ...[3, 6, 12, 24].map((participants) => ({
    name: `voting, ${String(participants)} participants`,
    options: {
      system: { ...voting, roles: [instances(Leader, ["leader"]), instances(Participant, participants)] },
      rewritten: votingRewritten,
    },
  })),
];

function measure({ options }: Case, firstSeed: number): Window {
  const plan = planRuns(options);
  const invariants = allInvariants(options.system);
  let [steps, simulated, verified] = [0, 0, 0];
  for (let seed = firstSeed; seed < firstSeed + RUNS_IN_A_WINDOW; seed++) {
    const { simulation } = plan.planRun(seed);
    const began = cpuMilliseconds();
    const run = simulate(simulation);
    const ended = cpuMilliseconds();
    const { problem } = verifyRun(run, plan.original, invariants);
    verified += cpuMilliseconds() - ended;
    if (problem !== undefined) throw new Error(`Seed ${String(seed)}: ${problem.summary}`);
    simulated += ended - began;
    steps += stepsOf(run);
  }
  return { steps, simulateMilliseconds: simulated, verifyMilliseconds: verified };
}

function stepsOf({ activations, external }: SimulatedRun): number {
  return activations.reduce((sum, { fragments }) => sum + fragments.length, external.length);
}

function cpuMilliseconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function measureAll(cases: readonly Case[]): readonly Row[] {
  const windows = cases.map((): Window[] => []);
  for (let round = -1; round < ROUNDS; round++) {
    for (const [index, one] of cases.entries()) {
      const window = measure(one, 1 + (round + 1) * RUNS_IN_A_WINDOW);
      if (round >= 0) windows[index]?.push(window); // the first round is JIT warm-up
    }
    process.stderr.write(`\r${String(round + 1)} of ${String(ROUNDS)} rounds`);
  }
  process.stderr.write("\n");
  return cases.map(({ name }, index) => rowOf(name, windows[index] ?? []));
}

function rowOf(name: string, windows: readonly Window[]): Row {
  const rates = windows.map(({ steps, simulateMilliseconds }) => (1000 * steps) / simulateMilliseconds);
  const sorted = [...rates].sort((a, b) => a - b);
  const perRun = (of: (window: Window) => number): number => median(windows.map(of)) / RUNS_IN_A_WINDOW;
  return {
    name,
    stepsPerRun: perRun(({ steps }) => steps),
    stepsPerSecond: median(rates),
    from: sorted[Math.floor(sorted.length / 4)] ?? 0,
    to: sorted[Math.floor((3 * sorted.length) / 4)] ?? 0,
    millisecondsPerRun: {
      simulate: perRun(({ simulateMilliseconds }) => simulateMilliseconds),
      verify: perRun(({ verifyMilliseconds }) => verifyMilliseconds),
    },
  };
}

function print(rows: readonly Row[]): void {
  console.table(
    Object.fromEntries(
      rows.map(({ name, stepsPerRun, stepsPerSecond, from, to, millisecondsPerRun: { simulate: run, verify } }) => [
        name,
        {
          "steps/run": Math.round(stepsPerRun),
          "steps/s": Math.round(stepsPerSecond),
          from: Math.round(from),
          to: Math.round(to),
          "ms/run": run.toFixed(2),
          "ms/verification": verify.toFixed(2),
        },
      ]),
    ),
  );
}

const result = {
  benchmark: "simulating and verifying runs",
  ...describeMachine("npm run bench -- verification"),
  rounds: ROUNDS,
  speed: measureAll(speed),
  growth: measureAll(growth),
};
const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
writeFileSync(new URL("verification.json", folder), `${JSON.stringify(result, null, 2)}\n`);
print(result.speed);
print(result.growth);
