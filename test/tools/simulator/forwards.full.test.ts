import { deploy } from "../../../runtime/system/deploy.ts";
import {
  randomScheduler,
  simulate,
  type SimulatedRun,
  type SimulationOptions,
} from "../../../tools/simulator/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import { assembly, partsWait } from "../../fixtures/verify/assembly.ts";
import { ballots, heldBackAbove } from "../../fixtures/verify/ballots.ts";
import { bank, bookedInAnyOrder, relayed } from "../../fixtures/verify/bank.ts";
import { countedInSets, petition } from "../../fixtures/verify/petition.ts";

function run(
  system: SystemDefinition,
  rewritten: RewrittenSystem,
  seed: number,
  options: Partial<SimulationOptions> = {},
): SimulatedRun {
  const deployment = deploy(system, { rewritten, clients: 3 });
  return simulate({ deployment, operations: 4, scheduler: randomScheduler(seed), ...options });
}

const SEEDS = Array.from({ length: 40 }, (_, index) => index + 1);

/** Returns, for each activation that began on component `from`, the positions of its fragments on component `to`. */
function continuedAt({ activations }: SimulatedRun, from: string, to: string): readonly number[][] {
  return activations
    .filter(({ fragments }) => fragments[0]?.instance.component === from)
    .map(({ fragments }) =>
      fragments
        .filter(({ instance }) => instance.component === to)
        .map(({ accesses, at }) => accesses[0]?.sequence ?? at),
    );
}

it("gives the same run for the same seed, with channels and faults", () => {
  const systems = [
    [bank, relayed],
    [ballots, heldBackAbove],
    [petition, countedInSets],
    [assembly, partsWait],
  ] as const;
  for (const [system, rewritten] of systems) {
    const hashes = SEEDS.slice(0, 10).map((seed) => run(system, rewritten, seed, { faults: true }).hash);
    expect(SEEDS.slice(0, 10).map((seed) => run(system, rewritten, seed, { faults: true }).hash)).toEqual(hashes);
    expect(new Set(hashes).size).toBe(hashes.length);
  }
});

it("applies ordered forwards exactly once and in send order, despite losses", () => {
  for (const seed of SEEDS) {
    const moments = continuedAt(
      run(bank, relayed, seed, { faults: { losses: true, clogs: true } }),
      "counter",
      "ledger",
    );
    expect(moments.every(({ length }) => length === 1)).toBe(true);
    const inOrder = moments.flat();
    expect(inOrder).toEqual([...inOrder].sort((a, b) => a - b));
  }
});

it("reorders forwards that commute, and applies each exactly once, despite losses", () => {
  const runs = SEEDS.map((seed) =>
    continuedAt(run(bank, bookedInAnyOrder, seed, { faults: { losses: true } }), "counter", "ledger"),
  );
  expect(new Set(runs.flat().map(({ length }) => length))).toEqual(new Set([1]));
  const isReordered = (moments: readonly number[]): boolean => moments.some((at, i) => at < (moments[i - 1] ?? 0));
  expect(runs.some((moments) => isReordered(moments.flat()))).toBe(true);
});

it("interrupts in-flight activations and restarts the whole node when either end crashes", () => {
  const runs = SEEDS.map((seed) => run(bank, relayed, seed, { faults: { crashes: true } }));
  expect(runs.some(({ activations }) => activations.some(({ isInterrupted }) => isInterrupted))).toBe(true);
  for (const { faults, activations } of runs) {
    expect(faults.replacements).toBe(0);
    for (const { isInterrupted, lostForwards } of activations) expect(isInterrupted).toBe(lostForwards > 0);
  }
});

it("leaves no message parked, although some deliveries were never ordered", () => {
  for (const seed of SEEDS) {
    const { parked, activations } = run(assembly, partsWait, seed);
    const inVain = activations.filter(({ cause }) => cause.kind === "message" && "parkedInVainAt" in cause.message);
    expect([parked.length, inVain.length]).toEqual([0, 3]); // one for each client
  }
});
